import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { apiKeyDigest } from "@touchmark/services/access/authenticator";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { ApiKeyStore } from "../../src/admin/api-keys.ts";

test("N-169 API keys and their revocation survive a restart, and the file holds only digests", () => {
  const path = join(temporaryDirectory(), "api_keys.json");
  const store = new ApiKeyStore(path);
  const issued = store.execute({ kind: "apiKeyIssue", name: "erp" });
  const apiKey = (issued.ok && issued.apiKey) || "";
  expect(apiKey).toMatch(/^tmk_[0-9a-f]{64}$/);
  expect(store.execute({ kind: "apiKeyIssue", name: "erp" }).ok).toBe(false);
  expect(store.execute({ kind: "apiKeyIssue", name: "old" }).ok).toBe(true);
  expect(store.execute({ kind: "apiKeyRevoke", name: "old" }).ok).toBe(true);
  expect(store.execute({ kind: "apiKeyRevoke", name: "old" }).ok).toBe(false);

  expect(readFileSync(path, "utf8")).not.toContain(apiKey.slice(4));
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const restarted = new ApiKeyStore(path);
  expect(restarted.digests).toEqual([apiKeyDigest(apiKey)]);
  const items = [{ name: "erp", issuedAt: expect.any(String) }];
  expect(restarted.execute({ kind: "apiKeyList" })).toEqual({ ok: true, items });
});

test("N-169 a corrupt API key file is an error, and a failed write changes nothing", () => {
  const path = join(temporaryDirectory(), "api_keys.json");
  for (const text of ["[", '[{"name":"erp"}]']) {
    writeFileSync(path, text);
    expect(() => new ApiKeyStore(path)).toThrow("Cannot read the API key file");
  }
  const unwritable = new ApiKeyStore(join(path, "api_keys.json"));
  expect(() => unwritable.execute({ kind: "apiKeyIssue", name: "erp" })).toThrow(
    "Cannot read or write a file",
  );
  expect(unwritable.digests).toEqual([]);
});
