import type { Json } from "@touchmark/core";
import { Epoch, encode, Height, toId, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import type { LightSource } from "@touchmark/light";
import { newLedgerSecret } from "@touchmark/light";
import { catalog, currencies, MemoryStore, newCurrency, StateStore, storeKey } from "@touchmark/state";
import { expect, test } from "vitest";
import {
  CHAIN,
  certify,
  changeOf,
  headEntry,
  keysOf,
  validatorsOf,
} from "../../../light/test/signed-chain.ts";
import { fetchProof, verifyProofFile } from "../../src/light/proof-file.ts";
import { describeEntry, parseEntryKey } from "../../src/text/state-entries.ts";

const CRYPTO = { hasher: nativeHasher, verifier: nativeVerifier };
const SETS = [
  validatorsOf(1, 2, 3, 4),
  validatorsOf(2, 3, 4, 5),
  validatorsOf(2, 3, 4, 5, 6, 7, 8),
  validatorsOf(9),
] as const;
const [FIRST, SECOND, THIRD, FOURTH] = SETS;
const KEY = storeKey(currencies, "EUR");
const POINT = { chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(FIRST) };

/** Three set changes before the proven entry, and one after it. */
const CHANGES = [
  changeOf({ epoch: 2, height: 30, by: FIRST, next: SECOND }),
  changeOf({ epoch: 3, height: 40, by: SECOND, next: THIRD }),
  changeOf({ epoch: 9, height: 90, by: THIRD, next: FOURTH }),
  changeOf({ epoch: 12, height: 130, by: FOURTH, next: FIRST }),
];

function source(by = FOURTH, signerIndexes?: readonly number[]): LightSource {
  const issuer = toId("acct", new Uint8Array(20));
  const euro = encode(currencies.value, newCurrency(issuer, issuer, 2));
  const entries = [{ key: KEY, value: euro }, headEntry(120, Date.UTC(2027, 0, 31))];
  const { commitment, head, store } = StateStore.create(
    catalog,
    { ...CRYPTO, secret: newLedgerSecret() },
    new MemoryStore(),
    entries,
  );
  const height = Height.of(120);
  const finality = certify({
    epoch: 11,
    height,
    by,
    stateRoot: head.root,
    ...(signerIndexes && { signerIndexes }),
  });
  return {
    url: "http://127.0.0.1:7702",
    // Pages of two, to exercise pagination.
    setChanges: (from) =>
      Promise.resolve({ items: CHANGES.filter((it) => it.finality.epoch >= from).slice(0, 2) }),
    proof: (key) => {
      const value = store.get(key);
      const proof = commitment.prove(key, value);
      return Promise.resolve({ height, stateRoot: head.root, key, value, proof, finality });
    },
  };
}

async function fileOf(node: LightSource = source()): Promise<Readonly<Record<string, Json>>> {
  const json = await fetchProof(node, CHAIN.chainId, KEY);
  return JSON.parse(JSON.stringify(json));
}

test("N-122 a proof file with three set changes verifies against the genesis", async () => {
  const proven = verifyProofFile(POINT, await fileOf(), CRYPTO);
  expect(proven).toMatchObject({ chainId: CHAIN.chainId, height: 120, asOf: "2027-01-31T00:00:00Z" });
  // The same file verifies against a later trust point.
  const later = { ...POINT, epoch: Epoch.of(4), validators: keysOf(THIRD) };
  expect(verifyProofFile(later, await fileOf(), CRYPTO).height).toBe(120);
});

test("N-122 a malformed file, a missing or reordered set change, or another chain fails verification", async () => {
  const file = await fileOf();
  const changes = file["changes"];
  if (!Array.isArray(changes)) throw new Error("expected an array");
  expect(changes).toHaveLength(3);
  const expectUnproven = (json: unknown, point = POINT) =>
    expect(() => verifyProofFile(point, json, CRYPTO)).toThrow(expect.objectContaining({ code: "UNPROVEN" }));
  expectUnproven({ ...file, changes: changes.slice(1) });
  expectUnproven({ ...file, changes: changes.slice(0, 2) });
  expectUnproven({ ...file, changes: [changes[1], changes[0], changes[2]] });
  expectUnproven(file, { ...POINT, chainId: "mint-another" });
  expectUnproven({ ...file, chainId: "mint-another" }, { ...POINT, chainId: "mint-another" });
  expectUnproven({ ...file, surprise: 1 });
  expectUnproven([]);
});

test("N-122 a forged certificate, a missing signature or a duplicate signer fails verification", async () => {
  const bad = [source(validatorsOf(10)), source(validatorsOf(1, 2, 3, 4))];
  for (const node of bad) {
    const file = await fileOf(node);
    expect(() => verifyProofFile(POINT, file, CRYPTO)).toThrow(expect.objectContaining({ code: "UNPROVEN" }));
  }
  const four = { ...POINT, epoch: Epoch.of(10) };
  const verifierFor = async (signerIndexes: readonly number[]) => {
    const file = { ...(await fileOf(source(FIRST, signerIndexes))), changes: [] };
    return () => verifyProofFile(four, file, CRYPTO);
  };
  expect((await verifierFor([0, 1, 2]))().height).toBe(120);
  expect(await verifierFor([0, 1])).toThrow("SHORT_QUORUM");
  expect(await verifierFor([0, 1, 1])).toThrow("SIGNERS_NOT_ASCENDING");
});

test("N-121 readable names map to store keys, and entries decode for display", () => {
  const account = "acct1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqmy2f2x";
  expect(parseEntryKey("EUR")).toEqual(KEY);
  expect(describeEntry(KEY, undefined)).toEqual({ space: "currencies", key: "EUR", record: undefined });
  for (const [name, space] of [
    [account, "participants"],
    [`${account}/EUR`, "balances"],
  ] as const) {
    const key = parseEntryKey(name);
    expect(key && describeEntry(key, undefined).space).toBe(space);
  }
  const raw = Buffer.from(KEY).toString("hex");
  expect(parseEntryKey(raw)).toEqual(KEY);
  // An unknown keyspace is shown as hex.
  expect(describeEntry(Uint8Array.of(250, 1, 7), utf8ToBytes("a"))).toEqual({
    space: "64001",
    key: "07",
    record: "61",
  });
  for (const name of ["", "bob", "acct1x", `${account}/eur`, "eur"])
    expect(parseEntryKey(name), name).toBeUndefined();
});
