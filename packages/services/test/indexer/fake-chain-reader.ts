import { compareBytes, type Digest, encode, Height, Nanos, toDigest, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { OutcomeRecord } from "@touchmark/node/execution/tables";
import {
  decodeStored,
  type Keyspace,
  keyOf,
  MemoryStore,
  type Named,
  numberOfKey,
  type Receipt,
  storeKey,
  viewOf,
  type Write,
} from "@touchmark/state";
import type { IndexedChain } from "../../src/indexer/index-writer.ts";

export interface MemoryBlock {
  readonly writes: readonly Write[];
  readonly receipts: readonly Receipt[];
}

export function digestOf(text: string): Digest {
  return toDigest(nativeHasher.sha256(new TextEncoder().encode(text)));
}

export function entry<K, V>(space: Keyspace<K, V>, key: K, value: V): Write {
  return { key: storeKey(space, key), value: encode(space.value, value) };
}

/** A block that no transaction produced. */
export function plantedBlock(writes: readonly Write[], events: readonly Named[]): MemoryBlock {
  const txid = toTxid(digestOf("planted"));
  return {
    writes,
    receipts: [{ kind: "transaction", txid, time: Nanos.of(0n), refusal: undefined, events }],
  };
}

/** Serves given writes and receipts to the indexer. It executes nothing. */
export class FakeChainReader implements IndexedChain {
  private readonly store = new MemoryStore();
  private readonly blocks: (readonly Receipt[])[] = [];
  readonly view = viewOf(this.store);
  /** Raise this to prune blocks. */
  first = Height.of(1);
  /** Changing this changes every state root. */
  fork = "";

  constructor(genesis: readonly Write[] = [], blocks: readonly MemoryBlock[] = []) {
    this.store.write(genesis);
    for (const it of blocks) this.append(it);
  }

  get height(): Height {
    return Height.of(this.blocks.length);
  }

  append({ writes, receipts }: MemoryBlock): void {
    this.store.write(writes);
    this.blocks.push(receipts);
  }

  outcome(height: Height): OutcomeRecord | undefined {
    const isStored = this.first <= height && height <= this.height;
    const receipts = isStored ? this.receipts(height) : undefined;
    return (
      receipts &&
      ({
        receipts: receipts.length,
        events: receipts.reduce((sum, it) => sum + it.events.length, 0),
        stateRoot: digestOf(`${this.fork}${height}`),
      } as OutcomeRecord)
    );
  }

  receipts(height: Height): readonly Receipt[] {
    return this.blocks[height - 1] ?? [];
  }

  events(height: Height, from?: number, end?: number) {
    const all = this.receipts(height).flatMap((receipt) =>
      receipt.events.map((event) => ({ event, receipt })),
    );
    return all.map((it, index) => ({ ...it, height, index })).slice(from, end);
  }

  /** Every entry of a keyspace. */
  all<K, V>(space: Keyspace<K, V>): readonly { readonly key: K; readonly value: V }[] {
    return [...this.store.entries(space.number)].map((it) => ({
      key: keyOf(space, it.key),
      value: decodeStored(space.value, it.value, space.name),
    }));
  }

  entries({ prefix, after, limit }: Parameters<IndexedChain["entries"]>[0]) {
    const all = [...this.store.entries(numberOfKey(Uint8Array.of(...prefix, 0)))];
    return Promise.resolve(
      all.filter(({ key }) => after === undefined || compareBytes(key, after) > 0).slice(0, limit),
    );
  }
}
