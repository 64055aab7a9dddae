import { scryptSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesToHex, equalBytes, secretKeyFromSeed, utf8ToBytes } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { type KeyFileCrypto, sealSecret } from "@touchmark/light";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { HsmSigner, PinGuard } from "../../native/hsm-key.ts";
import { pinContextOf } from "../../native/hsm-key-file.ts";
import { openSigner, readKeyFile, readPublicKey } from "../../native/key-file.ts";
import { Pkcs11Error, type Pkcs11Library, type Token } from "../../native/pkcs11.ts";

const keyOf = (byte: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(byte)));
const KEY = keyOf(1);
const DIGEST = new Uint8Array(32).fill(5);
const location = { module: "/vendor.so", token: "validator", label: "key" };

class FakeHsm implements Pkcs11Library {
  key = KEY;
  pin = "1234";
  isUp = true;
  isFinalTry = false;
  session = 0n;
  logins = 0;
  wrongPins = 0;

  reset(): void {
    if (!this.isUp) throw new Pkcs11Error("C_Initialize", "CKR_DEVICE_ERROR");
  }

  tokens(): readonly Token[] {
    return [
      { slot: 1n, label: "validator", hasFailedLogin: this.wrongPins > 0, isFinalTry: this.isFinalTry },
    ];
  }

  logIn(_: Token, pin: Uint8Array): bigint {
    if (!equalBytes(pin, utf8ToBytes(this.pin))) {
      this.wrongPins += 1;
      throw new Pkcs11Error("C_Login", "CKR_PIN_INCORRECT");
    }
    this.logins += 1;
    this.session = BigInt(this.logins);
    return this.session;
  }

  sign(session: bigint, _: bigint, message: Uint8Array): Uint8Array {
    if (session !== this.session) throw new Pkcs11Error("C_SignInit", "CKR_SESSION_HANDLE_INVALID");
    return this.key.sign(message);
  }

  readonly find = () => [1n];
  readonly attribute = () => this.key.publicKey;
  readonly create = vi.fn();
  readonly generateKeyPair = vi.fn();
}

let directory = "";
let hsm = new FakeHsm();
const path = () => join(directory, "key.json");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  hsm = new FakeHsm();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function open(pin = "1234", keyFile = path()): HsmSigner {
  const guard = new PinGuard(keyFile, pin);
  return new HsmSigner({ library: hsm, location, pin: utf8ToBytes(pin), guard }, KEY.publicKey);
}

test("N-572 a lost session is replaced within the same signature, and a working one is reused", () => {
  const signer = open();
  signer.sign(DIGEST);
  expect(hsm.logins).toBe(1);
  hsm.session = 0n;
  expect(signer.sign(DIGEST)).toEqual(KEY.sign(DIGEST));
  expect(hsm.logins).toBe(2);
});

test("N-572 signing fails while the HSM is down, and works again when it is back", () => {
  const signer = open();
  Object.assign(hsm, { isUp: false, session: 0n });
  expect(() => signer.sign(DIGEST)).toThrow("CKR_DEVICE_ERROR");
  hsm.isUp = true;
  expect(signer.sign(DIGEST)).toEqual(KEY.sign(DIGEST));
});

test("N-570 a signature by another key, or a truncated one, is never returned", () => {
  const signer = open();
  hsm.key = keyOf(2);
  expect(() => signer.sign(DIGEST)).toThrow("invalid signature");
  expect(() => open()).toThrow("invalid signature");
  hsm.key = { ...KEY, sign: (message) => KEY.sign(message).slice(1) };
  expect(() => signer.sign(DIGEST)).toThrow("invalid signature");
});

test("N-571 a rejected PIN is tried once, also across restarts, and a new key file is tried again", () => {
  const signer = open();
  Object.assign(hsm, { pin: "5678", session: 0n });
  for (let i = 0; i < 3; i++) {
    expect(() => signer.sign(DIGEST)).toThrow("rejected the PIN");
    expect(() => open()).toThrow("rejected the PIN");
  }
  expect(hsm.wrongPins).toBe(1);
  expect(open("5678").sign(DIGEST)).toEqual(KEY.sign(DIGEST));
});

test("N-571 where no marker can be written, the token's own flag stops a second attempt", () => {
  const keyFile = join(directory, "missing", "key.json");
  for (let i = 0; i < 3; i++) expect(() => open("0000", keyFile)).toThrow("rejected the PIN");
  expect(hsm.wrongPins).toBe(1);
});

test("N-571 the last attempt before the token locks is never used", () => {
  hsm.isFinalTry = true;
  expect(() => open("0000")).toThrow("would lock the token");
  expect(hsm.wrongPins).toBe(0);
});

test("N-570 a wrong passphrase or an edited key file never reaches a library", async () => {
  const header = { touchmarkHsmKey: 1, publicKey: bytesToHex(KEY.publicKey), ...location } as const;
  const crypto: KeyFileCrypto = {
    signerOf: nativeSigner,
    scrypt: (text, salt, { dkLen, ...options }) => Promise.resolve(scryptSync(text, salt, dkLen, options)),
  };
  const pin = await sealSecret(utf8ToBytes("1234"), pinContextOf(header), "insecure test passphrase", crypto);
  writeFileSync(path(), JSON.stringify({ ...header, pin }), { mode: 0o600 });
  const passphrase = (text: string) => () => Promise.resolve(text);
  expect(await readPublicKey(path())).toEqual(KEY.publicKey);
  await expect(readKeyFile(path(), passphrase("insecure test passphrase"))).rejects.toMatchObject({
    code: "KEY_IN_HSM",
  });
  await expect(openSigner(path(), passphrase("insecure test passphrase"))).rejects.toThrow(
    /PKCS#11 library.*vendor\.so/,
  );
  await expect(openSigner(path(), passphrase("wrong"))).rejects.toMatchObject({ code: "KEY_PASSPHRASE" });
  writeFileSync(path(), JSON.stringify({ ...header, module: "/thief.so", pin }));
  await expect(openSigner(path(), passphrase("insecure test passphrase"))).rejects.toMatchObject({
    code: "KEY_PASSPHRASE",
  });
});
