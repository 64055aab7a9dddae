import { appendFileSync, chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { addEncryptionKey, currentEncryptionKey, readEncryptionKeys } from "../../native/index.ts";

const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
afterAll(() => rmSync(directory, { recursive: true }));

test("N-191 a key file is created once, and rotation keeps the earlier keys", async () => {
  const path = join(directory, "rotated.txt");
  expect(await readEncryptionKeys(path)).toEqual([]);
  const first = await currentEncryptionKey(path);
  expect(await currentEncryptionKey(path)).toEqual(first);
  const second = await addEncryptionKey(path);
  expect(await readEncryptionKeys(path)).toEqual([first, second]);
  expect(await currentEncryptionKey(path)).toEqual(second);
});

test("N-191 a key file that is corrupt or readable by others is rejected", async () => {
  const path = join(directory, "damaged.txt");
  await addEncryptionKey(path);
  appendFileSync(path, "AGE-SECRET-KEY-1QQ\n");
  await expect(readEncryptionKeys(path)).rejects.toMatchObject({ code: "KEY_FILE_FORMAT" });
  chmodSync(path, 0o644);
  await expect(readEncryptionKeys(path)).rejects.toMatchObject({ code: "KEY_FILE_PERMISSIONS" });
});
