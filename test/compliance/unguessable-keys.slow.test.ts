/** What an outsider can learn from keys that it guesses. */

import { describeEntry } from "@touchmark/client/text";
import {
  concatBytes,
  type Digest,
  deriveId,
  encode,
  ID_BYTES,
  idSeed,
  isRejection,
  must,
  Prng,
  type Shape,
  SIGNATURE_BYTES,
  toDigest,
  toId,
  validate,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import {
  accountCurrencies,
  allows,
  balances,
  blindedKeyHashOf,
  gtinLots,
  gtinUnits,
  type Keyspace,
  keyHashOf,
  manufacturingLedger,
  orders,
  participants,
  proveEntry,
  reputationPairs,
  type StateProof,
  seals,
  sealUids,
  stateProof,
  storeKey,
  storeKeyPrefix,
  TreeCommitment,
  toStateRoot,
  unitSerials,
  units,
  verifyEntryProof,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { GTIN, GtinFixture } from "../../packages/state/test/modules/gtins/gtin-fixture.ts";
import { OrderFixture } from "../../packages/state/test/modules/orders/order-fixture.ts";
import { REVIEWED_DOMAINS } from "../../packages/state/test/reviewed/domains.ts";
import { load } from "../../packages/state/test/stories/files.ts";
import { playStory } from "../../packages/state/test/stories/run.ts";
import { LATER_SECRETS, SECRET } from "../../packages/state/test/support/genesis.ts";
import type { Ledger } from "../../packages/state/test/support/ledger.ts";
import { leafOf } from "../support/mined-neighbour.ts";

/** Only the parties to a record know its id. */
const PRIVATE_IDS = [
  ...["ordr", "bid", "hold", "licn", "inv", "rcv", "advn", "core", "wclm"],
  ...REVIEWED_DOMAINS.flatMap((it) => it.privateIds),
  ...["sess", "cred", "aprq", "freq", "audt", "rfq", "ship", "crdn"],
];
/** A label leads to these ids. Paired with an account or a number, they would show its holder a party or a count. */
const LABEL_IDS = ["unit", "seal", "job", "srvc"];

/** The plain keyspaces whose class does not follow from their declaration, by the reason. */
const REVIEWED: Readonly<Record<string, readonly string[]>> = {
  "money depends on proven absence": [
    ...["freezes", "bankCredits", "creditRecords", "reputation"],
    ...REVIEWED_DOMAINS.flatMap((it) => it.provenAbsences ?? []),
  ],
  "it concerns the whole chain or its governance": [
    ...["recent", "timerQueues", "timerPages", "parkedTimers", "spreadTurns"],
    ...["openProposals", "memberVotes", "evidence", "raisedLimits"],
  ],
  "prices depend on proven absence, and the key is the id of a version or kit": ["bills", "accessTerms"],
  "the key has a digest of a secret": ["timers", "assemblyFlags", "assemblyCounters", "piecePages"],
  "the key is a secret token": ["deliveryLinks"],
  "its existence and its changes follow from a shared record": ["fileCustody", "firstKits", "recallSources"],
};

/** Whether every key of this shape has such an id. */
function hasId(shape: Shape, accepts: (kind: string) => boolean): boolean {
  const inFields = (fields: Readonly<Record<string, Shape>>) =>
    Object.values(fields).some((it) => hasId(it, accepts));
  if (shape.kind === "variant") return Object.values(shape.kinds).every(inFields);
  return shape.kind === "tuple" ? inFields(shape.fields) : shape.kind === "id" && accepts(shape.of);
}

function isClassified({ key: { shape }, visibility, position }: Keyspace<unknown, unknown>): boolean {
  // Passports prove the absence of these entries.
  if (visibility === "public") return position === "plain";
  if (visibility === "label") return position === "plain" && hasId(shape, (it) => it !== "acct");
  if (position === "blinded" || hasId(shape, (it) => PRIVATE_IDS.includes(it))) return true;
  if (shape.kind !== "id" || shape.of === "acct") return false;
  const isShared =
    typeof visibility === "string" ? visibility === "members" : visibility.shared !== undefined;
  return isShared || LABEL_IDS.includes(shape.of);
}

test("T-14 every keyspace is public, blinded, keyed by an unguessable id, or a reviewed exception", () => {
  const others = manufacturingLedger.keyspaces.filter((it) => !isClassified(it)).map((it) => it.name);
  expect(others.sort()).toEqual(Object.values(REVIEWED).flat().sort());
});

/** The state after Cy has bought from Mia. */
function afterPurchase() {
  const fixture = new OrderFixture();
  const { ledger } = fixture;
  fixture.mustSend("Cy", { kind: "order.confirm", order: fixture.delivered() });
  const tree = new TreeCommitment({ hasher, secret: SECRET });
  tree.update(manufacturingLedger.keyspaces.flatMap((it) => [...ledger.store.entries(it.number)]));
  const pairKey = (buyer: string, space = reputationPairs) => {
    const other = must(ledger.view.get(participants, ledger.id(buyer)), buyer).legalDigest;
    return storeKey(space, { who: ledger.id("Mia"), side: "maker", other });
  };
  const prove = (key: Uint8Array) => tree.prove(key, ledger.store.get(key));
  const verify = (key: Uint8Array, claimed: Uint8Array | undefined, proof: StateProof) => {
    const result = verifyEntryProof(hasher, toStateRoot(tree.root), { key, value: claimed }, proof);
    return isRejection(result) ? result.code : "ok";
  };
  const value = must(ledger.store.get(pairKey("Cy")), "the pair of Mia and Cy");
  return { ledger, tree, pairKey, prove, verify, value };
}

const PLAIN_PAIRS = { ...reputationPairs, position: "plain" } as const;

test("T-14 T-19 mined neighbours reveal a maker's customers under plain keys, but not under blinded keys", async () => {
  const { tree, pairKey, prove, value } = afterPurchase();
  const found = (space = reputationPairs) =>
    Promise.all(["Cy", "Ada"].map(async (it) => (await leafOf(prove, pairKey(it, space))) !== undefined));
  expect(await found()).toEqual([false, false]);
  expect(await found(PLAIN_PAIRS)).toEqual([false, false]);
  tree.update([{ key: pairKey("Cy", PLAIN_PAIRS), value }]);
  expect(await found(PLAIN_PAIRS)).toEqual([true, false]);
});

test("T-19 a blinded entry is proven for its own key and value only, and moves when the secret changes", () => {
  const { ledger, tree, pairKey, prove, verify, value } = afterPurchase();
  const [key, before] = [pairKey("Cy"), prove(pairKey("Cy"))];
  expect(verify(key, value, before)).toBe("ok");
  expect(verify(key, value.subarray(1), before)).toBe("PROOF_ROOT");
  expect(verify(pairKey("Ada"), value, before)).toBe("PROOF_ROOT");
  tree.resalt({ hasher, secret: must(LATER_SECRETS[0], "a secret") }, ledger.store);
  expect(verify(key, value, prove(key))).toBe("ok");
  const blindings = [before, prove(key)].map((it) => it.kind === "blinded" && it.blinding);
  expect(blindings[0]).not.toEqual(blindings[1]);
});

test("T-19 a node cannot prove that a blinded entry is absent, nor leave a plain one unproven", () => {
  const { ledger, tree, pairKey, prove, verify } = afterPurchase();
  const key = pairKey("Cy");
  expect(prove(pairKey("Ada"))).toEqual({ kind: "unproven" });
  expect(verify(key, undefined, tree.tree.prove(keyHashOf(hasher, key), ZERO_DIGEST))).toBe("PROOF_BLINDED");
  // A proof file for the key without its marker verifies, so it must not be described as this entry.
  expect(describeEntry(pairKey("Cy", PLAIN_PAIRS), undefined).space).toBe(`${reputationPairs.number}`);
  const account = storeKey(participants, ledger.id("Cy"));
  expect(verify(account, undefined, { kind: "unproven" })).toBe("PROOF_OTHER_KIND");
});

test("T-21 a node can prove that a balance is absent, but cannot deny one that exists", () => {
  const { ledger, tree, prove, verify } = afterPurchase();
  const [cy, unknown] = [ledger.id("Cy"), toId("acct", new Uint8Array(ID_BYTES))];
  const owned = storeKey(balances, { account: cy, currency: "EUR" });
  for (const [account, currency, code] of [
    [cy, "USD", "PROOF_OTHER_KIND"],
    [ledger.id("Reg"), "EUR", "PROOF_ROOT"],
    [unknown, "EUR", expect.stringMatching(/ROOT|OTHER_LEAF/)],
  ] as const) {
    const key = storeKey(balances, { account, currency });
    const { proof } = proveEntry(tree, ledger.store, key);
    expect([verify(key, undefined, proof), verify(owned, undefined, proof)]).toEqual(["ok", code]);
  }
  expect(verify(owned, undefined, { kind: "unproven" })).toBe("PROOF_OTHER_KIND");
  const path = prove(storeKey(accountCurrencies, cy));
  if (path.kind !== "blinded") throw new Error("expected the proof of a blinded entry");
  const longest = new Uint8Array(accountCurrencies.value.maxBytes);
  expect(isRejection(validate(stateProof, { ...path, kind: "unlisted", list: longest }))).toBe(false);
  const list = encode(accountCurrencies.value, []);
  expect(verify(owned, undefined, { ...path, kind: "unlisted", list })).toBe("PROOF_ROOT");
});

test("T-20 only balances are in their region, and no entry with a wider audience is in the private region", () => {
  for (const space of manufacturingLedger.keyspaces.filter((it) => it.position === "blinded")) {
    const { name, visibility } = space;
    const isShared =
      typeof visibility === "string" ? visibility !== "operator" : visibility.shared !== undefined;
    const [first = 0] = blindedKeyHashOf(hasher, ZERO_DIGEST, storeKeyPrefix(space));
    const region = ["shared", "shared", "private", "balances"][first >> 6];
    expect(region, name).toBe(name === balances.name ? name : isShared ? "shared" : "private");
  }
});

test("T-19 no blinding leads to the leaf of a plain key that ends with the blinded key", () => {
  const { tree, pairKey, verify, value } = afterPurchase();
  const [key, blinding] = [pairKey("Ada"), toDigest(new Uint8Array(32).fill(1))];
  const decoy = concatBytes(blinding, key);
  tree.update([{ key: decoy, value }]);
  const proof = tree.prove(decoy, value);
  if (proof.kind !== "present") throw new Error("expected a presence proof");
  expect(verify(key, value, { ...proof, kind: "blinded", blinding })).toBe("PROOF_ROOT");
});

test("W-10 an id follows from the signed transaction, and not from its txid", () => {
  const fixture = new OrderFixture();
  const { ledger } = fixture;
  const signature = new Prng(1).bytes(SIGNATURE_BYTES);
  const unsigned = ledger.transaction.bind(ledger);
  ledger.transaction = (sent) => ({ ...unsigned(sent), signature });
  const receipt = fixture.mustSend("Cy", fixture.placeOp());
  if (receipt.kind !== "transaction") throw new Error("expected the receipt of a transaction");
  const exists = (seed: Digest) =>
    ledger.view.get(orders, deriveId(hasher, "ordr", seed, 0, 0)) !== undefined;
  expect([receipt.txid, idSeed(receipt.txid, signature)].filter(exists)).toEqual([
    idSeed(receipt.txid, signature),
  ]);
});

function readersOf<K, V>(ledger: Ledger, space: Keyspace<K, V>, key: K): readonly string[] {
  const { view: state, now } = ledger;
  const entry = { key, value: state.get(space, key) };
  return ["Cy", "Mia", "Max", "Sue"].filter((it) =>
    allows(space.visibility, { id: ledger.id(it), isBusiness: true, state, now }, entry),
  );
}

test("N-830 only an item's parties and its brand find it by a serial number or a GTIN", () => {
  const fixture = new GtinFixture();
  const { ledger } = fixture;
  const { maker, serial } = must(ledger.view.get(units, fixture.labelledUnit()), "the unit");
  fixture.labelledLot();
  expect(readersOf(ledger, unitSerials, { maker, serial })).toEqual(["Mia"]);
  expect(readersOf(ledger, unitSerials, { maker, serial: "unused" })).toEqual(["Mia"]);
  expect(readersOf(ledger, gtinUnits, { gtin: GTIN, serial: "1" })).toEqual(["Cy", "Mia"]);
  expect(readersOf(ledger, gtinUnits, { gtin: GTIN, serial: "2" })).toEqual([]);
  expect(readersOf(ledger, gtinLots, { gtin: GTIN, batch: "1" })).toEqual(["Cy", "Sue"]);
});

test("N-830 a chip's UID leads only the owner and the maker of its unit to the seal", () => {
  const { ledger } = playStory(load("bracket-tendered.story"), load);
  const [, { uid }] = must(
    ledger.store.all(seals).find(([, it]) => it.status === "ACTIVE"),
    "a seal",
  );
  expect(readersOf(ledger, sealUids, uid)).toEqual(["Cy", "Mia"]);
});
