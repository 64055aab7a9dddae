import { fetchRightOfUse, type RightOfUseCheck, verifyRightOfUse } from "@touchmark/client/contracts";
import { newLedgerSecret } from "@touchmark/client/keys";
import type { LightSource } from "@touchmark/client/light";
import { Epoch, encode, equalBytes, Height, Nanos, toId } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { catalog, MemoryStore, participants, StateStore, storeKey } from "@touchmark/state";
import { rightsOfUse } from "@touchmark/state/contracts";
import { expect, test } from "vitest";
import {
  CHAIN,
  certify,
  headEntry,
  keysOf,
  validatorsOf,
} from "../../../packages/light/test/signed-chain.ts";
import { Ledger } from "../../../packages/state/test/support/ledger.ts";
import { signerOf } from "../../../packages/state/test/support/parties.ts";

const CRYPTO = { hasher: nativeHasher, verifier: nativeVerifier };
const VALIDATORS = validatorsOf(1, 2, 3, 4);
const TRUSTED = { chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(VALIDATORS) };
const [UNIT, OTHER_UNIT] = [
  toId("unit", new Uint8Array(20).fill(1)),
  toId("unit", new Uint8Array(20).fill(2)),
];
const ledger = new Ledger();
const RIGHT = {
  contract: toId("ctrt", new Uint8Array(20)),
  holder: ledger.id("Cy"),
  until: Nanos.of(5_000n),
};
const ENTRIES = [
  { key: storeKey(rightsOfUse, UNIT), value: encode(rightsOfUse.value, RIGHT) },
  ...["Cy", "Max"].map((name) => {
    const key = storeKey(participants, ledger.id(name));
    return { key, value: ledger.store.get(key) };
  }),
];

function source(at = 120, by = VALIDATORS): LightSource {
  const entries = [...ENTRIES, headEntry(at)];
  const { commitment, head } = StateStore.create(
    catalog,
    { ...CRYPTO, secret: newLedgerSecret() },
    new MemoryStore(),
    entries,
  );
  const height = Height.of(at);
  const finality = certify({ epoch: 0, height, by, stateRoot: head.root });
  return {
    url: "http://127.0.0.1:7702",
    setChanges: () => Promise.resolve({ items: [] }),
    proof: (key) => {
      const value = entries.find((it) => equalBytes(it.key, key))?.value;
      return Promise.resolve({
        height,
        stateRoot: head.root,
        key,
        value,
        proof: commitment.prove(key, value),
        finality,
      });
    },
  };
}

async function fileOf({ node = source(), unit = UNIT, signer = "", holder = "Cy", challenge = "4f9a" } = {}) {
  const answer =
    signer === "" ? undefined : { challenge, holder: ledger.id(holder), signer: signerOf(signer) };
  return JSON.parse(JSON.stringify(await fetchRightOfUse(node, CHAIN.chainId, unit, answer)));
}

function verify(file: unknown, check: Partial<RightOfUseCheck> = {}) {
  return () => verifyRightOfUse(TRUSTED, file, { unit: UNIT, now: RIGHT.until, ...check }, CRYPTO);
}

test("N-330 a file is valid up to its expiry and from the minimum height", async () => {
  const file = await fileOf();
  expect(verify(file, { minHeight: 120 })()).toEqual({ ...RIGHT, height: 120 });
  expect(verify(file, { now: Nanos.of(RIGHT.until + 1n) })).toThrow("expired");
  expect(verify(file, { minHeight: 121 })).toThrow("before 121");
});

test("N-330 a file for another unit, a proof of absence, an altered right and other signers are rejected", async () => {
  const file = await fileOf();
  expect(verify(file, { unit: OTHER_UNIT })).toThrow(/the file is for unit1\w+, not for unit1/);
  expect(verify(await fileOf({ unit: OTHER_UNIT }), { unit: OTHER_UNIT })).toThrow("nobody has a right");
  file.right.entry.value = Buffer.from(
    encode(rightsOfUse.value, { ...RIGHT, until: Nanos.of(9_000n) }),
  ).toString("hex");
  for (const forged of [file, await fileOf({ node: source(120, validatorsOf(5, 6, 7, 8)) }), null, {}])
    expect(verify(forged)).toThrow("verification failed");
});

test("N-331 only the holder's signature of the lock's own challenge passes", async () => {
  const check = { challenge: "4f9a" };
  expect(verify(await fileOf({ signer: "Cy" }), check)().holder).toEqual(RIGHT.holder);
  expect(verify(await fileOf(), check)).toThrow("answers no challenge");
  expect(verify(await fileOf({ signer: "Cy", challenge: "old" }), check)).toThrow("has not signed");
  expect(verify(await fileOf({ signer: "Max" }), check)).toThrow("has not signed");
  expect(verify(await fileOf({ signer: "Max", holder: "Max" }), check)).toThrow("proves another record");
});

test("N-331 a proof of the holder's key from before the proof of the right is rejected", async () => {
  const [old, current] = [await fileOf({ signer: "Cy", node: source(119) }), await fileOf()];
  expect(verify({ ...old, right: current.right }, { challenge: "4f9a" })).toThrow("out of date");
});
