import type { SetChange } from "@touchmark/consensus";
import { Epoch, Height, must, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { currencies, MemoryStore, StateStore, storeKey } from "@touchmark/state";
import { expect, test } from "vitest";
import { LightClient, type LightSource, newLedgerSecret } from "../../src/index.ts";
import { CHAIN, certify, changeOf, keysOf, validatorsOf } from "./signed-chain.ts";

const CRYPTO = { hasher: nativeHasher, verifier: nativeVerifier };
const FIRST = validatorsOf(1, 2, 3, 4);
const SECOND = validatorsOf(3, 4, 5, 6);
const CHANGES: readonly SetChange[] = [changeOf({ epoch: 1, height: 9, by: FIRST, next: SECOND })];

/** A node whose state has one entry, signed by the second validator set. */
function sourceOf(value: Uint8Array, changes = CHANGES): LightSource {
  const { commitment, head } = StateStore.create(
    { ...CRYPTO, secret: newLedgerSecret() },
    new MemoryStore(),
    [{ key: storeKey(currencies, "EUR"), value }],
  );
  const height = Height.of(12);
  const finality = certify({ epoch: 2, height, by: SECOND, stateRoot: head.root });
  return {
    url: "http://127.0.0.1:7702",
    setChanges: (from) => Promise.resolve({ items: changes.filter((it) => it.finality.epoch >= from) }),
    proof: (key) => {
      const proof = commitment.prove(key, value);
      const exists = Buffer.compare(key, storeKey(currencies, "EUR")) === 0;
      return Promise.resolve({
        ...{ height, stateRoot: head.root, key, proof, finality },
        value: exists ? value : undefined,
      });
    },
  };
}

const POINT = { chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(FIRST) };

test("N-87 the light client follows set changes, proves absence and rejects an undecodable value", async () => {
  const light = new LightClient(sourceOf(utf8ToBytes("no currency")), POINT, CRYPTO);
  expect(await light.read(currencies, "USD")).toEqual({ value: undefined, height: 12 });
  expect(light.trusted.validators).toEqual(keysOf(SECOND));
  await expect(light.read(currencies, "EUR")).rejects.toMatchObject({ code: "UNPROVEN" });
});

test("N-87 a node that hides or forges a set change fails with UNPROVEN", async () => {
  const hiding = new LightClient(sourceOf(utf8ToBytes("x"), []), POINT, CRYPTO);
  await expect(hiding.read(currencies, "USD")).rejects.toMatchObject({ code: "UNPROVEN" });
  const change = must(CHANGES[0], "a change");
  const forged = [{ ...change, validators: keysOf(FIRST) }];
  const lying = new LightClient(sourceOf(utf8ToBytes("x"), forged), POINT, CRYPTO);
  await expect(lying.read(currencies, "USD")).rejects.toMatchObject({ code: "UNPROVEN" });
  expect(lying.trusted).toEqual(POINT);
});
