import { createHash, generateKeyPairSync, sign } from "node:crypto";
import { isoCBOR } from "@simplewebauthn/server/helpers";
import { newKey, signerOf, unwrapKey, wrapKey } from "@touchmark/client/keys";
import { toId } from "@touchmark/core";
import { expect, test } from "vitest";
import { Passkeys } from "../../src/registrar/passkeys.ts";
import { openPeople, outcomeOf } from "./fixture.ts";

const ORIGIN = "https://shop.example.org";
const ACCOUNT = toId("acct", new Uint8Array(20));
const PRF = new Uint8Array(32).fill(1);
const [PRESENT, VERIFIED, HAS_CREDENTIAL] = [0x01, 0x04, 0x40];

const base64 = (bytes: Uint8Array | string) => Buffer.from(bytes).toString("base64url");
const sha256 = (bytes: string) => createHash("sha256").update(bytes).digest();
const clientData = (type: string, challenge: Uint8Array, origin: string) =>
  JSON.stringify({ type: `webauthn.${type}`, challenge: base64(challenge), origin });
const authenticatorData = (flags: number) =>
  Buffer.concat([sha256(new URL(ORIGIN).hostname), Buffer.from([flags, 0, 0, 0, 0])]);

/** A software authenticator with one Ed25519 credential, which wraps a new participant key. */
async function newPasskey(id: string, secret = newKey()) {
  const [{ privateKey, publicKey }, key] = [generateKeyPairSync("ed25519"), signerOf(secret).publicKey];
  const point = publicKey.export({ format: "der", type: "spki" }).subarray(-32);
  const cose = isoCBOR.encode(
    new Map<number, number | Uint8Array>([
      [1, 1],
      [3, -8],
      [-1, 6],
      [-2, point],
    ]),
  );
  const head = authenticatorData(PRESENT | VERIFIED | HAS_CREDENTIAL);
  const authData = Buffer.concat([
    head,
    Buffer.alloc(16),
    Buffer.from([0, id.length]),
    Buffer.from(id),
    cose,
  ]);
  const attestation = new Map<string, string | Uint8Array | Map<string, string>>([
    ["fmt", "none"],
    ["attStmt", new Map()],
    ["authData", authData],
  ]);
  const registration = {
    wrapped: await wrapKey(secret, base64(id), PRF),
    clientDataJSON: base64(clientData("create", key, ORIGIN)),
    attestationObject: base64(isoCBOR.encode(attestation)),
  };
  const assert = (challenge: Uint8Array, { origin = ORIGIN, flags = PRESENT | VERIFIED } = {}) => {
    const [json, data] = [clientData("get", challenge, origin), authenticatorData(flags)];
    const signature = base64(sign(null, Buffer.concat([data, sha256(json)]), privateKey));
    return {
      credential: base64(id),
      clientDataJSON: base64(json),
      authenticatorData: base64(data),
      signature,
    };
  };
  return { secret, key, registration, assert };
}

async function setUp() {
  const { people } = openPeople();
  const passkeys = new Passkeys(people, [ORIGIN]);
  const add = async ({ registration, key }: Awaited<ReturnType<typeof newPasskey>>, max = 8) =>
    people.addPasskey({ ...(await passkeys.verifyNew(registration, key)), account: ACCOUNT }, max);
  const dana = await newPasskey("dana");
  await add(dana);
  return { people, passkeys, dana, add };
}

test("I-18 an assertion releases the wrapped key once, also with the challenges of other registrars", async () => {
  const { passkeys, dana } = await setUp();
  const assertion = dana.assert(Buffer.concat([Buffer.alloc(16), passkeys.newChallenge(0)]));
  const { wrapped } = await passkeys.authenticate(assertion, 0);
  expect((await unwrapKey(wrapped, PRF))?.bytes).toEqual(dana.secret.bytes);
  expect(await outcomeOf(() => passkeys.authenticate(assertion, 0))).toBe("PASSKEY_UNKNOWN");
});

test("I-18 no key is released to a phishing site, another passkey, an unverified user or an old challenge", async () => {
  const { passkeys, dana } = await setUp();
  const [copy, unknown, challenge] = [
    await newPasskey("dana"),
    await newPasskey("eve"),
    () => passkeys.newChallenge(0),
  ];
  for (const [assertion, nowMs] of [
    [dana.assert(challenge(), { origin: "https://evil.example.org" }), 0],
    [copy.assert(challenge()), 0],
    [unknown.assert(challenge()), 0],
    [dana.assert(challenge(), { flags: PRESENT }), 0],
    [dana.assert(new Uint8Array(16)), 0],
    [dana.assert(challenge()), 300_001],
  ] as const)
    expect(await outcomeOf(() => passkeys.authenticate(assertion, nowMs))).toBe("PASSKEY_UNKNOWN");
});

test("I-18 another participant can neither reuse a registration nor take over a credential id", async () => {
  const { people, dana, add } = await setUp();
  const eve = await newPasskey("dana");
  expect(await outcomeOf(() => add({ ...dana, key: eve.key }))).toBe("PASSKEY_INVALID");
  expect(await outcomeOf(() => add(eve))).toBe("PASSKEY_TAKEN");
  expect(people.passkey(base64("dana"))?.wrapped).toEqual(dana.registration.wrapped);
});

test("an account keeps its newest passkeys, and none for a replaced key", async () => {
  const { people, dana, add } = await setUp();
  const ids = () => people.passkeysOf({ account: ACCOUNT }).map((it) => it.wrapped.credential);
  for (const id of ["phone", "laptop"]) await add(await newPasskey(id, dana.secret), 2);
  expect(ids()).toEqual(["phone", "laptop"].map(base64));
  await add(await newPasskey("rotated"));
  expect(ids()).toEqual([base64("rotated")]);
});

test("a wrapped key opens only with its passkey's secret, and not after the server has changed a field", async () => {
  const [{ wrapped }, { wrapped: other }] = [
    (await newPasskey("a")).registration,
    (await newPasskey("b")).registration,
  ];
  expect(await unwrapKey(wrapped, new Uint8Array(32))).toBeUndefined();
  for (const name of ["publicKey", "credential", "nonce", "box"] as const)
    expect(await unwrapKey({ ...wrapped, [name]: other[name] }, PRF), name).toBeUndefined();
});
