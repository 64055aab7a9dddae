import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { registry } from "@touchmark/state";
import { describe, expect, test } from "vitest";
import { ROOT, writeFixture } from "../gates/fixtures.ts";

const MAIN = join(ROOT, "bench/main.ts");

/** Runs are compared by these names, so renaming one makes earlier results incomparable. */
const MICRO_NAMES = [
  "micro.codec.decode-one-op",
  "micro.codec.decode-further-op",
  "micro.codec.encode-one-op",
  "micro.codec.encode-further-op",
  "micro.hash.native-32",
  "micro.hash.native-64",
  "micro.hash.native-200",
  "micro.hash.native-pair",
  "micro.hash.portable-32",
  "micro.hash.portable-64",
  "micro.hash.portable-200",
  "micro.hash.portable-pair",
  "micro.verify.ed25519-native",
  "micro.verify.ed25519-portable",
  "micro.verify.p256-native",
  "micro.verify.p256-native-new-key",
  "micro.verify.p256-portable",
  "micro.verify.ed25519-native-batch-64",
  "micro.seal.response",
  "micro.seal.block",
  "micro.sign.ed25519-native",
  "micro.sign.ed25519-portable",
  "micro.sign.p256-native",
  "micro.sign.p256-portable",
  "micro.order.merge-4-lanes",
  "micro.order.merge-31-lanes",
  "micro.replica.sighting",
  "micro.replica.arrival",
  "micro.replica.sighting-small-batch",
  "micro.replica.vote-of-4",
  "micro.replica.height-of-4",
  "micro.replica.vote-of-31",
  "micro.replica.height-of-31",
  "micro.tree.update",
  "micro.tree.memory",
  "micro.tree.update-many-keys",
  "micro.tree.rebuild",
  "micro.tree.proof-bytes-few-keys",
  "micro.tree.proof-verify-few-keys-native",
  "micro.tree.proof-verify-few-keys-portable",
  "micro.tree.proof-bytes-many-keys",
  "micro.tree.proof-verify-many-keys-native",
  "micro.tree.proof-verify-many-keys-portable",
  "micro.execute.transfer",
  "micro.execute.decode",
  ...registry.operations.map(({ name }) => `micro.operation.${name}`),
  "micro.state.commit",
  "micro.wal.append",
  "micro.clock.now",
  "micro.network.round-trip",
  "micro.network.frame-of-100-in-a-turn",
  "micro.light.thread-100-portable",
  "micro.light.thread-100-native",
];

interface Line {
  readonly bench: string;
  readonly unit: string;
  readonly value: number;
  readonly baseline: number;
  readonly ratio: number;
}

function bench(...args: readonly string[]): { code: number | null; out: string; err: string } {
  const { status, stdout, stderr, error } = spawnSync(process.execPath, [MAIN, ...args], {
    cwd: ROOT,
    encoding: "utf8",
  });
  if (error !== undefined) throw error;
  return { code: status, out: stdout, err: stderr };
}

function linesOf(out: string): readonly string[] {
  return out.trimEnd().split("\n");
}

