import type { SetChange } from "@touchmark/consensus";
import { Epoch, Height, must, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { currencies, MemoryStore, StateStore, storeKey } from "@touchmark/engine";
import { testLedger } from "@touchmark/engine/testing";
import type { LightSource } from "@touchmark/light";
import { ClientError, LightClient, newLedgerSecret } from "@touchmark/light";
import { expect, test, vi } from "vitest";
import { CHAIN, certify, changeOf, headEntry, keysOf, validatorsOf } from "./signed-chain.ts";
import { HONEST, User } from "./trusting-user.ts";

const CRYPTO = { hasher: nativeHasher, verifier: nativeVerifier };
const FIRST = validatorsOf(1, 2, 3, 4);
const SECOND = validatorsOf(3, 4, 5, 6);
const CHANGES: readonly SetChange[] = [changeOf({ epoch: 1, height: 9, by: FIRST, next: SECOND })];

const SECRET = newLedgerSecret();
const NOW_MS = Date.now();

/** A node whose state has one currency entry, signed by the second validator set. */
function sourceOf(value: Uint8Array, changes = CHANGES, { at = 12, ageMs = 0 } = {}): LightSource {
  const store = new MemoryStore();
  const entries = [{ key: storeKey(currencies, "EUR"), value }, headEntry(at, NOW_MS - ageMs)];
  const { commitment, head } = StateStore.create(
    testLedger.catalog,
    { ...CRYPTO, secret: SECRET },
    store,
    entries,
  );
  const height = Height.of(at);
  const finality = certify({ epoch: 2, height, by: SECOND, stateRoot: head.root });
  return {
    url: "http://127.0.0.1:7702",
    setChanges: (from) => Promise.resolve({ items: changes.filter((it) => it.finality.epoch >= from) }),
    proof: (key) => {
      const proof = commitment.prove(key, store.get(key));
      return Promise.resolve({ height, stateRoot: head.root, key, value: store.get(key), proof, finality });
    },
  };
}

const POINT = { chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(FIRST) };

test("N-87 the light client follows set changes, proves absence and is too old for an undecodable value", async () => {
  const light = new LightClient(sourceOf(utf8ToBytes("no currency")), POINT, CRYPTO);
  expect(await light.read(currencies, "USD")).toEqual({
    value: undefined,
    height: 12,
    time: BigInt(NOW_MS) * 1_000_000n,
  });
  expect(light.trusted.validators).toEqual(keysOf(SECOND));
  await expect(light.read(currencies, "EUR")).rejects.toMatchObject({ code: "CLIENT_OUTDATED" });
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

test("N-164 a checkpoint that fails verification does not count against the sender of a proof", async () => {
  const user = new User();
  user.day = 100;
  const source = { ...user.node(HONEST), onUnproven: vi.fn() };
  const readCheckpoint = () => Promise.reject(new ClientError("UNPROVEN", "another node"));
  const light = new LightClient(source, { ...user.trusted, readCheckpoint }, user.crypto);

  await expect(light.readHead()).rejects.toMatchObject({ code: "UNPROVEN" });
  expect(source.onUnproven).not.toHaveBeenCalled();
});

function stateAt(at: number, ageMs: number): LightSource {
  return sourceOf(utf8ToBytes("x"), CHANGES, { at, ageMs });
}

/** Serves each proof from the next of these states. */
function replaying(...states: LightSource[]): LightSource {
  return { ...stateAt(12, 0), proof: (key) => must(states.shift(), "a state").proof(key) };
}

test("N-150 state older than the maximum age is rejected", async () => {
  const read = (ageMs: number, maxAgeMs?: number) =>
    new LightClient(stateAt(12, ageMs), POINT, { ...CRYPTO, maxAgeMs, now: () => NOW_MS }).read(
      currencies,
      "USD",
    );
  await expect(read(180_000)).resolves.toMatchObject({ height: 12 });
  await expect(read(180_001)).rejects.toMatchObject({ code: "STALE" });
  await expect(read(2_000, 1_000)).rejects.toMatchObject({ code: "STALE" });
});

test("N-150 an old entry after a fresh ledger head is rejected, and the height never goes back", async () => {
  const [old, fresh, fresher] = [stateAt(11, 600_000), stateAt(12, 0), stateAt(13, 0)];
  const light = new LightClient(replaying(fresh, old, fresher, fresh), POINT, CRYPTO);
  await expect(light.read(currencies, "USD")).rejects.toMatchObject({ code: "STALE" });
  await expect(light.read(currencies, "USD")).resolves.toMatchObject({ height: 13 });
  await expect(light.read(currencies, "USD")).rejects.toMatchObject({ code: "STALE" });
});

test("N-150 state below minHeight is rejected, and a client proves the time again once it is too old", async () => {
  let now = NOW_MS;
  const light = new LightClient(stateAt(12, 0), POINT, { ...CRYPTO, now: () => now });
  await expect(light.read(currencies, "USD", { minHeight: 12 })).resolves.toMatchObject({ height: 12 });
  await expect(light.read(currencies, "USD", { minHeight: 13 })).rejects.toMatchObject({ code: "STALE" });
  now += 180_001;
  await expect(light.read(currencies, "USD")).rejects.toMatchObject({ code: "STALE" });
});
