import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesToHex, secretKeyFromSeed } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { publicKeyOfFile, readKeyFile, writeKeyFile } from "../native/index.ts";

const SECRET = secretKeyFromSeed("ed25519", new Uint8Array(32).fill(7));
let directory = "";
const path = () => join(directory, "key.json");
const say = (passphrase: string) => () => Promise.resolve(passphrase);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function change(edit: (text: string) => string): void {
  writeFileSync(path(), edit(readFileSync(path(), "utf8")));
}

test("N-80 a key comes back with its passphrase, which may be typed in another form, and with no other", async () => {
  await writeKeyFile(path(), SECRET, "d\u00e9pos\u00e9");
  expect(statSync(path()).mode & 0o777).toBe(0o600);
  expect(readFileSync(path(), "utf8")).not.toContain(bytesToHex(SECRET.bytes));
  expect((await readKeyFile(path(), say("de\u0301pose\u0301"))).bytes).toEqual(SECRET.bytes);
  await expect(readKeyFile(path(), say("depose"))).rejects.toMatchObject({
    code: "KEY_PASSPHRASE",
    at: path(),
  });
});

test("N-80 whose key it is stands in the open, and can't be exchanged", async () => {
  await writeKeyFile(path(), SECRET, "right");
  const publicKey = bytesToHex(await publicKeyOfFile(path()));
  change((text) => text.replace(publicKey, bytesToHex(new Uint8Array(32).fill(9))));
  await expect(readKeyFile(path(), say("right"))).rejects.toMatchObject({ code: "KEY_PASSPHRASE" });
});

test("N-80 a plain key needs no passphrase, and can't be put under another's name", async () => {
  await writeKeyFile(path(), SECRET, undefined);
  const never = () => Promise.reject(new Error("asked"));
  expect((await readKeyFile(path(), never)).bytes).toEqual(SECRET.bytes);
  change((text) => text.replace(bytesToHex(SECRET.bytes), bytesToHex(new Uint8Array(32).fill(8))));
  await expect(readKeyFile(path(), never)).rejects.toMatchObject({ code: "KEY_FILE_FORMAT" });
});

test("N-80 no file is overwritten, and none that others can read is used", async () => {
  await writeKeyFile(path(), SECRET, undefined);
  await expect(writeKeyFile(path(), SECRET, undefined)).rejects.toMatchObject({ code: "KEY_FILE_EXISTS" });
  chmodSync(path(), 0o640);
  await expect(readKeyFile(path(), say(""))).rejects.toMatchObject({ code: "KEY_FILE_OPEN" });
});

test("N-80 what is missing, cut off, or asks for more work than any key needs is told", async () => {
  await expect(readKeyFile(path(), say(""))).rejects.toMatchObject({ code: "KEY_FILE_MISSING" });
  await writeKeyFile(path(), SECRET, "right");
  const whole = readFileSync(path(), "utf8");
  const damaged = [
    whole.slice(0, -3),
    "[]",
    whole.replace('"cost": 131072', '"cost": 1073741824'),
    whole.replace('"cost": 131072', '"cost": 2'),
    whole.replace('"ed25519"', '"p256"'),
    whole.replace('"touchmarkKey": 1', '"touchmarkKey": 2'),
    whole.replace('"nonce": "', '"nonce": "00'),
    whole.replace('"salt": "', '"salt": "zz'),
    whole.replace("{", '{ "more": 1,'),
    whole.padEnd(10_000),
  ];
  for (const text of damaged) {
    change(() => text);
    await expect(readKeyFile(path(), say("right"))).rejects.toMatchObject({ code: "KEY_FILE_FORMAT" });
  }
});
