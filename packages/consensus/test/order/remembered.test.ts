import { Nanos, Prng, toTxid } from "@touchmark/core";
import { expect, test } from "vitest";
import { Remembered } from "../../src/order/remembered.ts";
import { Entries, TransactionTable } from "../../src/order/transaction-table.ts";
import { CHUNK_ENTRIES_MAX } from "../../src/protocol/messages.ts";
import { PackedChunk } from "../../src/protocol/packed-chunk.ts";
import { FAIR_ORDER } from "../../src/protocol/rules.ts";

test("O-2 after the horizon jumps, many expired txids are freed over several blocks", () => {
  const [prng, table] = [new Prng(1), new TransactionTable()];
  const remembered = new Remembered(new Entries(table), table.ordered, FAIR_ORDER, 100n);
  const chunks = Array.from({ length: 5 }, () =>
    Array.from({ length: CHUNK_ENTRIES_MAX }, () => ({ txid: toTxid(prng.bytes(32)), at: Nanos.of(10n) })),
  );
  for (const chunk of chunks) remembered.restore(PackedChunk.of(chunk));
  const countStored = () => chunks.flat().filter(({ txid }) => table.ordered.find(txid) !== undefined).length;
  remembered.advance([], 1_000n);
  expect(countStored()).toBeGreaterThan(0);
  remembered.advance([], 1_001n);
  expect(countStored()).toBe(0);
});
