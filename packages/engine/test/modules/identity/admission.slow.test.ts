import { bytesToKey, encode } from "@touchmark/core";
import {
  type Allowance,
  acceptsSender,
  admissionChanges,
  allowanceOfSender,
  MemoryStore,
  parameters,
  raisedLimits,
  type StateView,
  storeKey,
  viewOf,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { TestChain } from "../../support/chain.ts";
import { keyOf } from "../../support/parties.ts";
import { testLedger } from "../../support/test-domain.ts";
import { enact } from "../governance/support.ts";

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

test("S-2, L-9 raised limits are read only while they exist, and each change invalidates a cached result", () => {
  const ledger = new TestChain();
  const participant = ledger.id("Cy");
  const others = { stateQuotaMiB: 0, quotaOps: 0, openObjectsMax: 0 };
  const entriesRead = () => admissionOf(ledger.view, keyOf("Cy")).entriesRead;
  for (const dailyBudgetMiB of [1_000, 2_000, 0]) {
    const [cached, before, start] = [entriesRead(), new MemoryStore(), ledger.blocks.length];
    before.write([...ledger.genesisWrites, ...ledger.blocks.flatMap((it) => it.writes)]);
    enact(ledger, { kind: "limits.set", participant, dailyBudgetMiB, ...others });
    const writes = ledger.blocks.slice(start).flatMap((it) => it.writes);
    expect(admissionChanges(before, writes).some((it) => cached.has(bytesToKey(it)))).toBe(true);
    expect(entriesRead().has(bytesToKey(storeKey(raisedLimits, participant)))).toBe(dailyBudgetMiB > 0);
  }
});

test("S-2 (b) the selfRegistration parameter decides whether unknown senders are admitted", () => {
  const { number } = testLedger.catalog.parameter("selfRegistration");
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
