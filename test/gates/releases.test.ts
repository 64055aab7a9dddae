import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { ROOT } from "../../scripts/release/checkout.ts";
import { type Exception, previousRelease, readReleases } from "../../scripts/release/releases.ts";
import { addRelease, findRuleChange } from "../../scripts/release/rule-check.ts";
import { ruleDigests } from "../../scripts/release/rule-digests.ts";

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
  for (const it of ["core/src/report/plot.ts", "core/native/launcher.ts", "state/test/rule.test.ts"])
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
