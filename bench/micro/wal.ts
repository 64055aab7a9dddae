import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { WalEntry } from "@touchmark/consensus";
import { must, Nanos, type Prng, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { Wal } from "@touchmark/node";
import { median } from "@touchmark/report";
import type { Bench } from "../figure.ts";
import type { Plan } from "../harness.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";

/**
 * The cost per record of appending a group of records to the WAL and waiting until it is durable.
 *
 * The baseline is one append of the same size to a file, followed by fdatasync.
 */
const RECORDS_PER_TURN = 100;
const [SENDER_BYTES, TXID_BYTES] = [32, 32];
/** The size of one of these records in the WAL. */
const RECORD_BYTES = 100;
const CHAIN = { chainId: "bench", hasher: nativeHasher };
const NS_PER_MS = 1_000_000;
const TURNS = 50;

function drawTurn(prng: Prng): readonly WalEntry[] {
  return Array.from({ length: RECORDS_PER_TURN }, () => {
    const [txid, sender] = [toTxid(prng.bytes(TXID_BYTES)), prng.bytes(SENDER_BYTES)];
    const transaction = { txid, sender, validUntil: Nanos.of(prng.u64()), bytes: prng.below(1_000) };
    return { kind: "body", transaction, arrived: Nanos.of(prng.u64()) };
  });
}

async function timed(work: () => Promise<void> | void): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

/** Alternates the two, because the disk is shared. Returns nanoseconds per record. */
async function measure(plan: Plan, ours: (turn: number) => Promise<void>, baseline: () => void) {
  const runs: { readonly ours: number; readonly baseline: number }[] = [];
  let turn = 0;
  for (let run = 0; run <= plan.runs; run++) {
    const [startedAt, elapsed] = [turn, { ours: 0, baseline: 0 }];
    while (elapsed.ours < plan.runMs) {
      elapsed.ours += await timed(() => ours(turn++));
      elapsed.baseline += await timed(baseline);
    }
    const toNs = NS_PER_MS / ((turn - startedAt) * RECORDS_PER_TURN);
    runs.push({ ours: elapsed.ours * toNs, baseline: elapsed.baseline * toNs });
  }
  // The first run is warm-up.
  const counted = runs.slice(1);
  return { value: median(counted.map((it) => it.ours)), baseline: median(counted.map((it) => it.baseline)) };
}

export const walBenches: readonly Bench[] = [
  {
    kinds: [
      { bench: "micro.wal.append", unit: "ns", baselineLabel: "one append of the same size, and fdatasync" },
    ],
    async run({ prng, plan }) {
      const turns = Array.from({ length: TURNS }, () => drawTurn(prng));
      const directory = makeDirectory();
      const onFailure = (error: Error) => {
        throw error;
      };
      const wal = await Wal.open({ path: join(directory, "wal"), chain: CHAIN, onFailure });
      const file = openSync(join(directory, "file"), "a");
      const appended = prng.bytes(RECORDS_PER_TURN * RECORD_BYTES);
      try {
        const ours = async (turn: number): Promise<void> => {
          for (const record of must(turns[turn % TURNS], "a turn")) wal.append(record);
          await new Promise<void>((resolve) => wal.whenDurable(resolve));
        };
        const baseline = (): void => {
          writeSync(file, appended);
          fdatasyncSync(file);
        };
        return [await measure(plan, ours, baseline)];
      } finally {
        closeSync(file);
        await wal.close();
        removeDirectory(directory);
      }
    },
  },
];
