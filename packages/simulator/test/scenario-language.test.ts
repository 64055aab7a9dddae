import { describe, expect, test } from "vitest";
import { Tracer } from "../src/report/trace.ts";
import { paramsOf, parseScenario } from "../src/scenario/parse.ts";
import { runScenario } from "../src/scenario/run.ts";
import type { Scenario } from "../src/scenario/scenario.ts";
import { ScenarioError } from "../src/scenario/tokens.ts";
import { MILLIS, SECONDS } from "../src/world/time.ts";

function parse(text: string): Scenario {
  const scenario = parseScenario(text);
  if (scenario instanceof ScenarioError) throw scenario;
  return scenario;
}

function traceOf(text: string): readonly string[] {
  const lines: string[] = [];
  runScenario(parse(text), { listeners: [new Tracer((line) => lines.push(line))] });
  return lines;
}

describe("parseScenario", () => {
  test("parses cluster settings and steps", () => {
    const scenario = parse(`# a comment
validators 4, window 2
set laneAheadBatches 8, set viewTimeout 2 s      # another one
byzantine 1
fails with unchained-votes by halt
drop prepare commit of height 1 from 0 to 2 3
run 20 ms`);
    expect(scenario.validators).toBe(4);
    expect([...scenario.byzantine.keys()]).toEqual([1]);
    expect(scenario.expectedFailures).toEqual([{ plantedFault: "unchained-votes", violation: "halt" }]);
    const params = paramsOf(scenario);
    expect([params.window, params.laneAheadBatches, params.viewTimeout]).toEqual([2, 8, 2_000_000_000n]);
    const [drop, run] = scenario.steps;
    const filter = {
      kinds: new Set(["prepare", "commit"]),
      from: new Set([0]),
      to: new Set([2, 3]),
      height: 1,
      view: undefined,
    };
    expect(drop).toMatchObject({ kind: "traffic", line: 6, rule: { action: "drop", filter } });
    expect(run).toMatchObject({ kind: "run", line: 7, length: 20 * MILLIS });
  });

  test("expands a repeat block", () => {
    const { steps } = parse("validators 1\nrepeat 3 times\n  run 1 s\n  heal\nend\nrun 2 s");
    expect(steps.map((it) => it.kind)).toEqual(["run", "heal", "run", "heal", "run", "heal", "run"]);
    expect(steps.at(-1)).toMatchObject({ length: 2 * SECONDS });
  });

  test.each([
    ["run 1 s", 1, "the first statement must be"],
    ["", 1, 'missing "validators N"'],
    ["validators 4\nexpect recovery\nrun 1 s", 3, "must be the last statement"],
    ["validators 4\nbyzantine 0 running fast", 2, 'unknown adversary "fast"'],
    ["validators 4\nwait until commit", 2, 'expected "is signed"'],
    ["validators 4\nlinks 5 ms to 1 ms", 2, "the shorter duration must come first"],
    ["validators 4\nset ttl 1 s", 1, "ttl must exceed"],
    ["validators 4\nfly", 2, "unknown statement"],
    ["validators 4\nrun 5", 2, "expected a time unit"],
    ["validators 4\nrun 5 ms fast", 2, 'unexpected "fast"'],
    ["validators 4\n\ncrash 4", 3, "expected a host number from 0 to 3"],
    ["validators 4\ndrop votes", 2, 'unknown message kind "votes"'],
    ["validators 4\nset speed 3", 2, 'unknown parameter "speed"'],
    ["validators 4\nset viewTimeout 3", 2, "expected a time unit"],
    ["validators 4\nrun 1 s\nwindow 2", 3, "before the first step"],
    ["validators 4\nsubmit a to 0", 2, "must start with a capital letter"],
    ["validators 4\nexpect joy", 2, 'expected "evidence against"'],
    ["validators 4\nexpect height 2 or less", 2, 'unexpected "or"'],
    ["validators 4\nfails with hope by halt", 2, 'unknown planted fault "hope"'],
    ["validators 4\nfails with unchained-votes by luck", 2, 'unknown violation "luck"'],
    ["validators 4\nrepeat 2 times\nrun 1 s", 2, '"repeat" without "end"'],
    ["validators 4\nend", 2, '"end" without "repeat"'],
    ["validators 4\ntwin of 0\ncrash 5", 3, "expected a host number from 0 to 4"],
  ])("rejects %j at line %i: %s", (text, line, message) => {
    const result = parseScenario(text);
    if (!(result instanceof ScenarioError)) throw new Error("understood");
    expect(result.line).toBe(line);
    expect(result.message).toContain(message);
  });
});

describe("runScenario", () => {
  const QUIET = "validators 4\nsubmit A to 0\nexpect delivered A within 1 s";

  test("produces the same events every time", () => {
    expect(traceOf(QUIET)).toEqual(traceOf(QUIET));
  });

  test("stops at the first unmet expectation and reports it", () => {
    const text = `${QUIET}\nexpect height 7 at 2\nexpect height 9`;
    expect(runScenario(parse(text))).toEqual([
      { property: "expectation", detail: "line 4: expect height 7 at 2: host 2 has height 1" },
    ]);
  });

  test("applies the last matching drop, delay, hold or pass rule", () => {
    const lost = "validators 4\ndrop everything\nsubmit A to 0\nrun 900 ms\nexpect undelivered A";
    expect(runScenario(parse(lost))).toEqual([]);
    expect(runScenario(parse(`${lost}\nheal\nexpect delivered A within 3 s`))).toEqual([]);
    const late = "validators 4\ndelay prepare by 80 ms\nsubmit A to 0\nrun 80 ms\nexpect undelivered A";
    expect(runScenario(parse(`${late}\nexpect delivered A within 100 ms`))).toEqual([]);
    const held = "validators 4\nhold prepare\nsubmit A to 0\nrun 300 ms\nexpect undelivered A";
    expect(runScenario(parse(`${held}\nrelease\nexpect delivered A within 20 ms`))).toEqual([]);
    const passed = "validators 4\ndrop everything\npass everything\nsubmit A to 0";
    expect(runScenario(parse(`${passed}\nexpect delivered A within 100 ms`))).toEqual([]);
  });

  test("waits for a disk until the messages that depend on it are sent", () => {
    const signed = "validators 4, disk takes 20 ms\nsubmit A to 0\nwait until preprepare is signed";
    const isSent = (text: string) => traceOf(text).some((line) => line.includes("> 1 preprepare"));
    expect(isSent(signed)).toBe(false);
    expect(isSent(`${signed}\nwait until disk at 0 is synced`)).toBe(true);
  });

  test("describes each kind of unmet expectation", () => {
    const found = (line: string) =>
      runScenario(parse(`${QUIET}\nsubmit B to 1\n${line}`)).map((it) => it.detail);
    expect(found("expect undelivered A at 0")).toEqual([
      "line 5: expect undelivered A at 0: host 0 has delivered 1 of 1 A",
    ]);
    expect(found("expect order B A at 0")).toEqual([
      "line 5: expect order B A at 0: host 0 has them at positions -1, 0",
    ]);
    expect(found("expect evidence against 2 at 3")).toEqual([
      "line 5: expect evidence against 2 at 3: host 3 has no evidence",
    ]);
    expect(found("expect view 1 at 0")).toEqual(["line 5: expect view 1 at 0: host 0 has view 0"]);
    expect(found("crash 0 1 2 3, expect no complaint")).toEqual([
      "line 5: expect no complaint: no correct host is running",
    ]);
  });
});
