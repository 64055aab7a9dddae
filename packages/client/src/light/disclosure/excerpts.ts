/** N-481: state excerpts. An excerpt proves several entries under one state root, so they are true together. */

import { EXCERPT_ENTRIES_MAX, type StateExcerpt } from "@touchmark/api";
import { bytesToKey, type Digest, equalBytes, type Hasher, isRejection } from "@touchmark/core";
import { decodeEntry, type Proven } from "@touchmark/light";
import {
  type Keyspace,
  type LedgerHeader,
  ledgerHead,
  SINGLETON_KEY,
  storeKey,
  toStateRoot,
  verifyProof,
} from "@touchmark/state";
import { ClientError } from "../../errors.ts";
import type { Api } from "../../http/api.ts";
import type { ProvenReader } from "../authenticity.ts";
import type { LightClient } from "../light-client.ts";
import { NodePassportSource, type PassportApi } from "../passport-source.ts";

type Entry = StateExcerpt["entries"][number];

const HEAD_KEY = storeKey(ledgerHead, SINGLETON_KEY);
/** A record can change between the search for the needed keys and their proof. */
const ATTEMPTS = 3;

export function unproven(detail: string): ClientError {
  return new ClientError("UNPROVEN", "disclosure", detail);
}

export function isUnproven(error: unknown): error is ClientError {
  return error instanceof ClientError && error.code === "UNPROVEN";
}

/** The entries of an excerpt, verified against a state root that the caller trusts. */
export class ExcerptReader implements ProvenReader {
  readonly head: LedgerHeader;
  private readonly entries: ReadonlyMap<string, Entry>;
  private readonly used = new Set<Entry>();

  constructor(hasher: Hasher, root: Digest, entries: readonly Entry[]) {
    for (const { proof, ...claim } of entries) {
      if (isRejection(verifyProof(hasher, toStateRoot(root), claim, proof))) {
        throw unproven("an entry does not match the state root");
      }
    }
    this.entries = new Map(entries.map((it) => [bytesToKey(it.key), it]));
    const { value } = this.entry(HEAD_KEY);
    if (value === undefined) throw unproven("the state has no ledger head");
    this.head = decodeEntry(ledgerHead, value).header;
  }

  /** The entries that have been read. */
  get usedEntries(): readonly Entry[] {
    return [...this.used];
  }

  entry(key: Uint8Array): Entry {
    const entry = this.entries.get(bytesToKey(key));
    if (entry === undefined) throw unproven("the proof of a record is missing");
    this.used.add(entry);
    return entry;
  }

  readonly read = async <K, V>(space: Keyspace<K, V>, key: K): Promise<Proven<V>> => {
    const { value } = await Promise.resolve(this.entry(storeKey(space, key)));
    return { value: value && decodeEntry(space, value), height: this.head.height, time: this.head.time };
  };
}

/** An untrusted node, and the light client of its chain. @beta */
export interface ExcerptNode {
  readonly api: PassportApi & Pick<Api, "proofs">;
  readonly light: LightClient;
}

async function fetchExcerpt({ api, light }: ExcerptNode, keys: readonly Uint8Array[], minHeight: number) {
  const proofs = await api.proofs(keys, { minHeight });
  const head = proofs.find((it) => equalBytes(it.key, HEAD_KEY));
  if (head === undefined) throw light.unproven("the response has no ledger head");
  await light.verifyHead(head);
  const { height, stateRoot, finality } = head;
  const entries = proofs.map(({ key, value, proof }) => ({ key, value, proof }));
  if (height < minHeight) {
    throw new ClientError("STALE", api.url, `got height ${height}, expected at least ${minHeight}`);
  }
  return { finality, state: new ExcerptReader(light.chain.hasher, stateRoot, entries) };
}

/** Returns the excerpt of the current state with exactly the entries that `use` reads. `use` runs repeatedly. */
export async function proveReads<T>(
  node: ExcerptNode,
  use: (state: ProvenReader) => Promise<T>,
): Promise<{ readonly excerpt: StateExcerpt; readonly result: T }> {
  for (let attempt = 1; ; attempt++) {
    const source = new NodePassportSource(node.api, node.light);
    const keys = new Map([[bytesToKey(HEAD_KEY), HEAD_KEY]]);
    let minHeight = 0;
    await use({
      async read(space, key) {
        keys.set(bytesToKey(storeKey(space, key)), storeKey(space, key));
        if (keys.size > EXCERPT_ENTRIES_MAX) {
          throw unproven(`it needs more than ${EXCERPT_ENTRIES_MAX} records, so include less`);
        }
        const proven = await source.read(space, key);
        minHeight = Math.max(minHeight, proven.height);
        return proven;
      },
    });
    const { finality, state } = await source.retry(() => fetchExcerpt(node, [...keys.values()], minHeight));
    try {
      const result = await use(state);
      return { excerpt: { finality, entries: state.usedEntries }, result };
    } catch (error) {
      if (!isUnproven(error) || attempt === ATTEMPTS) throw error;
    }
  }
}
