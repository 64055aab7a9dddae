import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { ROOT } from "../../scripts/release/checkout.ts";
import {
  type Exception,
  lastFixedRelease,
  previousRelease,
  readReleases,
} from "../../scripts/release/releases.ts";
import { addRelease, findRuleChange, programDigest } from "../../scripts/release/rule-check.ts";
import { ruleDigests, totalDigest } from "../../scripts/release/rule-digests.ts";

const [RULE, OTHER_RULE] = ["packages/state/src/rule.ts", "packages/engine/src/rule.ts"];
const CODE = `type Kind = "a" | "b";
export function rule(a: number, b: { kind: Kind }): unknown {
  return a++ + a - 0x1_0 >= 2 >> 1 && [/[/]\\/* x/u, \`// \${b?.kind} \`, "/* c */", 1n];
}`;
const LOCKFILE = readFileSync(join(ROOT, "pnpm-lock.yaml"), "utf8");
const FIRST = { release: "0.10.0", ledgerVersion: 1, commit: "a".repeat(40), diskFormat: 2 };
let root = "";

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

/** Lists the exception that the failure suggests. */
function except(fields: Partial<Exception> = { kind: "same-results", reason: "Renames a variable." }): void {
  const suggested = JSON.parse(findRuleChange(root, 1)?.replace(/^[^{]*/, "") ?? "");
  const exceptions = [...(readReleases(root)[0]?.exceptions ?? []), { ...suggested, ...fields }];
  write("releases.json", JSON.stringify([{ ...readReleases(root)[0], exceptions }]));
}

// The directory has no Git history, like a source archive.
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "touchmark-releases-"));
  mkdirSync(join(root, "scripts/release"), { recursive: true });
  for (const it of [RULE, OTHER_RULE]) write(it, CODE);
  write("pnpm-lock.yaml", LOCKFILE);
  cpSync(join(ROOT, "package.json"), join(root, "package.json"));
  write("releases.json", "[]");
  addRelease(root, FIRST);
  return () => rmSync(root, { recursive: true });
});

test("a file's digest is fixed, so an upgrade of the parser cannot change it unnoticed", () => {
  expect(ruleDigests(root)[RULE]).toBe("46b14d05987a19a5a87a061de14bc929");
});

test("comments, line breaks, and files that decide no result may change", () => {
  const formatted = CODE.replace('= "a" |', "=\n  | 'a' // first\n  |")
    .replace("Kind })", "Kind;\n},\n)")
    .replace("return ", "/** Why. */ return (\n")
    .replace("1n];", "1n,\n]\n);");
  write(RULE, formatted);
  for (const it of ["report/src/plot.ts", "core/native/launcher.ts", "state/test/rule.test.ts"])
    write(`packages/${it}`, CODE);
  expect(findRuleChange(root, 1)).toBeUndefined();
});

test.each([
  [">=", ">"],
  ["a++ + a", "a + ++a"],
  ["/* c */", "/* d */"],
  ["} `", "}`"],
  ["* x/u", "*x/u"],
])("replacing %s with %s needs the next ledger version", (from, to) => {
  write(RULE, CODE.replace(from, to));
  expect(findRuleChange(root, 1)).toContain(`:\n\n  ${RULE}\n\nIf the change can alter a result, raise`);
  expect(() => addRelease(root, { ...FIRST, release: "0.10.1" })).toThrow(RULE);
  expect(findRuleChange(root, 2)).toBeUndefined();
});

test("an added file, a removed file and a new version of a dependency are named", () => {
  write("packages/light/src/certificate-verifier.ts", CODE);
  rmSync(join(root, RULE));
  write("pnpm-lock.yaml", LOCKFILE.replaceAll(/('@noble\/curves':\n.*\n +version: )/g, "$19"));
  for (const it of ["certificate-verifier.ts", RULE, "core/node_modules/@noble/curves"])
    expect(findRuleChange(root, 1)).toContain(it);
});

test("a ledger version cannot be skipped, and a release cannot be recorded twice", () => {
  expect(findRuleChange(root, 3)).toContain("set it to 2");
  expect(() => addRelease(root, FIRST)).toThrow("already recorded");
});

