import { bytesToKey } from "@touchmark/core";
import {
  type Allowance,
  admissionChanges,
  allowanceOfSender,
  keys,
  numberOfKey,
  participants,
  type StateView,
  storeKey,
} from "@touchmark/engine";
import { DecodedStore } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { cachedInitialState } from "../../support/ledger.ts";
import { keyOf } from "../../support/parties.ts";
import { type Recorder, record, SELF_REGISTRATION } from "../../walk/walk.ts";

const BLOCKS = 200;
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

test.each(sampleSize({ quick: [1], full: [1, 2, 3] }))(
  "S-2 a cached sender admission result changes only when admissionChanges lists an entry it read (seed %i)",
  (seed) => {
    const genesis = { parameters: [SELF_REGISTRATION] };
    const store = new DecodedStore();
    store.write(cachedInitialState(genesis).writes);
    const cache = new Map<string, Admission>();
    let flips = 0;
    let irrelevantWrites = 0;
    const onBlock: Recorder["onBlock"] = (_, { writes }) => {
      const changed = new Set(admissionChanges(store, writes).map(bytesToKey));
      store.write(writes);
      irrelevantWrites += writes.filter(
        ({ key }) => numberOfKey(key) === participants.number && !changed.has(bytesToKey(key)),
      ).length;
      const senders = [UNKNOWN_KEY, ...store.all(keys).map(([key]) => key)];
      for (const sender of senders.filter((it) => it.length === 32)) {
        const fresh = admissionOf(store.view, sender);
        const cached = cache.get(bytesToKey(sender));
        const isInvalidated =
          cached !== undefined && [...cached.entriesRead].some((entry) => changed.has(entry));
        if (cached !== undefined && !isInvalidated)
          expect(JSON.stringify(fresh.allowance)).toBe(JSON.stringify(cached.allowance));
        if (cached !== undefined && (cached.allowance === undefined) !== (fresh.allowance === undefined))
          flips++;
        cache.set(bytesToKey(sender), cached === undefined || isInvalidated ? fresh : cached);
      }
    };
    record(seed, { genesis, blocks: BLOCKS, focus: "identity", maxStep: undefined, onBlock });
    expect(flips).toBeGreaterThan(10);
    // Most writes to a participant do not affect admission and must not invalidate the cache.
    expect(irrelevantWrites).toBeGreaterThan(10);
  },
);
