/** Comparisons attribute every difference to the ordering, so both protocols must pass the same tests here. */
import { must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { type Plan, quietPlan } from "../src/plan/plan.ts";
import { PROTOCOLS, runPlan } from "../src/run/run.ts";
import type { RunEvent } from "../src/world/events.ts";
import { MILLIS, SECONDS, type SimTime } from "../src/world/time.ts";

/** Touchmark's validators confirm their clocks first. */
const WARM_UP = SECONDS;

interface Load {
  readonly delay: SimTime;
  readonly transactions: number;
  readonly every: SimTime;
}

function planOf({ delay, transactions, every }: Load): Plan {
  const quiet = quietPlan({ seed: 1, validators: 4, transactions });
  const minDelay = quiet.links.minDelay.map((row) => row.map(() => delay));
  return {
    ...quiet,
    links: { ...quiet.links, minDelay, spread: 0 },
    submissions: quiet.submissions.map((it, index) => ({ ...it, at: WARM_UP + index * every })),
    targetHeight: 0,
  };
}

describe.each(["touchmark", "leader-ordered"])("%s", (name) => {
  function eventsOf(plan: Plan): readonly RunEvent[] {
    const events: RunEvent[] = [];
    const protocol = must(PROTOCOLS.get(name), name);
    const { violations } = runPlan(plan, {
      protocol,
      listeners: [{ kinds: "all", observe: (event) => events.push(event) }],
    });
    expect(violations).toEqual([]);
    return events;
  }

  function proposalsOf(events: readonly RunEvent[]) {
    return events.flatMap((event) => {
      if (event.kind !== "signed" || event.message.kind !== "preprepare") return [];
      return [{ height: event.message.cut.height, at: event.at }];
    });
  }

  test("P-2 on slow links, the leader proposes a block before its parent is final", () => {
    const delay = 80 * MILLIS;
    const events = eventsOf(planOf({ delay, transactions: 40, every: 20 * MILLIS }));

    const parentFinal = must(
      events.find((it) => it.kind === "final" && it.height === 2),
      "a second final block",
    );
    const child = must(
      proposalsOf(events).find((it) => it.height === 3),
      "a third proposal",
    );
    expect(parentFinal.at - child.at).toBeGreaterThan(delay / 2);
  });

  test("P-10 on fast links, transactions that arrive while a block is in flight share the next one", () => {
    const events = eventsOf(planOf({ delay: 10 * MILLIS, transactions: 100, every: 3 * MILLIS }));

    // The load lasts as long as ten blocks. A leader that waited only for the PREPAREs would propose 16.
    expect(proposalsOf(events).length).toBeLessThanOrEqual(13);
  });

  test("P-11, P-13 a block is final after two rounds of votes, and no COMMIT is sent", () => {
    const delay = 10 * MILLIS;
    const events = eventsOf(planOf({ delay, transactions: 1, every: 0 }));

    const proposal = must(proposalsOf(events)[0], "a proposal");
    const final = must(
      events.find((it) => it.kind === "final"),
      "a final block",
    );
    expect(Math.floor(Number(final.at - proposal.at) / delay)).toBe(3);
    expect(events.filter((it) => it.kind === "sent" && it.message.kind === "commit")).toHaveLength(0);
  });

  test("P-11 hosts that do not execute speculatively need a third round of votes", () => {
    const plan = planOf({ delay: 10 * MILLIS, transactions: 1, every: 0 });
    const events = eventsOf({ ...plan, hosts: plan.hosts.map((it) => ({ ...it, speculation: "off" })) });

    expect(events.some((it) => it.kind === "sent" && it.message.kind === "commit")).toBe(true);
    expect(events.filter((it) => it.kind === "final")).toHaveLength(4);
  });
});
