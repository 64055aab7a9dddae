import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { valueAt } from "../../../../test/support/unknown-values.ts";
import { People } from "../../src/registrar/people.ts";

export function openPeople(directory = mkdtempSync(join(tmpdir(), "touchmark-registrar-"))) {
  const people = new People(directory);
  onTestFinished(() => {
    people.db.close();
    rmSync(directory, { recursive: true, force: true });
  });
  return { people, directory };
}

/** The code of the error that the call throws, or "ok". */
export async function outcomeOf(call: () => unknown): Promise<string> {
  try {
    await call();
    return "ok";
  } catch (error) {
    return `${valueAt(error, "code") ?? error}`;
  }
}
