import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ApiProblem, ClientError } from "@touchmark/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { Latencies } from "../src/load/latencies.ts";
import { mixOf, seatsOf } from "../src/load/load-mix.ts";
import { LoadRun } from "../src/load/load-run.ts";
import { STRANGER_SEED } from "./support/stub-api.ts";
import { TestUser } from "./support/test-io.ts";

const user = new TestUser();
const LOAD = ["load", "--currency", "EUR", "--seconds", "1"] as const;
const plan = { limits: [], stopped: new AbortController().signal, deedOf: () => "pay" } as const;

/** A network that takes so long for each request. */
function endsAfter(ms: number, end: string): () => Promise<string> {
  return () => new Promise((resolve) => setTimeout(resolve, ms, end));
}

beforeAll(async () => {
  await user.start();
  for (const name of ["alice", "bob"]) await user.run("key", "new", name, "--insecure-plain-keys");
});

afterAll(() => user.stop());

test("N-128 latencies are as exact as a hundredth, whatever their number", () => {
  const latencies = new Latencies();
  expect(latencies.within(0.5)).toBe(0);
  for (let ms = 1; ms <= 1_000; ms++) latencies.add(ms);
  for (const share of [0.01, 0.5, 0.9, 0.99]) {
    expect(latencies.within(share) / (1_000 * share)).toBeGreaterThanOrEqual(1);
    expect(latencies.within(share) / (1_000 * share)).toBeLessThan(1.02);
  }
  expect(latencies.within(1)).toBe(1_000);
  expect(latencies.picture().at(-1)).toMatch(/to 1000 ms {2}█+ \d+$/);
});

test("N-128 limits are judged by what answers really took, however coarse the picture is", () => {
  const latencies = new Latencies([100, Number.POSITIVE_INFINITY]);
  for (let i = 0; i < 99; i++) latencies.add(99.9);
  latencies.add(200);
  expect(latencies.within(0.5)).toBeGreaterThan(100);
  expect([latencies.beyond(100), latencies.beyond(Number.POSITIVE_INFINITY)]).toEqual([0.01, 0]);
});

test("N-128 who keeps to a rate counts from the time that each request had, also if it went out late", async () => {
  const run = new LoadRun({ ...plan, rate: 100, concurrency: 1, ms: 200 });
  // Twice as long as there is time for each: the last one is late by all that the others took too long.
  await run.run(endsAfter(20, "ok"));
  expect(run.answered).toBe(20);
  expect(run.heldBack).toBeGreaterThan(10);
  expect(run.latencies.get("pay")?.within(1)).toBeGreaterThan(150);
});

test("N-128 a network that hangs ends the run all the same, and what wasn't sent has failed", async () => {
  const run = new LoadRun({ ...plan, rate: 100, concurrency: 1, ms: 50 });
  await run.run(endsAfter(400, "ok"));
  expect(run.ends).toEqual(new Map(Object.entries({ ok: 1, NOT_SENT: 4 })));
  expect([run.answered, run.failedPercent]).toEqual([1, 80]);
});

test("N-128 what a node refuses counts by its code, and without a rate its wish to be left alone is heard", async () => {
  const busy = { code: "NODE_BUSY", status: 503, title: "busy", detail: undefined };
  const run = new LoadRun({ ...plan, rate: undefined, concurrency: 1, ms: 100 });
  await run.run((turn) =>
    turn === 0 ? Promise.reject(new ApiProblem(busy, { retryAfterMs: 200 })) : Promise.resolve("ok"),
  );
  expect(run.ends).toEqual(new Map([["NODE_BUSY", 1]]));
  // It was quick, and makes no answer faster.
  expect([run.answered, run.latencies.size]).toEqual([1, 0]);
  await expect(
    new LoadRun({ ...plan, rate: 1, concurrency: 1, ms: 10 }).run(() =>
      Promise.reject(new TypeError("ours")),
    ),
  ).rejects.toThrow("ours");
});

test("N-128 keys pay one another, and the report says how that went", async () => {
  const { code, out } = await user.run(
    ...LOAD,
    "--json",
    "--rate",
    "40",
    "--mix",
    "pay=3,hold,read",
    "--ops",
    "2",
  );
  expect(code).toBe(EXIT.ok);
  const report: unknown = JSON.parse(out);
  expect(report).toMatchObject({ answered: 40, succeeded: 40, ended: { ok: 40 }, missed: [] });
  // Questions are quicker than payments, and must not make them look so.
  for (const [deed, answers] of Object.entries({ pay: 24, hold: 8, read: 8 }))
    expect(report).toHaveProperty(`latencies.${deed}.answers`, answers);
  const shown = await user.run(...LOAD, "--concurrency", "2");
  expect(shown.out).toMatch(/ok: \d+/);
  expect(shown.out).toContain("█");
});

