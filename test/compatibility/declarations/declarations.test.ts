import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { currentDeclarations, DECLARATIONS_FILE } from "./recording.ts";

const ADVICE = `The declarations changed. See "Changing a running chain" in docs/guide/writing-a-module.md.
The consensus lines of a released version must never change: add an entry to UPGRADES instead.`;

test("L-1023 the ledger and consensus have their recorded declarations", () => {
  expect(currentDeclarations(), ADVICE).toBe(readFileSync(DECLARATIONS_FILE, "utf8"));
});
