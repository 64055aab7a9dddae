import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { bytesToHex } from "@touchmark/core";
import { expect, test } from "vitest";
import { NOTES_MODULE, writeModulePackage } from "../../../test/support/custom-module.ts";
import {
  checkModuleChange,
  loadModules,
  readModulePackage,
  readSavedModules,
  requireListed,
  saveModule,
} from "../native/index.ts";
import { operationTexts } from "../src/text/operation-text.ts";

const load = (code: string) => loadModules([readModulePackage(writeModulePackage(code))]);
const hasNotes = () => operationTexts().some((it) => it.name === "note.post");

test("N-473 a directory and its tarball have the digest of their main file, and reading them runs nothing", () => {
  const code = 'throw new Error("the module ran");';
  const directory = writeModulePackage(code);
  execFileSync("tar", ["-czf", "notes.tgz", "package"], { cwd: join(directory, "..") });
  const found = readModulePackage(directory);
  expect(bytesToHex(found.digest)).toBe(createHash("sha256").update(code).digest("hex"));
  expect(readModulePackage(join(directory, "../notes.tgz"))).toEqual(found);
});

test("N-473 a file that is not a package is rejected with the reason", () => {
  const directory = writeModulePackage(NOTES_MODULE, "\u001b[2Jnotes");
  const archive = join(directory, "other.tgz");
  writeFileSync(archive, gzipSync("x".repeat(2_000)));
  expect(() => readModulePackage(directory)).toThrow("needs a valid name and version");
  expect(() => readModulePackage(archive)).toThrow("it is not a tar archive");
  expect(() => readModulePackage("not-installed-anywhere")).toThrow(
    "no such file, directory or installed package",
  );
});

test("N-473 a missing, modified or unlisted module is rejected", async () => {
  const directory = writeModulePackage();
  const [found, saved] = [readModulePackage(directory), join(directory, "saved")];
  expect(() => readSavedModules(saved, [found])).toThrow("needs the module notes@1.0.0");
  await saveModule(saved, found);
  expect(readSavedModules(saved, [found])).toEqual([found]);
  writeFileSync(join(saved, readdirSync(saved)[0] ?? ""), `${NOTES_MODULE} `);
  expect(() => readSavedModules(saved, [found])).toThrow(`with digest ${bytesToHex(found.digest)}`);
  const modified = readModulePackage(writeModulePackage(`${NOTES_MODULE} `));
  expect(() => requireListed([found], modified)).toThrow(`has digest ${bytesToHex(modified.digest)}`);
  expect(() => requireListed([], found)).toThrow("does not list");
});

test("N-474 a module cannot import code that its digest does not cover", () => {
  for (const specifier of ["./other.js", "node:fs", "@touchmark/core", import.meta.url]) {
    expect(() => load(`import "${specifier}";${NOTES_MODULE}`)).toThrow(`imports ${specifier}`);
    expect(() => load(`await import("${specifier}");${NOTES_MODULE}`)).toThrow("top-level await");
  }
  expect(hasNotes()).toBe(false);
});

test("N-474 a module must export the result of customModule", () => {
  expect(() => load("export default {};")).toThrow("default export");
});

const WITH_RECORDS = NOTES_MODULE.replace(
  "keyspaces: []",
  'keyspaces: [tm.keyspace("memos", 30000, tm.acct, tm.variant({ a: [1, {}], b: [2, {}] }), "members")]',
).replace("[post]", '[post], timers: [tm.timer({ name: "note.ends", number: 30000, fields: {}, run() {} })]');

function change(code: string, name?: string): void {
  const current = readModulePackage(writeModulePackage(WITH_RECORDS));
  checkModuleChange([current], readModulePackage(writeModulePackage(code, name)));
}

test.each([
  ["operation note.post", "integer(0, 9)", "integer(0, 8)"],
  ["keyspace memos", "b: [2,", "b: [3,"],
  ["keyspace memos", '}), "members"', '}), "members", "blinded"'],
  ["timer note.ends", "timers:", "unused:"],
  ["timer note.ends", "run() {}", "run() {}, postpone() {}"],
  ["event note.posted", "[posted]", "[]"],
  ["refusal code NOTE_EMPTY", "[30000,", "[30001,"],
])("N-1021 a replacement cannot change the %s from %s to %s", (label, before, after) => {
  expect(() => change(WITH_RECORDS.replace(before, after))).toThrow(`removes or changes the ${label}`);
});

test("N-1021 a replacement can change a rule, and a second module cannot take a name in use", () => {
  change(WITH_RECORDS.replace("count > 0", "count > 1"));
  expect(() => change(NOTES_MODULE, "other")).toThrow("declared twice");
  expect(hasNotes()).toBe(false);
});

test("N-470 loading replaces the previous modules", () => {
  load(NOTES_MODULE);
  expect(hasNotes()).toBe(true);
  loadModules([]);
  expect(hasNotes()).toBe(false);
});
