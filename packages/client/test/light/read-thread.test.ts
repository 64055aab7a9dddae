import type { ThreadEntry as Item } from "@touchmark/api";
import { Epoch, encode, Height, Nanos, toId, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import type { LightSource } from "@touchmark/light";
import { newLedgerSecret } from "@touchmark/light";
import { catalog, MemoryStore, StateStore, storeKey, type UnitDetails, unitDetails } from "@touchmark/state";
import { expect, test } from "vitest";
import { CHAIN, certify, headEntry, keysOf, validatorsOf } from "../../../light/test/signed-chain.ts";
import { readThread, type ThreadSource } from "../../src/light/digital-thread.ts";
import { LightClient } from "../../src/light/light-client.ts";
import { noted as notedAt, threadOf } from "./thread-items.ts";

const CRYPTO = { hasher: nativeHasher, verifier: nativeVerifier };
const VALIDATORS = validatorsOf(1, 2, 3, 4);
const NODE_URL = "http://127.0.0.1:7702";
const digestOf = (text: string) => nativeHasher.sha256(utf8ToBytes(text));
const unit = toId("unit", digestOf("unit").slice(0, 20));
const by = toId("acct", digestOf("by").slice(0, 20));

const noted = (at: number, text?: string) => notedAt(unit, at, text);

/** The public state entry of a unit with these events. */
function entryOf(items: readonly Item[]): UnitDetails {
  const id = <Kind extends "job" | "vers">(kind: Kind) => toId(kind, digestOf(kind).slice(0, 20));
  return {
    ...{ job: id("job"), version: id("vers"), kit: undefined, maker: by, serial: "1", fingerprints: [] },
    ...{ quality: "PASS", isVerdictStated: false, parts: [], bestBefore: undefined },
    ...{
      flag: "none",
      compromisedSeal: undefined,
      unsealedSlots: [],
      batch: undefined,
      ...{ passport: "open", madeOn: Nanos.of(0n), isTest: false, partProblems: [] },
      ...{
        flagHandle: undefined,
        counterHandle: undefined,
        lastChallenge: undefined,
        matchesBill: undefined,
      },
      ...threadOf(items),
      status: "LIVE",
    },
  };
}

/** A node that serves the events in `served` for a unit whose real events are `actual`. */
function nodeWith(
  served: readonly Item[],
  actual: readonly Item[],
  signers = VALIDATORS,
): LightSource & ThreadSource {
  const key = storeKey(unitDetails, unit);
  const value = encode(unitDetails.value, entryOf(actual));
  const store = new MemoryStore();
  const { commitment, head } = StateStore.create(catalog, { ...CRYPTO, secret: newLedgerSecret() }, store, [
    { key, value },
    headEntry(12),
  ]);
  const height = Height.of(12);
  const finality = certify({ epoch: 0, height, by: signers, stateRoot: head.root });
  return {
    url: NODE_URL,
    setChanges: () => Promise.resolve({ items: [] }),
    proof: (requestedKey) => {
      const proof = commitment.prove(requestedKey, store.get(requestedKey));
      const entry = { key: requestedKey, value: store.get(requestedKey) };
      return Promise.resolve({ height, stateRoot: head.root, ...entry, proof, finality });
    },
    thread: (_, { after, limit }) => {
      const from = Number(after);
      // Pages of two, to exercise pagination.
      const items = served.slice(from, from + Math.min(2, limit));
      const next = from + 2 < served.length ? `${from + 2}` : undefined;
      return Promise.resolve({ unit, items, next });
    },
  };
}

function read(node: LightSource & ThreadSource, chainId = CHAIN.chainId) {
  const point = { chainId, epoch: Epoch.of(0), validators: keysOf(VALIDATORS) };
  return readThread(node, new LightClient(node, point, CRYPTO), unit);
}

const EVENTS = [noted(1), noted(2), noted(3), noted(4), noted(5)];

test("N-123 a unit's digital thread is read page by page and verified", async () => {
  const { items, height, unit: entry } = await read(nodeWith(EVENTS, EVENTS));
  expect({ count: items.length, height, seq: entry.seq }).toEqual({ count: 5, height: 12, seq: 5 });
});

test.each<[string, readonly Item[]]>([
  ["is altered", EVENTS.with(1, noted(2, "another note"))],
  ["is appended", [...EVENTS, noted(6)]],
  ["is replaced", EVENTS.with(2, noted(9))],
  ["is duplicated", [noted(1), ...EVENTS]],
  ["is out of order", [noted(2), noted(1), ...EVENTS.slice(2)]],
])("N-123 a thread in which an event %s is rejected", async (_, served) => {
  await expect(read(nodeWith(served, EVENTS))).rejects.toMatchObject({ code: "UNPROVEN" });
});

test.each([0, 2, 4])("N-711 a digital thread that lacks event %i is unavailable", async (at) => {
  const node = nodeWith(EVENTS.toSpliced(at, 1), EVENTS);
  await expect(read(node)).rejects.toMatchObject({ code: "THREAD_UNAVAILABLE" });
});

test("N-123 a thread from another chain or signed by other validators is rejected", async () => {
  await expect(read(nodeWith(EVENTS, EVENTS), "mint-another")).rejects.toMatchObject({ code: "UNPROVEN" });
  const forged = nodeWith(EVENTS, EVENTS, validatorsOf(5, 6, 7, 8));
  await expect(read(forged)).rejects.toMatchObject({ code: "UNPROVEN" });
});

test("N-123 events that occur during reading are included", async () => {
  const [before, after] = [nodeWith(EVENTS.slice(0, 3), EVENTS), nodeWith(EVENTS, EVENTS)];
  let pages = 0;
  const growing = {
    ...after,
    thread: (...args: Parameters<ThreadSource["thread"]>) => (pages++ < 2 ? before : after).thread(...args),
  };
  expect((await read(growing)).items).toHaveLength(5);
});

test("N-87 a valid proof of a different entry is rejected", async () => {
  const node = nodeWith(EVENTS, EVENTS);
  const other = { ...node, proof: () => node.proof(storeKey(unitDetails, unit)) };
  const point = { chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(VALIDATORS) };
  const light = new LightClient(other, point, CRYPTO);
  const wanted = toId("unit", digestOf("another unit").slice(0, 20));
  await expect(light.read(unitDetails, wanted)).rejects.toMatchObject({ code: "UNPROVEN" });
});
