/** Writes funded accounts directly into the state at height 0. Each account follows from its number. */

import { Height, ID_BYTES, type Id, must, Prng, toId } from "@touchmark/core";
import { LevelStore } from "@touchmark/node";
import { homePaths, readGenesis } from "@touchmark/node/config/home";
import { readSecretFile } from "@touchmark/node/config/secret-file";
import { readChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { localDisk } from "@touchmark/node/storage/disk";
import { DEFAULT_TREE_CACHE_BYTES, PageFiles } from "@touchmark/node/storage/page-files";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { buildTree, headWrite, savedTreeWrite, type Write } from "@touchmark/state";
import { ACCOUNT_ENTRIES, KEYS_PER_ACCOUNT } from "../micro/ledger.ts";
import { Senders } from "./senders.ts";

/** The sizes of the state, in entries, that the targets compare with. */
export const SMALL_STATE = 10_000;
export const MEDIUM_STATE = 1_000_000;

/** More than a measurement has transactions, so that no sender of a large state sends twice. */
const SENDERS_MAX = 200_000;
const BATCH_ENTRIES = 20_000;
const KEY_BYTES = 32;
const WORD_RANGE = 2 ** 32;

export function chainOf(home: string) {
  const paths = homePaths(home);
  const genesis = readGenesis(nodeLedger, paths.genesis);
  return {
    path: paths.chain,
    start: readChainGenesis(nodeLedger, genesis.bytes, readSecretFile(paths.secret, genesis)),
  };
}

export class Accounts {
  readonly accounts: number;
  readonly senders: Senders;
  /** The account of each sender. They are spread evenly, and send in random order. */
  private readonly senderAccounts: readonly number[];

  constructor(entries: number, sendersMax = SENDERS_MAX) {
    const prng = new Prng(entries);
    this.accounts = Math.ceil(entries / KEYS_PER_ACCOUNT);
    const length = Math.min(this.accounts, sendersMax);
    this.senders = new Senders(prng, length);
    this.senderAccounts = prng.shuffle(
      Array.from({ length }, (_, i) => Math.floor((i * this.accounts) / length)),
    );
  }

  readonly idAt = (account: number): Id<"acct"> => toId("acct", this.bytesOf(account, ID_BYTES));

  readonly accountOfSender = (sender: number): number => must(this.senderAccounts[sender], "a sender");

  /** Creates the chain database of a home that has never run. */
  async writeTo(home: string): Promise<void> {
    const { path, start } = chainOf(home);
    const store = await LevelStore.open({ path, writeBehind: true });
    const pages = await PageFiles.open(path, { disk: localDisk, sync: true });
    const entries = storedIn(store, this.entriesAfter(start.writes));
    const tree = buildTree(start.chain, entries, { pages, cacheBytes: DEFAULT_TREE_CACHE_BYTES }).save();
    const metadata = [
      headWrite({ height: Height.of(0), root: tree.root }),
      savedTreeWrite({ tree, next: undefined }),
    ];
    pages.releaseBefore(tree.pages.oldest);
    store.startWrite(metadata, pages.takeUnsynced());
    await store.close();
    await pages.close();
  }

  /** Almost all entries are in key order within their keyspace, which saves hours of LevelDB compactions. */
  private *entriesAfter(genesis: readonly Write[]): Iterable<Write> {
    const keys = new Map(
      this.senderAccounts.map((it, i) => [it, must(this.senders.at(i), "a sender").publicKey]),
    );
    for (const entryOf of ACCOUNT_ENTRIES)
      for (let at = 0; at < this.accounts; at++)
        if (!keys.has(at)) yield entryOf({ id: this.idAt(at), key: this.bytesOf(at, KEY_BYTES) });
    for (const [at, key] of keys)
      yield* ACCOUNT_ENTRIES.map((entryOf) => entryOf({ id: this.idAt(at), key }));
    yield* genesis;
  }

  /** The first four bytes increase with the account's number. The others are pseudorandom, so they do not compress. */
  private bytesOf(account: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    let word = Math.floor((account / this.accounts) * WORD_RANGE);
    for (let at = 0; at < length; at++) {
      bytes[at] = word >>> (24 - 8 * (at % 4));
      if (at % 4 === 3) word = Math.imul(word ^ (word >>> 15), 0x2c1b_3c6d) + length;
    }
    return bytes;
  }
}

function* storedIn(store: LevelStore, entries: Iterable<Write>): Iterable<Write> {
  const batch: Write[] = [];
  for (const entry of entries) {
    if (batch.push(entry) === BATCH_ENTRIES) store.write(batch.splice(0));
    yield entry;
  }
  store.write(batch);
}
