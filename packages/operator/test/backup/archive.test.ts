import { createHash, randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { encryptBytes, newEncryptionKeyPair } from "@touchmark/client/files";
import { byteAt, Height } from "@touchmark/core";
import { packTar, type TarHeader } from "modern-tar";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { type Entry, writeArchive } from "../../src/backup/archive.ts";
import { manifestEntry, unpackBackup } from "../../src/backup/contents.ts";
import { restoreHome } from "../../src/backup/restore.ts";

const KEY = newEncryptionKeyPair();
const TO_KEY = { recipients: [KEY.publicKey] };
const MANIFEST = manifestEntry({
  chainId: "mint-01",
  kind: "validator",
  height: Height.of(7),
  time: "2026-12-01",
});
/** Spans several chunks of the age format. */
const BLOCKS = randomBytes(100_000).toString("hex");
const ENTRIES: readonly Entry[] = [
  MANIFEST,
  { name: "data/wal/1", text: "" },
  { name: "data/chain/blocks/1", text: BLOCKS },
];
const CHUNK_BYTES = 65_536 + 16;

const decryptionWith = (key = KEY) => ({ identities: [key], passphrase: () => Promise.resolve("guess") });

async function written(entries = ENTRIES): Promise<string> {
  const path = join(temporaryDirectory(), "backup");
  await writeArchive(path, entries, TO_KEY);
  return path;
}

function fileOf(bytes: Uint8Array): string {
  const path = join(temporaryDirectory(), "backup");
  writeFileSync(path, bytes);
  return path;
}

/** Returns the error's code and message, after checking that the restore has left nothing behind. */
async function refusalOf(backup: string, decryption = decryptionWith()): Promise<string> {
  const parent = temporaryDirectory();
  const options = {
    backup,
    home: join(parent, "home"),
    decryption,
    passphrase: undefined,
    sha256: undefined,
  };
  const error = await restoreHome(options).catch((it) => it);
  expect(readdirSync(parent)).toEqual([]);
  return `${error.code}: ${error.message}`;
}

test("N-591 N-593 the destination gets one encrypted file, which every recipient can unpack", async () => {
  const [destination, directory, other] = [
    temporaryDirectory(),
    temporaryDirectory(),
    newEncryptionKeyPair(),
  ];
  const backup = join(destination, "backup");
  const sha256 = await writeArchive(backup, ENTRIES, { recipients: [KEY.publicKey, other.publicKey] });
  expect(readdirSync(destination)).toEqual(["backup"]);
  expect(readFileSync(backup).includes(BLOCKS.slice(0, 32))).toBe(false);
  expect(createHash("sha256").update(readFileSync(backup)).digest("hex")).toBe(sha256);
  const options = { backup, directory, check: () => undefined, isWanted: () => true };
  expect(await unpackBackup({ ...options, decryption: decryptionWith(other) })).toMatchObject({ sha256 });
  expect(readFileSync(join(directory, "data/chain/blocks/1"), "utf8")).toBe(BLOCKS);
});

test("N-593 a backup that fails leaves no file, and never replaces one", async () => {
  const directory = temporaryDirectory();
  const path = join(directory, "backup");
  const missing = { name: "data/chain/2", path: join(directory, "missing") };
  await expect(writeArchive(path, [...ENTRIES, missing], TO_KEY)).rejects.toMatchObject({
    code: "BACKUP_FAILED",
  });
  expect(readdirSync(directory)).toEqual([]);
  writeFileSync(path, "earlier");
  await expect(writeArchive(path, ENTRIES, TO_KEY)).rejects.toMatchObject({ code: "DESTINATION_EXISTS" });
  expect([readdirSync(directory), readFileSync(path, "utf8")]).toEqual([["backup"], "earlier"]);
});

test("N-594 a truncated, extended or changed backup is rejected", async () => {
  const intact = readFileSync(await written());
  const payload = intact.indexOf("\n", intact.indexOf("\n--- ") + 1) + 1 + 16;
  const cuts = [0, 30, payload, payload + CHUNK_BYTES, payload + 3 * CHUNK_BYTES, intact.length - 1];
  const flips = [0, payload - 20, payload - 1, payload + CHUNK_BYTES, intact.length - 1];
  const damaged = [
    ...cuts.map((it) => intact.subarray(0, it)),
    ...flips.map((it) => intact.with(it, byteAt(intact, it) ^ 1)),
    Buffer.concat([intact, Buffer.of(0)]),
  ];
  for (const bytes of damaged) expect(await refusalOf(fileOf(bytes))).toMatch(/^BACKUP_INVALID/);
});

test("N-594 a wrong key or passphrase, another kind of file and a later version each get their own error", async () => {
  expect(await refusalOf(await written(), decryptionWith(newEncryptionKeyPair()))).toMatch(
    /^BACKUP_KEY_WRONG.*another recipient/,
  );
  const withPassphrase = join(temporaryDirectory(), "backup");
  await writeArchive(withPassphrase, ENTRIES, { passphrase: "insecure test passphrase" });
  expect(await refusalOf(withPassphrase)).toMatch(/^BACKUP_KEY_WRONG.*wrong passphrase/);
  expect(await refusalOf(fileOf(await encryptBytes(randomBytes(2_000), KEY.publicKey)))).toContain(
    "not a tar archive",
  );
  expect(await refusalOf(await written(ENTRIES.slice(1)))).toContain("does not start with backup.json");
  expect(await refusalOf(await written([MANIFEST]))).toContain("no chain data");
  expect(
    await refusalOf(await written([{ name: "backup.json", text: '{"touchmarkBackup":999}' }])),
  ).toContain("format 999, from a later version");
});

test("N-594 an entry that leaves the home, is a link, is repeated or is a signing key is rejected", async () => {
  const outside = join(temporaryDirectory(), "outside");
  const attacks: readonly (readonly [Omit<TarHeader, "size">, string])[] = [
    [{ name: outside }, "unsafe"],
    [{ name: `data/chain/${"../".repeat(20)}${outside}` }, "unsafe"],
    [{ name: "data/chain/a", pax: { path: `data/chain/../../../../../outside` } }, "unsafe"],
    [{ name: "data/wal/1" }, "repeated"],
    [{ name: "data/chain/a", type: "symlink", linkname: outside }, "not a regular file"],
    [{ name: "data/chain/a", type: "link", linkname: outside }, "not a regular file"],
    [{ name: "config/validator_key.json" }, "does not belong"],
    [{ name: "keys/operator.json" }, "does not belong"],
  ];
  const honest = ENTRIES.flatMap((it) =>
    "text" in it ? [{ header: { name: it.name, size: it.text.length }, body: it.text }] : [],
  );
  for (const [header, reason] of attacks) {
    const tar = await packTar([...honest, { header: { ...header, size: 0 } }]);
    expect(await refusalOf(fileOf(await encryptBytes(tar, KEY.publicKey)))).toContain(reason);
  }
  expect(existsSync(outside)).toBe(false);
});
