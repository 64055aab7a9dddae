import { bytesToKey, encode, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { acceptsSender, admissionChanges, allowanceOfSender } from "../../../src/engine/admission.ts";
import type { Allowance } from "../../../src/engine/limits/budgets.ts";
import { keys, participants } from "../../../src/records/identity.ts";
import { parameterOf, parameters } from "../../../src/records/parameters.ts";
import { type StateView, storeKey } from "../../../src/store/keyspace.ts";
import { MemoryStore, readAll, viewOf } from "../../../src/store/store.ts";
import { keyOf } from "../../support/parties.ts";
import { Walk } from "./walk.ts";

const STEPS = 400;
const UNKNOWN_KEY = keyOf("unregistered key");

interface Admission {
  readonly allowance: Allowance | undefined;
  readonly entriesRead: ReadonlySet<string>;
}

function admissionOf(view: StateView, sender: Uint8Array): Admission {
  const entriesRead = new Set<string>();
  const recordingView: StateView = {
    get: (space, key) => {
      entriesRead.add(bytesToKey(storeKey(space, key)));
      return view.get(space, key);
    },
  };
  return { allowance: allowanceOfSender(recordingView, sender), entriesRead };
}

test.each([1, 2, 3])(
  "S-2 a cached sender admission result changes only when admissionChanges lists an entry it read (seed %i)",
  (seed) => {
    const walk = new Walk(seed);
    const { ledger } = walk;
    const cache = new Map<string, Admission>();
    let flips = 0;
    let irrelevantWrites = 0;
    for (let step = 0; step < STEPS; step++) {
      const before = ledger.store.pin();
      walk.step();
      const { writes } = must(ledger.blocks.at(-1), "a block");
      const changed = new Set(admissionChanges(before, writes).map(bytesToKey));
      const participantPrefix = bytesToKey(storeKey(participants, ledger.id("Reg"))).slice(0, 2);
      irrelevantWrites += writes.filter(({ key }) => {
        const text = bytesToKey(key);
        return text.startsWith(participantPrefix) && !changed.has(text);
      }).length;
      const senders = [UNKNOWN_KEY, ...[...readAll(ledger.store, keys)].map(([key]) => key)];
      for (const sender of senders.filter((it) => it.length === 32)) {
        const fresh = admissionOf(ledger.view, sender);
        const cached = cache.get(bytesToKey(sender));
        const isInvalidated =
          cached !== undefined && [...cached.entriesRead].some((entry) => changed.has(entry));
        if (cached !== undefined && !isInvalidated)
          expect(JSON.stringify(fresh.allowance)).toBe(JSON.stringify(cached.allowance));
        if (cached !== undefined && (cached.allowance === undefined) !== (fresh.allowance === undefined))
          flips++;
        cache.set(bytesToKey(sender), cached === undefined || isInvalidated ? fresh : cached);
      }
    }
    expect(flips).toBeGreaterThan(10);
    // Most writes to a participant do not affect admission and must not invalidate the cache.
    expect(irrelevantWrites).toBeGreaterThan(10);
  },
);

test("S-2 (b) the selfRegistration parameter decides whether unknown senders are admitted", () => {
  const { number } = parameterOf("selfRegistration");
  const store = new MemoryStore();
  const key = storeKey(parameters, number);
  expect(acceptsSender(viewOf(store), UNKNOWN_KEY)).toBe(false);
  const write = { key, value: encode(parameters.value, { kind: "number", value: 1 } as const) };
  expect(admissionChanges(store, [write])).toEqual([key]);
  store.write([write]);
  expect(acceptsSender(viewOf(store), UNKNOWN_KEY)).toBe(true);
  expect(admissionChanges(store, [write])).toEqual([]);
  expect(admissionChanges(store, [{ key, value: undefined }])).toEqual([key]);
});
