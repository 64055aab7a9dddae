import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mean } from "@touchmark/report";
import { afterAll, describe, expect, test } from "vitest";
import { describePackage } from "../native/code-version.ts";
import { conditionsOf, exampleNames, readExperiment } from "../native/experiment.ts";
import { type Leader, measureProtocol } from "../src/fairness/fairness.ts";
import { TOUCHMARK } from "../src/run/run.ts";

const PAIRS = 4;
const BASE = { regions: [{ name: "a", delaysMs: [10] }], validators: [4], pairs: PAIRS };
const directory = mkdtempSync(join(tmpdir(), "experiment-"));
afterAll(() => rmSync(directory, { recursive: true }));

function readText(text: string) {
  const path = join(directory, "a.json");
  writeFileSync(path, text);
  return readExperiment(path);
}

function read(fields: object) {
  return readText(JSON.stringify({ ...BASE, ...fields }));
}

async function measure(fields: object, leader: Leader = "honest") {
  const conditions = conditionsOf(await read(fields));
  const result = measureProtocol(TOUCHMARK, leader, { ...conditions, seed: 1, validators: 4, pairs: PAIRS });
  expect(result).toMatchObject({ pairs: PAIRS, unordered: 0, unfair: 0 });
  return { ...result, meanMs: mean(result.latenciesMs), maxMs: Math.max(...result.latenciesMs) };
}

describe("the conditions of an experiment", () => {
  test("longer delays, jitter and loss each raise the latency", async () => {
    const { meanMs } = await measure({});
    for (const fields of [
      { regions: [{ name: "a", delaysMs: [30] }] },
      { jitterMs: 100 },
      { lossPercent: 20 },
    ])
      expect((await measure(fields)).meanMs).toBeGreaterThan(1.5 * meanMs);
  });

  test("a large transaction waits for a narrow link, and not for a wide one", async () => {
    const wide = await measure({ transactionBytes: 10_000, bandwidthMbps: 10_000 });
    const narrow = await measure({ transactionBytes: 10_000, bandwidthMbps: 1 });

    // One copy of the transaction takes 80 ms at 1 Mbit/s.
    expect(wide.meanMs).toBeLessThan(90);
    expect(narrow.meanMs).toBeGreaterThan(wide.meanMs + 80);
    expect(wide.bytes).toBeGreaterThan(3 * 10_000);
  });

  test("further load counts for the latency and shares messages, but forms no pairs", async () => {
    const idle = await measure({}, "Byzantine");
    const busy = await measure({ transactionsPerSecond: 100 }, "Byzantine");

    // The run lasts 1.2 s, and three validators are correct.
    expect(busy.latenciesMs).toHaveLength(3 * (2 * PAIRS + 120));
    expect(busy.messages).toBeLessThan(idle.messages / 2);
  });

  test.each(["crash", "partition"])(
    "a %s of half the validators delays transactions until it ends",
    async (kind) => {
      const { maxMs } = await measure({
        faults: [{ kind, validators: [0, 1], fromMs: 200, untilMs: 1_000 }],
      });
      expect(maxMs).toSatisfy((ms) => ms > 700 && ms < 5_000);
    },
  );

  test.each(["crash", "partition"])(
    "a run does not wait for a validator whose %s never ends",
    async (kind) => {
      const healthy = await measure({});
      const faulty = await measure({ faults: [{ kind, validators: [3], fromMs: 0 }], leaders: ["honest"] });

      expect(faulty.latenciesMs).toHaveLength(2 * 2 * PAIRS);
      expect(faulty.messages).toBeLessThan(1.5 * healthy.messages);
    },
  );
});

describe("an experiment file", () => {
  const crash = (fields: object) => ({ faults: [{ kind: "crash", validators: [3], fromMs: 0, ...fields }] });

  test.each(exampleNames())("the example %s is valid", async (name) => {
    expect(await readExperiment(name)).toMatchObject({ name: name.replace("-", " ") });
  });

  test.each([
    [{ regions: undefined }, "regions is missing. Add it as a list of 1 to 31 regions such as"],
    [
      { regions: [{ name: "a", delaysMs: [1, 2] }] },
      "regions[0].delaysMs must be a list of 1 delays, one to each",
    ],
    [
      { regions: [{ name: "a", delaysMs: ["1ms"] }] },
      'regions[0].delaysMs[0] must be a number from 0.001 to 1000, got "1ms".',
    ],
    [{ lossPercnt: 1 }, "lossPercnt is not a field. Did you mean lossPercent?"],
    [{ validators: [3] }, "validators[0] must be an integer from 4 to 31, got 3."],
    [{ seeds: 1.5 }, "seeds must be an integer from 1 to 1000, got 1.5."],
    [{ leaders: ["byzantine"] }, 'leaders[0] must be "honest" or "Byzantine"'],
    [{ transactionsPerSecond: 1e6 }, 'For a higher rate, lower "pairs".'],
    [{ protocols: ["touchmark"] }, "protocols must be an object with 1 to 7 entries, such as"],
    [{ protocols: { mine: "b.ts" } }, `directory, but ${join(directory, "b.ts")} does not exist.`],
    [crash({ validators: [4] }), "faults[0].validators[0] must be an integer from 0 to 3, got 4."],
    [crash({ untilMs: 5_000 }), 'The load ends at 1200 ms. For a longer run, raise "pairs".'],
    [crash({ validators: [2, 3], untilMs: 1 }), "faults must spare 2 of the validators 1 to 3"],
    [
      crash({ validators: [0, 3] }),
      'faults stop 2 of 4 validators for ever, but at most 1 may fail. Add "untilMs".',
    ],
    [crash({}), 'Add "untilMs", or set "leaders": ["honest"].'],
  ])("with %j is rejected with the field and the fix", async (fields, message) => {
    await expect(read(fields)).rejects.toThrow(message);
  });

  test("that is missing or is not JSON is rejected", async () => {
    await expect(readExperiment("six-regions")).rejects.toThrow(
      "or an example: five-regions, loaded-regions, one-host.",
    );
    await expect(readText("{,}")).rejects.toThrow(/a\.json as JSON.*line 1 column 2/);
  });
});

test("a package is described by its commit and its changes only if the repository tracks it", () => {
  const clone = join(directory, "clone");
  const manifest = join(clone, "package.json");
  const identity = ["-c", "user.name=A", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false"];
  const git = (...args: readonly string[]) =>
    execFileSync("git", [...identity, ...args], { cwd: clone, encoding: "utf8" }).trim();
  mkdirSync(clone);
  writeFileSync(manifest, '{"version":"1.0.0"}');

  git("init", "--quiet");
  git("commit", "--allow-empty", "--message", "Start");
  expect(describePackage(clone)).toBe("version 1.0.0");

  git("add", ".");
  git("commit", "--message", "Add the package");
  const commit = git("rev-parse", "HEAD");
  expect(describePackage(clone)).toBe(`version 1.0.0, commit ${commit} without uncommitted changes`);

  writeFileSync(manifest, '{"version":"1.0.1"}');
  expect(describePackage(clone)).toBe(`version 1.0.1, commit ${commit} with uncommitted changes`);
});