describe("pnpm bench", () => {
  test("micro prints one JSON line per figure, with its baseline", () => {
    const { code, out, err } = bench("micro", "--tiny", "--json", "--seed", "7");
    expect(code, err).toBe(0);
    const lines = linesOf(out).map((line) => JSON.parse(line) as Line);
    expect(lines.map((line) => line.bench)).toEqual(MICRO_NAMES);
    for (const line of lines) {
      expect(line, line.bench).toMatchObject({
        unit: expect.stringMatching(/^(?:ns|ms|B|verify\/s|sign\/s)$/),
        node: process.version,
        cpu: expect.stringMatching(/^\d+ x /),
        seed: 7,
      });
      expect(Object.keys(line)).toEqual(expect.arrayContaining(["target", "met", "commit"]));
      expect(line.value, line.bench).toBeGreaterThan(0);
      expect(line.baseline, line.bench).toBeGreaterThan(0);
      // Each value is rounded to six digits separately.
      expect(line.ratio / (line.value / line.baseline), line.bench).toBeCloseTo(1, 4);
    }
  }, 300_000);

  test("--only filters the figures in the table", () => {
    const { code, out } = bench("--tiny", "--only", "hash.*-64");
    expect(code).toBe(0);
    const names = linesOf(out).filter((line) => line.startsWith("micro."));
    expect(names.map((line) => line.split(" ")[0])).toEqual([
      "micro.hash.native-64",
      "micro.hash.portable-64",
    ]);
  });

  test.each([
    [["--jsno"], "Unknown flag --jsno. Did you mean --json?"],
    [["micor"], "Unknown suite micor. Did you mean micro?"],
    [["--only", "codek"], "No figure name contains codek. Did you mean codec?"],
    [["--runs", "0"], "--runs must be an integer from 1 to 999."],
    [["--seed", "one"], "--seed must be an integer from 0 to 9007199254740991."],
    [["--json=3"], "--json takes no value."],
    [["--tiny", "--only", "clock", "--html", "/nowhere/page.html"], "/nowhere/page.html"],
  ])("%j is rejected before anything runs", (args, problem) => {
    const { code, out, err } = bench(...args);
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain(problem);
  });

  test("W-29 nothing is measured if native code gives wrong results", () => {
    const directory = writeFixture({
      "wrong-hash.mjs": [
        'import { createRequire } from "node:module";',
        `const sodium = createRequire(${JSON.stringify(MAIN)})("sodium-native");`,
        "sodium.crypto_hash_sha256 = (output) => output.fill(0);",
      ].join("\n"),
    });
    const preload = join(directory, "wrong-hash.mjs");
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      ["--import", preload, MAIN, "--tiny", "--only", "verify.ed25519-native"],
      { cwd: ROOT, encoding: "utf8" },
    );
    expect({ failed: status !== 0, stdout }).toEqual({ failed: true, stdout: "" });
    expect(stderr).toContain("native self-test: wrong SHA-256 of abc");
  });

  test("compare uses ratios, and --html plots a run", () => {
    const line = (ratio: number, settings = "full", cpu = "two cores") =>
      JSON.stringify({ bench: "a.rate", unit: "tx/s", value: 1, baseline: 1, ratio, settings, cpu });
    const directory = writeFixture({
      before: `${line(0.5)}\n`,
      after: `${line(0.25)}\n`,
      zero: `${line(0)}\n`,
      tiny: `${line(0.25, "tiny")}\n`,
      elsewhere: `${line(0.5, "full", "many cores")}\n`,
      none: "nothing",
    });
    const file = (name: string) => join(directory, name);
    expect(bench("compare", file("before"), file("after")).out).toMatch(
      /a\.rate +0\.50 +0\.25 +-50 % +WORSE/,
    );
    expect(bench("compare", file("zero"), file("zero")).out).toMatch(/a\.rate +0\.00 +0\.00 +0 %$/m);
    expect(bench("compare", file("before"), file("tiny")).out).toContain("not comparable: full, tiny");
    expect(bench("compare", file("before"), file("elsewhere")).out).toContain("different hosts");
    expect(bench("compare", file("before"), file("none")).err).toContain("has no results");
    expect(bench("compare", file("before")).code).toBe(2);
    const page = file("page.html");
    expect(bench("--tiny", "--only", "hash.native-64", "--html", page).code).toBe(0);
    expect(readFileSync(page, "utf8")).toMatch(/<svg.*micro\.hash\.native-64.*<\/svg>/s);
  });

  test("relative figures are compared by value, and small percentage changes are ignored", () => {
    const line = { unit: "ns", baseline: 1, compare: "value" };
    const lines = (keys: number, share: number) => [
      // The cost fell for every size. The ratio to the smallest size rose, but that is not a regression.
      JSON.stringify({ ...line, bench: "scale.validators", value: keys, ratio: 100 / keys }),
      JSON.stringify({ ...line, bench: "fairness.apart", unit: "%", value: share, ratio: share }),
    ];
    const directory = writeFixture({
      "before.json": lines(100, 0.1).join("\n"),
      "after.json": lines(40, 0.2).join("\n"),
    });
    const { code, out } = bench("compare", join(directory, "before.json"), join(directory, "after.json"));
    expect(code).toBe(0);
    expect(out).toMatch(/scale\.validators +100\.00 +40\.00 +-60 % {2}better by value in ns/);
    expect(out).toMatch(/fairness\.apart .* 0 % {2}by value in %$/m);
  });

  test("flame renders a CPU profile without idle time", () => {
    const call = (functionName: string, url: string) => ({ functionName, url });
    const nodes = [
      { id: 1, callFrame: call("(root)", ""), children: [2, 4] },
      { id: 2, callFrame: call("outer", "file:///a/outer.ts"), children: [3] },
      { id: 3, callFrame: call("in<ner", "file:///node_modules/b.js") },
      { id: 4, callFrame: call("(idle)", "") },
    ];
    const profile = { nodes, samples: [2, 3, 4], timeDeltas: [100, 300, 5_000] };
    const directory = writeFixture({ "a.cpuprofile": JSON.stringify(profile), "b.cpuprofile": "{}" });
    const file = (name: string) => join(directory, name);
    expect(bench("flame", file("a.cpuprofile"), file("a.svg")).code).toBe(0);
    const picture = readFileSync(file("a.svg"), "utf8");
    const titles = [...picture.matchAll(/<title>(.*?)<\/title>/g)].map(([, title]) => title);
    expect(titles).toEqual(["all: 100.0 %", "outer outer.ts: 100.0 %", "in&lt;ner b.js: 75.0 %"]);
    expect(bench("flame", file("a.cpuprofile"), file("within.svg"), "in<ner").code).toBe(0);
    expect(readFileSync(file("within.svg"), "utf8")).not.toContain("outer");
    const nowhere = bench("flame", file("a.cpuprofile"), file("c.svg"), "nowhere");
    expect(nowhere).toMatchObject({ code: 2, err: expect.stringContaining("no samples within nowhere") });
    expect(bench("flame", file("b.cpuprofile"), file("b.svg")).err).toContain("is not a CPU profile");
    expect(bench("flame", file("a.cpuprofile")).code).toBe(2);
  });

  test("onOneCore pins the process to one core and restores its affinity afterwards", () => {
    const program = [
      `import { onOneCore } from ${JSON.stringify(join(ROOT, "bench/one-core.ts"))};`,
      'import { availableParallelism } from "node:os";',
      "const before = availableParallelism();",
      "const meanwhile = await onOneCore(async () => availableParallelism());",
      "console.log(JSON.stringify([meanwhile, before - availableParallelism()]));",
    ].join("\n");
    const { stdout } = spawnSync(process.execPath, ["--input-type=module", "--eval", program], {
      encoding: "utf8",
    });
    // Other systems run the work unpinned.
    const expected = process.platform === "linux" ? [1, 0] : [expect.any(Number), 0];
    expect(JSON.parse(stdout)).toEqual(expected);
  });

  test("--help lists the flags", () => {
    const { code, out } = bench("--help");
    expect(code).toBe(0);
    for (const flag of ["--only", "--json", "--seed", "--runs", "--tiny"]) expect(out).toContain(flag);
  });
});
