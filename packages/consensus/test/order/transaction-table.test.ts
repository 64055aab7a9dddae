import { bytesToHex, Height, must, Nanos, type Txid, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { expect, test } from "vitest";
import { type Chunk, chunkDigest, PackedChunk, TransactionTable } from "../../src/index.ts";
import { TxidHash } from "../../src/order/txid-hash.ts";

const CHAIN = { chainId: "test", hasher: nativeHasher };
const NOW = 1_790_000_000_000_000_000n;

function txidOf(number: number): Txid {
  return toTxid(nativeHasher.sha256(new Uint8Array(Uint32Array.of(number).buffer)));
}

function entriesOf(from: number, count: number, timeOf = (i: number) => NOW + BigInt(i)): Chunk {
  return Array.from({ length: count }, (_, i) => ({
    txid: txidOf(from + i),
    at: Nanos.of(timeOf(from + i)),
  }));
}

/** Two different txids with the same hash under the default seed. */
function collidingTxids(): readonly [Txid, Txid] {
  const hash = new TxidHash(0);
  const seen = new Map<number, Txid>();
  for (let i = 0; ; i++) {
    const txid = txidOf(i);
    const other = seen.get(hash.of(txid, 0));
    if (other !== undefined) return [other, txid];
    seen.set(hash.of(txid, 0), txid);
  }
}

test("Y-1 joined chunks have the encoding and digest of one list, for every size of time and header", () => {
  const entries = entriesOf(0, 64, (i) => (1n << BigInt(i)) + 1n);
  for (const [split, end] of [
    [1, 15],
    [15, 16],
    [8, 64],
    [20, 64],
  ] as const) {
    const all = entries.slice(0, end);
    const chunk = PackedChunk.of(all.slice(0, split)).concat(PackedChunk.of(all.slice(split)));
    expect(chunk.digest(CHAIN)).toEqual(chunkDigest(CHAIN, all));
    expect(chunk.entries()).toEqual(all);
    expect(all.map((_, i) => chunk.timeAt(i))).toEqual(all.map(({ at }) => at));
    expect(all.every(({ txid }, i) => chunk.hasTxidAt(i, txid))).toBe(true);
  }
});

test("O-2 the index finds exactly the txids of its chunks while it grows and shrinks", () => {
  const { ordered } = new TransactionTable(7);
  const lists = Array.from({ length: 8 }, (_, i) => entriesOf(i * 1_000, 1_000));
  const ids = lists.map((list) => {
    const id = ordered.add(PackedChunk.of(list.slice(0, 10)));
    ordered.extend(id, PackedChunk.of(list));
    return id;
  });
  const removed = new Set<number>();
  for (const next of [3, 0, 7, 1, 6, 2, 5, 4]) {
    ordered.remove(must(ids[next], "id"));
    removed.add(next);
    const wrong = lists.flatMap((list, i) =>
      list.filter(({ txid, at }) => ordered.find(txid) !== (removed.has(i) ? undefined : at)),
    );
    expect(wrong.map(({ txid }) => bytesToHex(txid))).toEqual([]);
  }
});

test("O-2 txids with the same hash have separate records, and only the ordered one is remembered", () => {
  const [ordered, other] = collidingTxids();
  const table = new TransactionTable();
  table.ordered.add(PackedChunk.of([{ txid: ordered, at: Nanos.of(NOW) }]));
  for (const [first, second] of [
    [ordered, other],
    [other, ordered],
  ] as const) {
    const records = [table.use(ordered), table.use(other)];
    expect(records.map((it) => it.orderedAt)).toEqual([Height.min, undefined]);
    expect([table.size, [...table.all].length]).toEqual([2, 2]);
    table.release(must(table.find(first), "record"));
    expect([table.find(first), table.find(second)?.txid]).toEqual([undefined, second]);
    table.release(must(table.find(second), "record"));
    expect([table.size, table.find(second)]).toEqual([0, undefined]);
  }
});
