import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadPayerSecret } from "../../src/bank/payer-secret.ts";
import { BankStore } from "../../src/bank/store.ts";
import { Database } from "../../src/server/database.ts";

test("BK-2 the payer secret outlives the database, and a missing or different file is refused", () => {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-bank-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "secret");
  const load = (data: string) => {
    const db = new Database(join(directory, data));
    try {
      return loadPayerSecret(path, new BankStore(db, "EUR"));
    } finally {
      db.close();
    }
  };
  expect(load("lost")).toEqual(load("new"));
  writeFileSync(path, "00".repeat(32));
  expect(() => load("new")).toThrow("another payer secret");
  writeFileSync(path, "");
  expect(() => load("empty")).toThrow("64 hexadecimal digits");
  rmSync(path);
  expect(() => load("new")).toThrow("is missing");
});
