/** Imitates the file systems of Windows and macOS, so that their code paths run on every host. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { newEncryptionKeyPair } from "@touchmark/client/files";
import { newKey } from "@touchmark/client/keys";
import {
  readEncryptionKeys,
  readKeyFile,
  Sqlite,
  writeEncryptionKeys,
  writeKeyFile,
} from "@touchmark/client/native";
import { localDisk } from "@touchmark/node/storage/disk";
import { expect, onTestFinished, test, vi } from "vitest";

/** Call this after mocking `fs`. Returns a temporary directory. */
function imitate(platform: string): string {
  const directory = fs.mkdtempSync(join(tmpdir(), "touchmark-"));
  const actual = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  syncBuiltinESMExports();
  onTestFinished(() => {
    Object.defineProperty(process, "platform", { value: actual });
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    fs.rmSync(directory, { recursive: true });
  });
  return directory;
}

test("N-80 on Windows, a key's directory is opened for writing to sync it, and the key is read with mode 0666", async () => {
  const opens = [vi.spyOn(fs, "openSync"), vi.spyOn(fs.promises, "open")];
  const directory = imitate("win32");
  const [keyFile, encryptionFile] = [join(directory, "key.json"), join(directory, "key.encryption.txt")];
  const [key, pair] = [newKey(), newEncryptionKeyPair()];
  await writeKeyFile(keyFile, key, undefined);
  await writeEncryptionKeys(encryptionFile, [pair], undefined);
  for (const open of opens) {
    // This host refuses that call, as a network share on Windows does.
    expect(open).toHaveBeenCalledWith(directory, "r+");
    expect(open).not.toHaveBeenCalledWith(directory, "r");
  }
  for (const path of [keyFile, encryptionFile]) fs.chmodSync(path, 0o666);
  expect((await readKeyFile(keyFile, () => Promise.resolve(""))).bytes).toEqual(key.bytes);
  expect(await readEncryptionKeys(encryptionFile)).toMatchObject([{ publicKey: pair.publicKey }]);
});

test.each([
  ["darwin", 1],
  ["linux", 0],
])("N-381 on %s, a write to the WAL makes %i sync calls", async (platform, calls) => {
  const syncs = [vi.spyOn(fs, "fdatasyncSync"), vi.spyOn(fs, "fdatasync")];
  const path = join(imitate(platform), "segment");
  fs.writeFileSync(path, "");
  const file = localDisk.open(path, "write-through");
  file.write(Uint8Array.of(1), 0);
  await file.writeAsync(Uint8Array.of(2), 1);
  file.close();
  for (const sync of syncs) expect(sync).toHaveBeenCalledTimes(calls);
});

test("a SQLite connection uses F_FULLFSYNC where the system has it", () => {
  const db = new Sqlite(":memory:", {});
  onTestFinished(() => db.close());
  expect(db.get("PRAGMA fullfsync")).toEqual({ fullfsync: 1 });
});
