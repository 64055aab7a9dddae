import { bytesToKey, encode, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { acceptsSender, admissionChanges } from "../../../src/engine/admission.ts";
import { parameterOf, parameters } from "../../../src/engine/parameters.ts";
import { keys, participants } from "../../../src/modules/identity/records.ts";
import { type StateView, storeKey } from "../../../src/store/keyspace.ts";
import { MemoryStore, readAll, viewOf } from "../../../src/store/reader.ts";
import { keyOf } from "../../support/parties.ts";
import { Walk } from "./walk.ts";

const STEPS = 400;
const STRANGER = keyOf("a key that nobody knows");

interface Verdict {
  readonly accepts: boolean;
  readonly leaves: ReadonlySet<string>;
}

function verdictOf(view: StateView, sender: Uint8Array): Verdict {
  const leaves = new Set<string>();
  const noting: StateView = {
    get: (space, key) => {
      leaves.add(bytesToKey(storeKey(space, key)));
      return view.get(space, key);
    },
  };
  return { accepts: acceptsSender(noting, sender), leaves };
}

test.each([1, 2, 3])(
  "S-2 a verdict over a sender changes only with leaves that are named (seed %i)",
  (seed) => {
    const walk = new Walk(seed);
    const { ledger } = walk;
    const kept = new Map<string, Verdict>();
    let turns = 0;
    let quietWrites = 0;
    for (let step = 0; step < STEPS; step++) {
      const before = ledger.store.fix();
      walk.step();
      const { writes } = must(ledger.blocks.at(-1), "a block");
      const changed = new Set(admissionChanges(before, writes).map(bytesToKey));
      const people = bytesToKey(storeKey(participants, ledger.id("Reg"))).slice(0, 2);
      quietWrites += writes.filter(({ key }) => {
        const text = bytesToKey(key);
        return text.startsWith(people) && !changed.has(text);
      }).length;
      const senders = [STRANGER, ...[...readAll(ledger.store, keys)].map(([key]) => key)];
      for (const sender of senders.filter((it) => it.length === 32)) {
        const now = verdictOf(ledger.view, sender);
        const known = kept.get(bytesToKey(sender));
        const isForgotten = known !== undefined && [...known.leaves].some((leaf) => changed.has(leaf));
        if (known !== undefined && !isForgotten) expect(now.accepts).toBe(known.accepts);
        if (known !== undefined && known.accepts !== now.accepts) turns++;
        kept.set(bytesToKey(sender), known === undefined || isForgotten ? now : known);
      }
    }
    expect(turns).toBeGreaterThan(10);
    // Most writes of a participant are of things that no verdict follows from.
    expect(quietWrites).toBeGreaterThan(10);
  },
);

test("S-2 (b) whether strangers may register is the state's to say", () => {
  const { number } = parameterOf("selfRegistration");
  const store = new MemoryStore();
  const key = storeKey(parameters, number);
  expect(acceptsSender(viewOf(store), STRANGER)).toBe(false);
  const write = { key, value: encode(parameters.value, { kind: "number", value: 1 } as const) };
  expect(admissionChanges(store, [write])).toEqual([key]);
  store.write([write]);
  expect(acceptsSender(viewOf(store), STRANGER)).toBe(true);
  expect(admissionChanges(store, [write])).toEqual([]);
  expect(admissionChanges(store, [{ key, value: undefined }])).toEqual([key]);
});