test("an exception covers neither a later edit of its file nor a part of its change", () => {
  for (const it of [RULE, OTHER_RULE]) write(it, CODE.replace("rule", "renamed"));
  except();
  expect(findRuleChange(root, 1)).toBeUndefined();
  write(OTHER_RULE, CODE);
  expect(findRuleChange(root, 1)).toContain(OTHER_RULE);
  except();
  write(RULE, CODE.replace("rule", "renamed").replace(">=", ">"));
  expect(findRuleChange(root, 1)).toContain(RULE);
});

test.each([{ kind: "same-results" }, { reason: "It is small." }])(
  "the exception %o is incomplete",
  (fields) => {
    rmSync(join(root, RULE));
    except(fields);
    expect(findRuleChange(root, 1)).toContain("needs a reason, and the kind");
  },
);

test("an edit of the released digests cannot hide a change", () => {
  write(RULE, CODE.replace(">=", ">"));
  write("scripts/release/released-rules.json", JSON.stringify(ruleDigests(root)));
  expect(findRuleChange(root, 1)).toContain("does not match the digest of release 0.10.0");
});

test("N-376 an archive has the newest release of the previous version, and no activation migrates a disk", () => {
  const previousOf = (ledgerVersion: number, diskFormat: number) =>
    previousRelease(readReleases(root), { ledgerVersion, diskFormat })?.release;
  addRelease(root, { ...FIRST, release: "0.10.1", diskFormat: 3 });
  expect([previousOf(1, 3), previousOf(2, 3)]).toEqual([undefined, "0.10.1"]);
  expect(() => previousOf(2, 4)).toThrow("Release the disk migration separately");
  expect(() => previousOf(3, 3)).toThrow("no release of ledger version 2");
  addRelease(root, { ...FIRST, release: "0.11.0", ledgerVersion: 2, diskFormat: 3 });
  expect([previousOf(2, 3), previousOf(2, 4)]).toEqual(["0.10.1", undefined]);
});

test("L-1005 a patch release with a listed exception keeps the digest of its version", () => {
  const digest = programDigest(root);
  write(RULE, CODE.replace("rule", "renamed"));
  expect(programDigest(root)).not.toBe(digest);

  except();
  expect(programDigest(root)).toBe(digest);

  addRelease(root, { ...FIRST, release: "0.10.1" });
  expect(programDigest(root)).toBe(digest);
  expect(readReleases(root).map((it) => it.rulesDigest)).toEqual([digest, digest]);
});

test("a release candidate can be replaced from ledger version 3 on, until that version is released", () => {
  const releaseWith = (code: string, release: string, ledgerVersion: number) => {
    write(RULE, CODE.replace("1n", code));
    addRelease(root, { ...FIRST, release, ledgerVersion });
    return programDigest(root);
  };
  releaseWith("2n", "0.11.0-rc.1", 2);
  expect(() => releaseWith("3n", "0.11.0-rc.2", 2)).toThrow(RULE);

  const first = releaseWith("3n", "0.12.0-rc.1", 3);
  const second = releaseWith("4n", "0.12.0-rc.2", 3);
  expect(second).not.toBe(first);

  expect(releaseWith("4n", "0.12.0", 3)).toBe(second);
  expect(() => releaseWith("5n", "0.12.1-rc.1", 3)).toThrow(RULE);
});

test("the recorded digests of 0.10.0 are unchanged", () => {
  expect(readReleases()[0]).toMatchObject({ release: "0.10.0", digest: "2e76d57791875d6ed02ee7f08100ffe2" });
  const released = JSON.parse(readFileSync(join(ROOT, "scripts/release/released-rules.json"), "utf8"));
  expect(totalDigest(released)).toBe(lastFixedRelease()?.digest);
});

test.each([
  ["the times in a block", "consensus", "transactions: point.transactions,"],
  ["the timers that a block runs", "consensus", "timersUntil: point.timersUntil,"],
  ["the end of an epoch", "consensus", "result.height + state.params.window"],
  ["the fields of a FINAL", "consensus", "stateRoot: result.stateRoot,"],
  ["the height at which a joiner's lane starts", "consensus", "{ from, keys: outside }"],
  ["the lanes that stop counting", "consensus", "of executed.suspended"],
  ["the batches that a cut orders", "consensus", "this.advances("],
  ["the verifier of signatures", "node", "nativeVerifier.verifyBatch(items)"],
])("the digest covers every file that computes %s", (_, name, code) => {
  const sources = globSync(`packages/${name}/src/**/*.ts`, { cwd: ROOT });
  const files = sources.filter((it) => readFileSync(join(ROOT, it), "utf8").includes(code));
  expect(files).not.toEqual([]);

  for (const path of files) cpSync(join(ROOT, path), join(root, path));
  expect(Object.keys(ruleDigests(root))).toEqual(expect.arrayContaining(files));
});