test("N-128 a network that doesn't bear what was asked of it ends with 10", async () => {
  const load = ["load", "--currency", "FEW", "--seconds", "1", "--rate", "10"];
  const { code, out } = await user.run(...load, "--json");
  expect(code).toBe(EXIT.missed);
  expect(JSON.parse(out)).toMatchObject({
    ended: { BAD_SIGNATURE: 10 },
    missed: ["100.00 % failed, and 1 % may", "nothing succeeded"],
  });
});

test("N-128 what can't work is found before a load of it is sent", async () => {
  const { code, out, err } = await user.run("load", "--currency", "NONE", "--seconds", "60");
  expect([code, out]).toEqual([EXIT.refused, ""]);
  expect(err).toContain("BAD_SIGNATURE");
  expect((await user.run("load", "--currency", "eur", "--seconds", "60")).code).toBe(EXIT.usage);
});

test("N-128 keys of other networks are left out, unless they were asked for by name", async () => {
  const file = join(user.directory, "stranger.txt");
  writeFileSync(file, STRANGER_SEED);
  expect((await user.run("key", "import", "stranger", file, "--insecure-plain-keys")).code).toBe(EXIT.ok);
  const { code, err } = await user.run(...LOAD, "--rate", "10");
  expect(code).toBe(EXIT.ok);
  expect(err).toContain("stranger has no account here");
  const named = await user.run(...LOAD, "--as", "alice,stranger");
  expect(named).toMatchObject({ code: EXIT.usage, out: "" });
  expect(named.err).toContain("stranger");
});

test("N-128 whoever interrupts it gets a report of what there was, and never a pass", async () => {
  const stop = new AbortController();
  const run = new LoadRun({ ...plan, rate: 100, concurrency: 2, ms: 60_000, stopped: stop.signal });
  const hangs = new Promise<never>((_, reject) => {
    stop.signal.addEventListener("abort", () => reject(new ClientError("ABORTED", { at: "a node" })));
  });
  const running = run.run((turn) => (turn < 5 ? Promise.resolve("ok") : hangs));
  setTimeout(() => stop.abort(), 200);
  await running;
  expect([run.ends, run.isInterrupted]).toEqual([new Map([["ok", 5]]), true]);

  const interrupted = AbortSignal.timeout(300);
  const load = ["load", "--currency", "EUR", "--seconds", "60", "--rate", "10", "--json"];
  const { code, out } = await user.runIn({ interrupted }, ...load);
  expect(code).toBe(EXIT.missed);
  expect(JSON.parse(out)).toMatchObject({ missed: [expect.stringContaining("interrupted")] });
  const shown = await user.runIn({ interrupted: AbortSignal.timeout(300) }, ...load.slice(0, -1));
  expect(shown.out).toContain("MISSED: it was interrupted");
});

test("N-128 a node that wants to be left alone for an hour doesn't make the run longer", async () => {
  const busy = { code: "NODE_BUSY", status: 503, title: "busy", detail: undefined };
  const run = new LoadRun({ ...plan, rate: undefined, concurrency: 1, ms: 100 });
  await run.run(() => Promise.reject(new ApiProblem(busy, { retryAfterMs: 3_600_000 })));
  expect(run.answered).toBe(1);
});

test("N-128 what isn't final in time counts with the time that it took, and has failed", async () => {
  const run = new LoadRun({ ...plan, rate: 10, concurrency: 1, ms: 100 });
  await run.run(endsAfter(50, "RECEIVED"));
  expect(run.failedPercent).toBe(100);
  expect(run.latencies.get("pay")?.within(1)).toBeGreaterThan(45);
});

test("N-128 a mix is mixed, and each key does every deed through every node", () => {
  expect(mixOf("pay=2,read=2,hold")).toEqual(["pay", "read", "hold", "pay", "read"]);
  for (const deeds of [1, 2, 3, 10]) {
    for (const keys of [2, 3, 4, 8]) {
      for (const nodes of [1, 2, 4]) {
        const met = new Set<string>();
        for (let turn = 0; turn < 30 * deeds * keys * nodes; turn++)
          met.add([turn % deeds, ...seatsOf(turn, keys, nodes)].join());
        expect(met.size, `${deeds} deeds, ${keys} keys, ${nodes} nodes`).toBe(deeds * keys * nodes);
      }
    }
  }
});

test.each([
  [["load"], "--currency"],
  [[...LOAD, "--as", "alice"], "two"],
  [[...LOAD, "--as", "alice,nobody"], "nobody"],
  [[...LOAD, "--mix", "steal=3"], "pay=8"],
  [[...LOAD, "--rate", "0"], "--rate"],
  [[...LOAD, "--failed", "200"], "--failed"],
])("N-128 %j is refused before anything is sent, and says why", async (argv, said) => {
  const { code, out, err } = await user.run(...argv);
  expect([EXIT.usage, EXIT.missing]).toContain(code);
  expect(out).toBe("");
  expect(err).toContain(said);
});

test("N-128 without a node it ends with 4", async () => {
  expect(await user.run("--node", "http://127.0.0.1:1", ...LOAD)).toMatchObject({ code: EXIT.unreachable });
});
