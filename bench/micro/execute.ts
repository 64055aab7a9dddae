import { certificateVerifier } from "@touchmark/client/light";
import {
  addNanos,
  assert,
  bytesToKey,
  Duration,
  Epoch,
  encode,
  Height,
  isRejection,
  must,
  type Prng,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { median } from "@touchmark/report";
import {
  type Commitment,
  decodeTransaction,
  Engine,
  envelopeSchema,
  MemoryStore,
  manufacturingLedger,
  registry,
  ZERO_SECRET,
} from "@touchmark/state";
import { Packr } from "msgpackr";
import { againstBaseline, atTurn, type Bench, type Context, type Measured } from "../figure.ts";
import { measureTogether } from "../harness.ts";
import { cpuMs, Laps, type Tally } from "../laps.ts";
import { type Account, CHAIN_ID, drawAccounts, drawBlock, FUNDS, ledgerEntries } from "./ledger.ts";

/**
 * The cost of executing a transfer, without decoding, signatures and the Merkle tree. It covers the replay,
 * validity, authorisation and quota checks, the operation, its event and receipt, and encoding the writes.
 * All accounts are cached, and each sender sends once per block.
 *
 * The baseline is five reads and two writes of Maps with string keys.
 */
interface Sizes {
  readonly accounts: number;
  readonly block: number;
}

const FULL: Sizes = {
  accounts: 100_000,
  block: 10_000,
};
const TINY: Sizes = { accounts: 300, block: 50 };
/** Fewer inputs mean a smoke run. */
const FULL_INPUTS = 1_000;

function sizesFor({ inputs }: Context): Sizes {
  return inputs < FULL_INPUTS ? TINY : FULL;
}

/** The tree has its own benchmark. */
const noTree: Commitment = {
  root: ZERO_DIGEST,
  update: () => ZERO_DIGEST,
  undo: () => undefined,
  resalt: () => undefined,
};

function executeLap(prng: Prng, accounts: readonly Account[], count: number): (tally: Tally) => void {
  const store = new MemoryStore();
  store.write(ledgerEntries(accounts));
  const engine = new Engine({
    ledger: manufacturingLedger,
    chain: {
      chainId: CHAIN_ID,
      secret: ZERO_SECRET,
      hasher: nativeHasher,
      verifier: nativeVerifier,
      isRegistrableKey: nativeIsRegistrableKey,
      certificates: certificateVerifier({ hasher: nativeHasher, verifier: nativeVerifier }),
    },
    reader: store,
    commitment: noTree,
    recentList: () => undefined,
    cacheSize: 10 * accounts.length,
  });
  const lap = ({ ms, items }: Tally): void => {
    const height = Height.of(engine.height + 1);
    const { transactions, time } = drawBlock(prng, accounts, count, height);
    const input = transactions.map((body, i) => ({
      txid: body.txid,
      time: addNanos(time, Duration.of(BigInt(i))),
      body,
    }));
    const startedAt = cpuMs();
    const applied = engine.applyBlock({
      height,
      epoch: Epoch.of(0),
      blockHash: ZERO_DIGEST,
      timersUntil: time,
      transactions: input,
    });
    ms[0] = (ms[0] ?? 0) + cpuMs() - startedAt;
    store.write(applied.writes);
    assert(
      applied.receipts.every((it) => it.refusal === undefined),
      "every transfer succeeds",
    );
    items[0] = (items[0] ?? 0) + count;
  };
  // Load every account into the cache.
  const unmeasured = { ms: new Float64Array(1), items: new Float64Array(1) };
  for (let sent = 0; sent < accounts.length; sent += count) lap(unmeasured);
  return lap;
}

function baselineLap(accounts: readonly Account[], count: number): (tally: Tally) => void {
  const owners = new Map(accounts.map((it) => [bytesToKey(it.key), bytesToKey(it.id)]));
  const money = new Map(accounts.map((it) => [bytesToKey(it.id), FUNDS]));
  const names = accounts.map((it) => bytesToKey(it.key));
  let start = 0;
  return ({ ms, items }) => {
    const startedAt = cpuMs();
    for (let i = 0; i < count; i++) {
      const from = owners.get(must(names[(start + i) % names.length], "a name")) ?? "";
      const to = owners.get(must(names[(start + 7 * i + 1) % names.length], "a name")) ?? "";
      if (owners.has(from)) continue;
      money.set(from, (money.get(from) ?? 0) - 1);
      money.set(to, (money.get(to) ?? 0) + 1);
    }
    ms[0] = (ms[0] ?? 0) + cpuMs() - startedAt;
    start += count;
    items[0] = (items[0] ?? 0) + count;
  };
}

function measured(ours: Laps, baseline: Laps): readonly Measured[] {
  return [{ value: median(must(ours.runs[0], "runs")), baseline: median(must(baseline.runs[0], "runs")) }];
}

const transferBench: Bench = {
  kinds: [
    {
      bench: "micro.execute.transfer",
      unit: "ns",
      baselineLabel: "five reads and two writes of Maps",
    },
  ],
  run(context) {
    const { prng, plan } = context;
    const { accounts: count, block } = sizesFor(context);
    const accounts = drawAccounts(prng, count);
    const ours = new Laps(1, executeLap(prng, accounts, block));
    const baseline = new Laps(1, baselineLap(accounts, block), plan.runMs / 2);
    measureTogether([ours, baseline], plan);
    return measured(ours, baseline);
  },
};

const ACCOUNTS_DECODED = 64;
const msgpackr = new Packr({ useRecords: false });

/** Decodes and validates a transfer, and computes its txid. */
const decodeBench: Bench = againstBaseline(
  {
    bench: "micro.execute.decode",
    unit: "ns",
    baselineLabel: "msgpackr unpack and the txid's SHA-256",
  },
  ({ prng, inputs }) => {
    const schema = envelopeSchema(registry);
    const { transactions } = drawBlock(prng, drawAccounts(prng, ACCOUNTS_DECODED), inputs, 1);
    const encoded = transactions.map((it) => encode(schema, it));
    return {
      work: (turn) => !isRejection(decodeTransaction(schema, nativeHasher, atTurn(encoded, turn))),
      baseline(turn) {
        const bytes = atTurn(encoded, turn);
        nativeHasher.sha256(bytes);
        return msgpackr.unpack(bytes);
      },
    };
  },
);

export const executeBenches: readonly Bench[] = [transferBench, decodeBench];
