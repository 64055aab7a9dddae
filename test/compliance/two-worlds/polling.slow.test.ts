/** Two chains differ only in their payments. An observer requests proofs after every block. */

import { join } from "node:path";
import { Amount, bytesToHex, ID_BYTES, Prng, toId } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  balances,
  budgetUsage,
  ledgerSecretDigest,
  manufacturingLedger,
  participants,
  storeKey,
} from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import { ChainBuilder, genesisOf } from "../../../packages/services/test/test-chain.ts";
import { SECRET } from "../../../packages/state/test/support/genesis.ts";

/** A payment from the issuer is a deposit. "Reg" and "Att" start without money. */
type Payment = readonly [from: string, to: string, amount: number];
type Observer = (executor: BlockExecutor) => readonly Uint8Array[];

const GENESIS = genesisOf({ secretDigest: ledgerSecretDigest(nativeHasher, "payments", SECRET) });
const prng = new Prng(1);
/** Several times more keys than the state has leaves, so that their paths reach almost every subtree. */
const ABSENT_KEYS = Array.from({ length: 256 }, () =>
  storeKey(participants, toId("acct", prng.bytes(ID_BYTES))),
);

function keysOf({ store }: BlockExecutor, { number }: { readonly number: number }): readonly Uint8Array[] {
  return [...store.state.store.entries(number)].map((it) => it.key);
}

const outsider: Observer = (executor) => [
  ...ABSENT_KEYS,
  // The other two hold only heights, times and digests of blocks.
  ...manufacturingLedger.keyspaces
    .filter((it) => it.visibility === "public" && !["ledgerHead", "blocks"].includes(it.name))
    .flatMap((it) => keysOf(executor, it)),
];

/** Runs one block for each payment. Each digest becomes a number, which shows when it changes or returns. */
async function watch(observer: Observer, payments: readonly Payment[]) {
  const path = join(temporaryDirectory(), "chain");
  const executor = await BlockExecutor.open(nodeLedger, {
    path,
    genesis: GENESIS,
    secret: SECRET,
    sync: false,
  });
  onTestFinished(() => executor.store.close());
  const builder = new ChainBuilder(GENESIS, SECRET);
  const [values, paths] = [new Set<string>(), new Set<string>()];
  const digests: string[] = [];
  const rename = (digest: string) => {
    if (!digests.includes(digest)) digests.push(digest);
    return `#${digests.indexOf(digest)}`;
  };
  const poll = (transactions: readonly Uint8Array[]) => {
    const { block, bodies } = builder.block(transactions);
    executor.execute(block, bodies);
    for (const key of observer(executor)) {
      const { height, value, proof } = executor.prove(key);
      const parts = Object.values(proof).map((it) => (it instanceof Uint8Array ? bytesToHex(it) : it));
      paths.add(`${height} ${parts.join(" ").replaceAll(/[0-9a-f]{64}/g, rename)}`);
      if (value !== undefined) values.add(`${height} ${bytesToHex(key)} ${bytesToHex(value)}`);
    }
  };
  poll(builder.funding(builder.nextTime));
  for (const [from, to, amount] of payments) {
    const kind = from === "Iss" ? "currency.mint" : "pay.transfer";
    const op = { kind, currency: "EUR", to: builder.idOf(to), amount: Amount.of(amount) } as const;
    poll([builder.transaction(from, [op], builder.nextTime)]);
  }
  return { values: [...values], paths: [...paths] };
}

test.each<[string, Payment, Payment]>([
  ["who pays", ["Ada", "Ben", 5], ["Cy", "Ben", 5]],
  ["who is paid", ["Ada", "Ben", 5], ["Ada", "Cy", 5]],
  ["who is paid for the first time", ["Ada", "Reg", 5], ["Ada", "Att", 5]],
  ["the amount of a deposit", ["Iss", "Ben", 5], ["Iss", "Ben", 731]],
  ["whether money was deposited or paid", ["Iss", "Ben", 5], ["Ada", "Cy", 5]],
])("N-870 T-20 an outsider that polls after every block does not learn %s", async (_, first, second) => {
  expect(await watch(outsider, [first])).toEqual(await watch(outsider, [second]));
});

test("T-20 the paths of other private entries do not show who is paid", async () => {
  const observer: Observer = (executor) => [...ABSENT_KEYS, ...keysOf(executor, budgetUsage)];
  expect(await watch(observer, [["Ada", "Ben", 5]])).toEqual(await watch(observer, [["Ada", "Cy", 5]]));
});

/** Stands for an attacker with so many accounts that it has a neighbour of every balance. */
const neighbour: Observer = (executor) => [...ABSENT_KEYS, ...keysOf(executor, balances)];

test.each([
  ["an earlier balance", "Ben"],
  ["an empty balance", "Reg"],
])("L-22 no path shows that a payment restores %s", async (_, payee) => {
  const repaying = (amount: number) =>
    watch(neighbour, [
      ["Ada", payee, 731],
      [payee, "Ada", amount],
    ]);
  const [all, part] = [await repaying(731), await repaying(730)];
  expect(all.values).not.toEqual(part.values);
  expect(all.paths).toEqual(part.paths);
});

test("T-20 the paths of balances do show which neighbouring leaf has changed", async () => {
  const paying = async (payee: string) => (await watch(neighbour, [["Ada", payee, 5]])).paths;
  expect(await paying("Ben")).not.toEqual(await paying("Cy"));
});
