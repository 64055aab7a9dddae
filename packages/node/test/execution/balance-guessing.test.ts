import { join } from "node:path";
import { Amount, type Digest, encode, equalBytes, must, Prng } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import {
  balances,
  entrySalt,
  type LedgerSecret,
  ledgerSecretDigest,
  storeKey,
  toLedgerSecret,
  valueHashOf,
  ZERO_SECRET,
} from "@touchmark/engine";
import { expect, onTestFinished, test } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { ledger } from "../test-ledger.ts";
import { ChainBuilder, genesisOf } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const SECRET = toLedgerSecret(new Prng(1).bytes(32));
const RIVAL_BALANCE = 731;
const AMOUNTS = Array.from({ length: 1_000 }, (_, amount) => amount);

/** Runs a chain on which the attacker Ada has paid her rival Reg. Returns what Ada sees if their leaves are neighbours. */
async function observe(secret: LedgerSecret) {
  const secretDigest = secret === ZERO_SECRET ? undefined : ledgerSecretDigest(hasher, "payments", secret);
  const genesis = genesisOf({ secretDigest });
  const path = join(temporaryDirectory(), "chain");
  const executor = await BlockExecutor.open(ledger, { path, genesis, secret, sync: false });
  onTestFinished(() => executor.store.close());
  const builder = new ChainBuilder(genesis, secret);
  const now = builder.nextTime;
  const { block, bodies } = builder.block([
    ...builder.funding(now),
    builder.transfer("Ada", "Reg", RIVAL_BALANCE, now),
  ]);
  executor.execute(block, bodies);
  const balanceKey = (name: string) => storeKey(balances, { account: builder.idOf(name), currency: "EUR" });
  const [rivalKey, own] = [balanceKey("Reg"), executor.prove(balanceKey("Ada")).proof];
  const ownSalt = must(own.kind === "blinded" ? own.salt : undefined, "the salt of Ada's balance");
  const { value, proof } = executor.prove(rivalKey);
  if (proof.kind !== "blinded") throw new Error("expected the proof of a blinded entry");
  // A real path shows less: only a digest of this hash and the blinded position.
  return { rivalKey, ownSalt, valueHash: valueHashOf(hasher, proof.salt, must(value, "Reg's balance")) };
}

/** The amounts that give the observed value hash under any of the salts. */
function guess(valueHash: Digest, saltsOf: (value: Uint8Array) => readonly Digest[]): readonly number[] {
  return AMOUNTS.filter((amount) => {
    const value = encode(balances.value, {
      free: Amount.of(amount),
      held: Amount.of(0),
      frozen: undefined,
      revision: 1,
    });
    return saltsOf(value).some((salt) => equalBytes(valueHashOf(hasher, salt, value), valueHash));
  });
}

test("T-14 on a chain without a secret, trying all amounts against a leaf finds a rival's balance", async () => {
  const { rivalKey, valueHash } = await observe(ZERO_SECRET);
  const found = guess(valueHash, (value) => [entrySalt({ hasher, secret: ZERO_SECRET }, rivalKey, value)]);
  expect(found).toEqual([RIVAL_BALANCE]);
});

test("L-30 T-14 on a chain with a secret, trying all amounts against a leaf finds nothing", async () => {
  const { rivalKey, valueHash, ownSalt } = await observe(SECRET);
  const saltWith = (secret: LedgerSecret, value: Uint8Array) =>
    entrySalt({ hasher, secret }, rivalKey, value);
  expect(guess(valueHash, (value) => [saltWith(ZERO_SECRET, value), ownSalt])).toEqual([]);
  // The same search succeeds with the secret, so only the secret stops it.
  expect(guess(valueHash, (value) => [saltWith(SECRET, value)])).toEqual([RIVAL_BALANCE]);
});
