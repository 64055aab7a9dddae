import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { LogRecord } from "@touchmark/consensus";
import { must, Nanos, type Prng, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { Wal } from "@touchmark/node";
import type { Bench } from "../figure.ts";
import { median, type Plan } from "../harness.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";

/**
 * What it costs for each record that a turn of the loop appends, until all of the turn is durable.
 *
 * The floor is one append of as many bytes to a file, and its fdatasync.
 */
const RECORDS_PER_TURN = 100;
const [SENDER_BYTES, TXID_BYTES] = [32, 32];
/** What one of these records takes in the log. */
const RECORD_BYTES = 100;
const CHAIN = { chainId: "bench", hasher: nativeHasher };
const NS_PER_MS = 1_000_000;
const TURNS = 50;

function drawTurn(prng: Prng): readonly LogRecord[] {
  return Array.from({ length: RECORDS_PER_TURN }, () => {
    const [txid, sender] = [toTxid(prng.bytes(TXID_BYTES)), prng.bytes(SENDER_BYTES)];
    const transaction = { txid, sender, validUntil: Nanos.of(prng.u64()), bytes: prng.below(1_000) };
    return { kind: "content", transaction, arrived: Nanos.of(prng.u64()) };
  });
}

async function timed(work: () => Promise<void> | void): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

/** Both in turns, since a disk is as shared as a processor: nanoseconds for each record, one figure for each run. */
async function measure(plan: Plan, ours: (turn: number) => Promise<void>, floor: () => void) {
  const runs: { readonly ours: number; readonly floor: number }[] = [];
  let turn = 0;
  for (let run = 0; run <= plan.runs; run++) {
    const [startedAt, took] = [turn, { ours: 0, floor: 0 }];
    while (took.ours < plan.runMs) {
      took.ours += await timed(() => ours(turn++));
      took.floor += await timed(floor);
    }
    const toNs = NS_PER_MS / ((turn - startedAt) * RECORDS_PER_TURN);
    runs.push({ ours: took.ours * toNs, floor: took.floor * toNs });
  }
  // The first one warmed it up.
  const counted = runs.slice(1);
  return { value: median(counted.map((it) => it.ours)), floor: median(counted.map((it) => it.floor)) };
}

export const walBenches: readonly Bench[] = [
  {
    kinds: [{ bench: "micro.wal.append", unit: "ns", floorIs: "one append and fdatasync of as many bytes" }],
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
        const floor = (): void => {
          writeSync(file, appended);
          fdatasyncSync(file);
        };
        return [await measure(plan, ours, floor)];
      } finally {
        closeSync(file);
        await wal.close();
        removeDirectory(directory);
      }
    },
  },
];
