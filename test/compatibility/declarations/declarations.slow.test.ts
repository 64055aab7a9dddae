import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { currentDeclarations, declarationsFile } from "./recording.ts";

function adviceFor(version: number): string {
  const next = version + 1;
  return `The declarations of ledger version ${version} changed, so a running chain could diverge.
If it is the latest version and is not released, run \`pnpm record chains\`. Otherwise make the change in a later version:
  a price, permission, parameter or constant   versioned(OLD, { ${next}: NEW })
  a new field or a wider format                added(${next}, SCHEMA) or extended(${next}, OLD, NEW)
  a new declaration                            a number of version ${next}, and since: ${next} for an operation
  a rule or default of consensus               an entry in UPGRADES
See "Changing a running chain" in docs/guide/writing-a-module.md`;
}

test("L-1023 each ledger version has its recorded declarations and constants", () => {
  for (const [at, lines] of currentDeclarations().entries()) {
    const file = declarationsFile(at + 1);
    expect(existsSync(file), `Version ${at + 1} is not recorded. Run \`pnpm record chains\``).toBe(true);
    const unmatched = [...lines];
    const lost: string[] = [];
    // Two files can have the same constant, so each line matches only once.
    for (const line of readFileSync(file, "utf8").trimEnd().split("\n")) {
      if (unmatched.includes(line)) unmatched.splice(unmatched.indexOf(line), 1);
      else lost.push(line);
    }
    // A new constant can belong to a later version.
    const changed = unmatched.filter(
      (it) => !it.startsWith("constant ") || lost.some((old) => old.split(":")[0] === it.split(":")[0]),
    );
    expect(changed, adviceFor(at + 1)).toEqual(lost);
  }
});
