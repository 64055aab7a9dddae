/** Runs one transaction any number of times on a copy of a ledger, for `pnpm bench costs`. */
import { encode, Height, must, Nanos, toTxid } from "@touchmark/core";
import {
  type BlockInput,
  type Chain,
  decodeTransaction,
  Engine,
  envelopeSchema,
  MemoryStore,
  type Transaction,
  TreeCommitment,
  type Write,
} from "@touchmark/engine";
import { allEntries } from "@touchmark/engine/testing";
import { manufacturingLedger, registry } from "../../src/ledger/ledger.ts";
import { catalog } from "../../src/records/all.ts";
import { codeOf, lastCostOf } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";

export const envelope = envelopeSchema(registry);

export interface Sample {
  readonly chain: Chain;
  /** The state before `block`. */
  readonly entries: readonly Write[];
  readonly lists: ReadonlyMap<number, Uint8Array>;
  /** The part of the transaction's block that precedes it. */
  readonly block: BlockInput;
  readonly time: Nanos;
  readonly transaction: Transaction;
}

export class Trial {
  private readonly chain: Chain;
  private readonly engine: Engine;
  private readonly bytes: Uint8Array;
  /** Has one refused transaction, so that it does all the work that a block does only once. */
  private readonly control: BlockInput;
  private readonly full: BlockInput;

  constructor({ chain, entries, lists, block, time, transaction }: Sample) {
    const reader = new MemoryStore();
    reader.write(entries);
    const commitment = new TreeCommitment(chain);
    commitment.update([...allEntries(catalog, reader)]);
    this.chain = chain;
    // Without a cache, each run decodes its records again. `preverify` turns the dry runs on (L-24).
    const settings = { cacheSize: 0, containsFaults: true, preverify: () => undefined };
    this.engine = new Engine({
      ledger: manufacturingLedger,
      chain,
      reader,
      commitment,
      recentList: (it) => lists.get(it),
      ...settings,
    });
    const timersUntil = Nanos.of(time - 1n);
    reader.write(this.engine.applyBlock({ ...block, timersUntil }).writes);
    this.bytes = encode(envelope, transaction);
    const refused = {
      ...transaction,
      txid: toTxid(digestOf("control")),
      sender: keyOf("control"),
      validUntil: timersUntil,
    };
    const blockOf = (...bodies: readonly Transaction[]): BlockInput => ({
      ...block,
      height: Height.of(block.height + 1),
      timersUntil,
      transactions: bodies.map((body) => ({ txid: body.txid, time, body })),
    });
    this.control = blockOf(refused);
    this.full = blockOf(refused, { ...transaction, bytes: this.bytes.length });
  }

  /** Executes the block and updates the Merkle tree. Call `undo` afterwards. */
  run(block: "control" | "full"): void {
    if (block === "full") decodeTransaction(envelope, this.chain.hasher, this.bytes);
    must(this.engine.speculate(this[block]), "the root of the block");
  }

  undo(): void {
    this.engine.discardSpeculation();
  }

  /** Ends the trial, and returns the transaction's result and quota units. */
  finish(): { readonly code: string; readonly cost: number } {
    const applied = this.engine.applyBlock(this.full);
    return { code: codeOf(must(applied.receipts.at(-1), "a receipt")), cost: lastCostOf(applied) };
  }
}
