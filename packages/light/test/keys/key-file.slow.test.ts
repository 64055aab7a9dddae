import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesToHex, secretKeyFromSeed } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { passphraseRecipient } from "../../native/age-passphrase.ts";
import { readKeyFile, readPublicKey, writeKeyFile } from "../../native/index.ts";

const SECRET = secretKeyFromSeed("ed25519", new Uint8Array(32).fill(7));
let directory = "";
const path = () => join(directory, "key.json");
const passphraseIs = (passphrase: string) => () => Promise.resolve(passphrase);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function change(edit: (text: string) => string): void {
  writeFileSync(path(), edit(readFileSync(path(), "utf8")));
}

test("N-80 a key decrypts with its passphrase in any Unicode normal form, and not with another", async () => {
  await writeKeyFile(path(), SECRET, "insecure test passphrase d\u00e9pos\u00e9");
  expect(statSync(path()).mode & 0o777).toBe(0o600);
  expect(readFileSync(path(), "utf8")).not.toContain(bytesToHex(SECRET.bytes));
  expect(
    (await readKeyFile(path(), passphraseIs("insecure test passphrase de\u0301pose\u0301"))).bytes,
  ).toEqual(SECRET.bytes);
  await expect(readKeyFile(path(), passphraseIs("insecure test passphrase depose"))).rejects.toMatchObject({
    code: "KEY_PASSPHRASE",
    path: path(),
  });
});

test.each([
  ["insecure test passphrase 2", 14],
  ["my insecure test passphrase", 17],
])(
  "N-80 the passphrase %j gets a scrypt cost of 2^%i in key files and age files",
  async (passphrase, logCost) => {
    await writeKeyFile(path(), SECRET, passphrase);
    expect(JSON.parse(readFileSync(path(), "utf8")).secret.cost).toBe(2 ** logCost);
    const [stanza] = await passphraseRecipient(passphrase).wrapFileKey(new Uint8Array(16));
    expect(stanza?.args.at(-1)).toBe(`${logCost}`);
  },
);

test("N-80 the public key is readable and authenticated", async () => {
  await writeKeyFile(path(), SECRET, "insecure test passphrase");
  const publicKey = bytesToHex(await readPublicKey(path()));
  change((text) => text.replace(publicKey, bytesToHex(new Uint8Array(32).fill(9))));
  await expect(readKeyFile(path(), passphraseIs("insecure test passphrase"))).rejects.toMatchObject({
    code: "KEY_PASSPHRASE",
  });
});

test("N-80 an unencrypted key needs no passphrase and must match its public key", async () => {
  await writeKeyFile(path(), SECRET, undefined);
  const never = () => Promise.reject(new Error("asked"));
  expect((await readKeyFile(path(), never)).bytes).toEqual(SECRET.bytes);
  change((text) => text.replace(bytesToHex(SECRET.bytes), bytesToHex(new Uint8Array(32).fill(8))));
  await expect(readKeyFile(path(), never)).rejects.toMatchObject({ code: "KEY_FILE_FORMAT" });
});

test("N-80 key files are never overwritten, and one that others can read is rejected", async () => {
  await writeKeyFile(path(), SECRET, undefined);
  await expect(writeKeyFile(path(), SECRET, undefined)).rejects.toMatchObject({ code: "KEY_FILE_EXISTS" });
  chmodSync(path(), 0o640);
  await expect(readKeyFile(path(), passphraseIs(""))).rejects.toMatchObject({ code: "KEY_FILE_PERMISSIONS" });
});

test("N-80 a missing, corrupt or excessively costly key file is rejected", async () => {
  await expect(readKeyFile(path(), passphraseIs(""))).rejects.toMatchObject({ code: "KEY_FILE_MISSING" });
  await writeKeyFile(path(), SECRET, "insecure test passphrase");
  const original = readFileSync(path(), "utf8");
  const damaged = [
    original.slice(0, -3),
    "[]",
    original.replace('"cost": 16384', '"cost": 1073741824'),
    original.replace('"cost": 16384', '"cost": 2'),
    original.replace('"ed25519"', '"p256"'),
    original.replace('"touchmarkKey": 1', '"touchmarkKey": 2'),
    original.replace('"nonce": "', '"nonce": "00'),
    original.replace('"salt": "', '"salt": "zz'),
    original.replace("{", '{ "more": 1,'),
    original.padEnd(10_000),
  ];
  for (const text of damaged) {
    change(() => text);
    await expect(readKeyFile(path(), passphraseIs("insecure test passphrase"))).rejects.toMatchObject({
      code: "KEY_FILE_FORMAT",
    });
  }
});
