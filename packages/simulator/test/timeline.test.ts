import { Replica } from "@touchmark/consensus";
import { describe, expect, test } from "vitest";
import { type Plan, quietPlan } from "../src/plan/plan.ts";
import { Timeline } from "../src/report/timeline.ts";
import { drawTimeline, LINES_MAX } from "../src/report/timeline-picture.ts";
import { Cluster } from "../src/run/cluster.ts";
import { MILLIS } from "../src/world/time.ts";

function pageOf(plan: Plan): string {
  const cluster = new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) });
  const timeline = new Timeline();
  cluster.listen(timeline);
  cluster.runToEnd();
  return timeline.page("a <run> & its page");
}

/** Returns the first unbalanced tag, if any. */
function unbalanced(page: string): string | undefined {
  const open: string[] = [];
  const voidTags = new Set(["meta", "input", "hr", "br"]);
  for (const [tag, slash = "", name = ""] of page.matchAll(/<(\/?)([a-z0-9]+)\b[^>]*>/g)) {
    if (voidTags.has(name)) continue;
    if (slash === "") open.push(name);
    else if (open.pop() !== name) return tag;
  }
  return open.at(-1);
}

const QUIET = quietPlan({ seed: 1, validators: 4, transactions: 7 });
const FAULTY: Plan = {
  ...QUIET,
  faults: [
    { at: 100 * MILLIS, kind: "crash", hosts: [0] },
    { at: 120 * MILLIS, kind: "disconnect", from: [1], to: [2, 3] },
    { at: 180 * MILLIS, kind: "reconnect", from: [1], to: [2, 3] },
    { at: 1_500 * MILLIS, kind: "restart", hosts: [0] },
  ],
  healedAt: 1_500 * MILLIS,
};

describe("the timeline page", () => {
  const quiet = pageOf(QUIET);
  const faulty = pageOf(FAULTY);

  test("is well-formed and has no scripts or external resources", () => {
    for (const page of [quiet, faulty]) {
      expect(page).not.toMatch(/<script|https?:|url\(|@import|<link|<img/);
      expect(unbalanced(page)).toBe(undefined);
      expect(page).toContain("<title>a &lt;run&gt; &amp; its page</title>");
      expect(page).not.toMatch(/NaN|undefined|Infinity/);
    }
  });

  test("shows a row for each host, with deliveries, cuts and messages", () => {
    for (let host = 0; host < 4; host++) expect(quiet).toContain(`host ${host}</b>`);
    for (let height = 1; height <= 7; height++) {
      expect(quiet.split(`<small>h${height}</small>`).length - 1).toBe(4);
      expect(quiet).toContain(`title="cut ${height} orders`);
    }
    expect(quiet.match(/<line class="preprepare"/g)?.length).toBe(7 * 3);
    expect(quiet).toContain("No notable events");
  });

  test("lists crashes, partitions and view changes with links into the picture", () => {
    for (const text of [
      "host 0 crashed",
      "disconnect 1&gt;2,3",
      "host 0 started (restart)",
      "healed: reconnect 1&gt;2,3",
    ])
      expect(faulty).toContain(text);
    expect(faulty).toMatch(/host \d requests view 1: P-5 TIMER/);
    const links = [...faulty.matchAll(/href="#(at-\d+)"/g)].map(([, id]) => id);
    expect(links.length).toBeGreaterThan(5);
    for (const id of links) expect(faulty).toContain(`id="${id}"`);
    expect(faulty).toMatch(/class="bar condition down"/);
    expect(faulty).toMatch(/class="bar network partition"/);
    expect(faulty).toMatch(/class="bar view v1"/);
  });

  test("has a filter for each message kind and a width for each zoom level", () => {
    for (const kind of ["preprepare", "prepare", "final", "batch"]) {
      expect(quiet).toContain(`id="show-${kind}"`);
      expect(quiet).toContain(`#show-${kind}:not(:checked) ~ .scroll line.${kind} { display: none }`);
    }
    const zooms = [...quiet.matchAll(/name="zoom" id="(zoom-\d)"/g)].map(([, id]) => id);
    expect(zooms.length).toBeGreaterThan(1);
    for (const id of zooms) expect(quiet).toContain(`#${id}:checked ~ .scroll .picture { width: `);
    expect(quiet.match(/name="zoom"[^>]* checked/g)?.length).toBe(1);
  });
});

test("the timeline limits the number of lines, draws rare kinds first and reports the counts", () => {
  const batch = { kind: "batch", from: 0, to: 1, sentAt: 1, receivedAt: 2, text: "batch" } as const;
  const messages = [
    ...Array.from({ length: LINES_MAX + 5 }, () => batch),
    { ...batch, kind: "newView" } as const,
  ];
  const nothing = { marks: [], spans: [], network: [], cuts: [], hosts: 2, last: 10 };
  const { drawn, body, delay } = drawTimeline({ ...nothing, messages });
  expect(drawn.get("newView")).toEqual({ lines: 1, of: 1 });
  expect(drawn.get("batch")).toEqual({ lines: LINES_MAX - 1, of: LINES_MAX + 5 });
  expect(body.match(/<line /g)?.length).toBe(LINES_MAX);
  expect(delay).toBe(1);
});
