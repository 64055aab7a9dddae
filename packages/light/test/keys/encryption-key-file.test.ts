import { appendFileSync, chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { armor, Decrypter, Encrypter } from "age-encryption";
import { afterAll, expect, test } from "vitest";
import { addEncryptionKey, currentEncryptionKey, readEncryptionKeys } from "../../native/index.ts";
import { identityToText, newEncryptionKeyPair } from "../../src/index.ts";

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

const given = (passphrase: string) => () => Promise.resolve(passphrase);

test("N-590 a passphrase encrypts the earlier keys too, and rotation without it changes nothing", async () => {
  const path = join(directory, "encrypted.txt");
  const keys = [
    await addEncryptionKey(path),
    await addEncryptionKey(path, newEncryptionKeyPair(), "insecure test passphrase"),
  ];
  const text = readFileSync(path, "utf8");
  expect(text).not.toContain("AGE-SECRET-KEY");
  await expect(addEncryptionKey(path)).rejects.toMatchObject({ code: "KEY_FILE_ENCRYPTED" });
  await expect(addEncryptionKey(path, newEncryptionKeyPair(), "guess")).rejects.toMatchObject({
    code: "KEY_PASSPHRASE",
  });
  expect(readFileSync(path, "utf8")).toBe(text);
  expect(await readEncryptionKeys(path, given("insecure test passphrase"))).toEqual(keys);
  const decrypter = new Decrypter();
  decrypter.addPassphrase("insecure test passphrase");
  expect(await decrypter.decrypt(armor.decode(text), "text")).toMatch(/AGE-SECRET-KEY-1/);
});

test("N-590 a file that another age implementation encrypted is read, unless its scrypt cost is excessive", async () => {
  const [path, key, encrypter] = [join(directory, "foreign.txt"), newEncryptionKeyPair(), new Encrypter()];
  encrypter.setPassphrase("insecure test passphrase");
  encrypter.setScryptWorkFactor(2);
  const bytes = Buffer.from(await encrypter.encrypt(identityToText(key)));
  writeFileSync(path, armor.encode(bytes), { mode: 0o600 });
  expect(await readEncryptionKeys(path, given("insecure test passphrase"))).toEqual([key]);
  writeFileSync(path, armor.encode(Buffer.from(bytes.toString("latin1").replace(" 2\n", " 21\n"), "latin1")));
  await expect(readEncryptionKeys(path, given("insecure test passphrase"))).rejects.toMatchObject({
    cause: { message: expect.stringContaining("no identity matched") },
  });
});