describe("a copy of the real sources that records version 2 with a migration", () => {
  const EXECUTOR = "packages/node/src/execution/block-executor.ts";
  const MANIFEST = "packages/engine/src/records/engine.ts";
  const UPGRADES = "packages/engine/src/modules/governance/upgrades.ts";
  const LOADER = "packages/client/native/module-loader.ts";
  const NODE_LEDGER = "packages/services/src/ledger/node-ledger.ts";
  const TOOLS = "packages/state/src/tools.ts";
  const HOURS = "packages/state/src/hours.ts";

  function edit(path: string, from: string | RegExp, to: string): void {
    const text = readFileSync(join(root, path), "utf8");
    expect(text).toMatch(from);
    write(path, text.replace(from, to));
  }

  beforeEach(() => {
    for (const path of [EXECUTOR, MANIFEST, UPGRADES, LOADER, NODE_LEDGER]) {
      cpSync(join(ROOT, path), join(root, path));
    }
    write(HOURS, "export const INITIAL_HOURS = 0;");
    write(
      TOOLS,
      `import { INITIAL_HOURS } from "./hours.ts";
      const tool = migrated(tool1, tool2, ({ cycles }) => ({ wear: { cycles, hours: INITIAL_HOURS } }));`,
    );
    addRelease(root, { ...FIRST, release: "0.11.0", ledgerVersion: 2 });
  });

  test.each([
    ["a shifted transaction time", EXECUTOR, "return { txid, time,", "return { txid, time: time + 1n,"],
    ["a change to the module loader", LOADER, /$/, "process.exit();"],
    ["a change to the node's ledger", NODE_LEDGER, "CUSTOM_MODULES,", "undefined,"],
    ["other details of a refusal", UPGRADES, "another upgrade is scheduled", "that is not scheduled"],
    ["another number of a refusal code", MANIFEST, "NOT_PERMITTED: [20,", "NOT_PERMITTED: [99,"],
  ])("%s is refused", (_, path, from, to) => {
    edit(path, from, to);
    expect(findRuleChange(root, 2)).toContain(`\n  ${path}\n`);
  });

  test("another pinned major version of Node is refused, and another minor version is accepted", () => {
    edit("package.json", /("node": "\d+)\.\d+/, "$1.999");
    expect(findRuleChange(root, 2)).toBeUndefined();
    edit("package.json", /"node": "\d+/, '"node": "99');
    expect(findRuleChange(root, 2)).toContain("\n  node\n");
  });

  test("a refusal's advice and an operation's description may change, and keep the digest", () => {
    const digest = programDigest(root);
    edit(MANIFEST, "Ask for a wider scope.", "Ask the owner for a wider scope.");
    edit(UPGRADES, "Declare whether", "Report whether");
    expect(findRuleChange(root, 2)).toBeUndefined();
    expect(programDigest(root)).toBe(digest);
  });

  test("a refusal's detail that is named like a description is no description", () => {
    write(RULE, 'operation({ run: () => refuse("X", { description: "a" }) });');
    const digest = programDigest(root);
    edit(RULE, '"a"', '"b"');
    expect(programDigest(root)).not.toBe(digest);
  });

  test.each([
    ["its function", TOOLS, "{ cycles, hours", "{ cycles: 0, hours"],
    ["a constant that it imports", HOURS, "= 0", "= 1"],
    ["its presence", TOOLS, /migrated.*/, "tool2;"],
  ])("an edit to a migration is refused, also while version 3 is being written: %s", (_, path, from, to) => {
    edit(path, from, to);
    for (const version of [2, 3]) expect(findRuleChange(root, version)).toContain(`${TOOLS}#migration-1`);
  });

  test("version 3 may add a migration before a released one", () => {
    edit(TOOLS, "const tool =", "const part = migrated(part1, part2, (old) => old);\n$&");
    expect(findRuleChange(root, 3)).toBeUndefined();
  });
});
