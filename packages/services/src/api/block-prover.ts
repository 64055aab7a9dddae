/** N-151: proves receipts, txids and events of stored blocks against the latest certified state. */

import {
  type Anchor,
  type EventsProofResponse,
  PAGE_MAX,
  PAGE_TXIDS_MAX,
  Problem,
  type ProofResponse,
  type ProvenEvent,
  type ReceiptProofResponse,
  type TxidsProofResponse,
} from "@touchmark/api";
import { DIGEST_BYTES, type Digest, encode, Height, must, type Nanos, type Txid } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import {
  EVENTS_MAX,
  eventSalt,
  type LedgerHead,
  type LedgerHeader,
  leafOfHead,
  listSiblings,
  manufacturingLedger,
  mountainPath,
  type Named,
  type Receipt,
  registry,
  type SaltSource,
  type SecretHolder,
  summarise,
} from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { isCustom, withPortableCode } from "./custom-kinds.ts";

/** A page ends at these sizes, unless its first block or receipt alone is larger. */
const PAGE_TXIDS = PAGE_TXIDS_MAX / 10;
const PAGE_EVENTS = EVENTS_MAX / 8;

type EventsPage = {
  readonly [Name in "blocks" | "receipts" | "events"]: EventsProofResponse[Name][number][];
};

export class BlockProver {
  private readonly chain: ChainReader;
  private readonly salts: SecretHolder;
  /** The proof of the ledger head. Blocks above its height cannot be proven. */
  private readonly head: ProofResponse;

  constructor(
    { chain, salts }: { readonly chain: ChainReader; readonly salts: SecretHolder },
    head: ProofResponse,
  ) {
    this.chain = chain;
    this.salts = salts;
    this.head = head;
  }

  receipt(txid: Txid): ReceiptProofResponse {
    const found = this.chain.receipt(txid);
    if (found === undefined || found.height > this.head.height) throw new Problem("TRANSACTION_NOT_FOUND");
    const { header } = this.headAt(found.height);
    const index = found.receiptIndex;
    const digests = this.digestsAt(found.height);
    const [receipt] = this.chain.receipts(found.height, index);
    return {
      receipt: withPortableCode(
        summarise(this.saltsAt(found.height), manufacturingLedger, stored(receipt, found.height)),
      ),
      index,
      receiptCount: digests.length / DIGEST_BYTES,
      siblings: listSiblings(this.salts.hasher, digests, index, index + 1),
      header,
      anchor: this.anchorOf(header),
    };
  }

  /** The last height whose time is before `time`, or height 1 if there is none. */
  heightBefore(time: Nanos): number {
    let [low, high]: [number, number] = [this.chain.first, this.head.height];
    if (low > 1 && this.headAt(low).header.time >= time) throw new Problem("BLOCK_PRUNED", `${low - 1}`);
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.headAt(middle).header.time < time) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  txids(from: number, limit = PAGE_MAX): TxidsProofResponse {
    const blocks: TxidsProofResponse["blocks"][number][] = [];
    const txids: Txid[] = [];
    for (const header of this.headersFrom(from, limit)) {
      const { transactions } = stored(this.chain.block(header.height), header.height);
      if (blocks.length > 0 && txids.length + transactions.length > PAGE_TXIDS) break;
      blocks.push({ header, txidCount: transactions.length });
      for (const { txid } of transactions) txids.push(txid);
    }
    return { blocks, txids, anchor: this.anchorOf(blocks.at(-1)?.header) };
  }

  events(from: number, firstReceipt: number, viewer: Viewer): EventsProofResponse {
    const page: EventsPage = { blocks: [], receipts: [], events: [] };
    const budget = new ReadBudget();
    for (const header of this.headersFrom(from)) {
      const first = header.height === from ? firstReceipt : 0;
      const digests = this.digestsAt(header.height);
      const receiptCount = digests.length / DIGEST_BYTES;
      if (first > 0 && first >= receiptCount) {
        throw new Problem("PARAMETER_INVALID", `Invalid receipt. The block has ${receiptCount} receipts.`);
      }
      const receipts = budget.take(this.chain.receipts(header.height, first));
      const included = addReceipts(page, receipts, this.saltsAt(header.height), viewer);
      if (included === 0 && receiptCount > 0) break;
      const siblings = listSiblings(this.salts.hasher, digests, first, first + included);
      page.blocks.push({ header, receiptCount, included, siblings });
      if (first + included < receiptCount) break;
    }
    return { ...page, anchor: this.anchorOf(page.blocks.at(-1)?.header) };
  }

  private saltsAt(height: Height): SaltSource {
    return requireSaltSource(this.salts, this.chain.view, height);
  }

  private *headersFrom(from: number, limit = PAGE_MAX): Iterable<LedgerHeader> {
    const last = Math.min(this.head.height, from + limit - 1);
    for (let height = from; height <= last; height++) yield this.headAt(height).header;
  }

  private anchorOf(header: LedgerHeader | undefined): Anchor {
    const { head, salts } = this;
    if (header === undefined) return { head, path: [] };
    const position = { size: head.height, index: header.height - 1 };
    return {
      head,
      path: mountainPath(salts.hasher, position, (at) => leafOfHead(salts, this.headAt(at + 1))),
    };
  }

  private headAt(height: number): LedgerHead {
    return stored(this.chain.ledgerHead(Height.of(height)), height);
  }

  private digestsAt(height: Height): Uint8Array {
    return stored(this.chain.receiptDigests(height), height);
  }
}

/** Adds receipts while the page has room for them, and returns their number. */
function addReceipts(
  { receipts, events }: EventsPage,
  source: Iterable<Receipt>,
  salts: SaltSource,
  viewer: Viewer,
): number {
  const before = receipts.length;
  for (const receipt of source) {
    const isFull = receipts.length === PAGE_MAX || events.length + receipt.events.length > PAGE_EVENTS;
    if (isFull && receipts.length > 0) break;
    const { events: digests, ...outcome } = withPortableCode(summarise(salts, manufacturingLedger, receipt));
    receipts.push({ ...outcome, eventCount: digests.length });
    for (const [i, event] of receipt.events.entries()) {
      const proven: ProvenEvent = viewer.canSeeEvent(event)
        ? disclose(salts, outcome.cause, event)
        : { kind: "withheld", digest: must(digests[i], "the digest of an event") };
      events.push(proven);
    }
  }
  return receipts.length - before;
}

function disclose(salts: SaltSource, cause: Digest, event: Named): ProvenEvent {
  const bytes = encode(registry.eventSchema, event);
  const salt = eventSalt(salts, cause, bytes);
  return isCustom(event) ? { kind: "custom", salt, bytes } : { kind: "disclosed", salt, event };
}

function stored<T>(record: T | undefined, height: number): T {
  if (record === undefined) throw new Problem("BLOCK_PRUNED", `${height}`);
  return record;
}
