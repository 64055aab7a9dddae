/** N-423: spreads final blocks among followers, with everything that is needed to execute them. */
import {
  type ArchivedBlock,
  BLOCK_BATCHES_MAX,
  type Block,
  batchDigest,
  blockHash,
  type Chain,
  cut as cutSchema,
  type FinalityCertificate,
  finalityCertificate,
  laneBatch,
  type MessageOf,
  type PeerKey,
} from "@touchmark/consensus";
import {
  binary,
  bytesToKey,
  concatBytes,
  decode,
  digestSchema,
  type Epoch,
  encode,
  equalBytes,
  integer,
  isRejection,
  list,
  Nanos,
  SECOND,
  type Txid,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/engine";
import { isSendersFault } from "../consensus/loop.ts";
import { GOSSIP_BYTES_MAX, type GossipNetwork, type GossipResult } from "../p2p/gossip.ts";

/** L-1040: the upper bound of `blockTransactionsMax`. */
const TRANSACTIONS_MAX = 10_000;
/** Y-1: the replica accepts blocks up to this far ahead. Older blocks than this are not forwarded. */
const HEIGHTS_NEAR = 64;
/** A node that is catching up does not publish, because its peers already have those blocks. */
const PUBLISH_AGE_MAX = 10n * SECOND;

export const gossipedBlock = tuple({
  cut: cutSchema,
  finality: finalityCertificate,
  batches: list(laneBatch, 0, BLOCK_BATCHES_MAX),
  parentBlockHash: digestSchema,
  transactions: list(
    tuple({ time: Nanos.schema, length: integer(1, TRANSACTION_BYTES_MAX) }),
    0,
    TRANSACTIONS_MAX,
  ),
  /** The bodies of `transactions`, back to back. */
  bodies: binary(0, GOSSIP_BYTES_MAX),
});
export type GossipedBlock = ValueOf<typeof gossipedBlock>;

/** What a block has in addition to the consensus message `block`. */
interface BlockContent {
  readonly parentBlockHash: GossipedBlock["parentBlockHash"];
  readonly transactions: readonly { readonly time: Nanos; readonly body: Uint8Array }[];
}

export interface BlockGossipOptions {
  readonly chain: Chain;
  readonly network: GossipNetwork;
  now(): Nanos;
  bodyOf(txid: Txid): Uint8Array | undefined;
  /** M-5: the first epoch that has not ended. */
  epoch(): Epoch;
  /** N-64: false if that epoch's keys may be retired. The node then gets its blocks by catch-up. */
  trustsEpoch(): boolean;
  /** M-2: verifies the certificate, its match with the cut, and the batches. Resolves to a rejection code. */
  verify(block: MessageOf<"block">): Promise<string | undefined>;
  /** Passes a verified block and its transactions to the replica. */
  apply(from: PeerKey, block: MessageOf<"block">, bodies: readonly Uint8Array[]): void;
  /** Sends only the certificate to the connected followers, which then request the block. */
  announce(finality: FinalityCertificate): void;
}

export class BlockGossip {
  private readonly options: BlockGossipOptions;
  /** The heights that this node has forwarded or published. A block has many valid certificates. */
  private readonly relayed = new Set<number>();
  /** The content of delivered heights that this node may have to publish once they are final. */
  private readonly unpublished = new Map<number, BlockContent>();
  private deliveredHeight: number;

  constructor(height: number, options: BlockGossipOptions) {
    this.deliveredHeight = height;
    this.options = options;
  }

  async validate(from: PeerKey, bytes: Uint8Array): Promise<GossipResult> {
    const { chain, verify, apply } = this.options;
    const gossiped = decode(gossipedBlock, bytes);
    if (isRejection(gossiped)) return "MALFORMED";

    const { cut, finality, batches } = gossiped;
    const shouldIgnore = () =>
      !this.options.trustsEpoch() ||
      finality.epoch < this.options.epoch() ||
      this.relayed.has(cut.height) ||
      cut.height <= this.deliveredHeight - HEIGHTS_NEAR;
    if (shouldIgnore()) return "ignore";

    const content = contentOf(gossiped);
    if (content === undefined) return "MALFORMED";
    if (!matchesBlockHash(chain, finality, content) || !areCovered(chain, gossiped)) return "SIGNATURE";

    const block = { kind: "block", cut, finality, batches } as const;
    const epoch = this.options.epoch();
    const code = await verify(block);
    if (code !== undefined) return isSendersFault(block, code, epoch) ? "SIGNATURE" : "ignore";
    // The node may have moved on during the verification.
    if (shouldIgnore()) return "ignore";

    this.markRelayed(cut.height);
    const ahead = cut.height - this.deliveredHeight;
    const isWanted = ahead > 0 && ahead <= HEIGHTS_NEAR;
    apply(from, block, isWanted ? content.transactions.map((it) => it.body) : []);
    return "accept";
  }

  /** Collects the bodies now, because the mempool may release them before the height is final. */
  delivered({ height, horizon, parentBlockHash, transactions: ordered }: Block): void {
    const { network, now, bodyOf } = this.options;
    this.deliveredHeight = height;
    this.unpublished.delete(height - HEIGHTS_NEAR);
    if (this.relayed.has(height) || now() - horizon > PUBLISH_AGE_MAX || network.peers.length === 0) return;
    const transactions = ordered.flatMap(({ txid, time }) => {
      const body = bodyOf(txid);
      return body === undefined ? [] : [{ time, body }];
    });
    // A height that is delivered again after a restart may have no bodies.
    if (transactions.length === ordered.length) {
      this.unpublished.set(height, { parentBlockHash, transactions });
    }
  }

  /** Publishes a final block that did not arrive by gossip. */
  final(block: ArchivedBlock): void {
    const { cut, finality } = block;
    const content = this.unpublished.get(cut.height);
    this.unpublished.delete(cut.height);
    // Peers request a height that has no certificate of its own when they receive the next block.
    if (content === undefined || this.relayed.has(cut.height) || finality.height !== cut.height) return;
    this.markRelayed(cut.height);
    const bytes = encodeBlock(block, content);
    if (bytes === undefined) this.options.announce(finality);
    else this.options.network.publish("blocks", bytes);
  }

  private markRelayed(height: number): void {
    // A set iterates in insertion order, so this drops the height that was relayed first.
    const [oldest] = this.relayed.add(height);
    if (oldest !== undefined && this.relayed.size > 2 * HEIGHTS_NEAR) this.relayed.delete(oldest);
  }
}

/** Encodes a block and its transactions as one gossip message. Returns undefined if they do not fit. */
function encodeBlock(block: ArchivedBlock, content: BlockContent): Uint8Array | undefined {
  const transactions = content.transactions.map(({ time, body }) => ({ time, length: body.length }));
  const size = transactions.reduce((sum, it) => sum + it.length, 0);
  const hasTooMany = block.batches.length > BLOCK_BATCHES_MAX || transactions.length > TRANSACTIONS_MAX;
  if (hasTooMany || size > GOSSIP_BYTES_MAX) return undefined;
  const bodies = concatBytes(...content.transactions.map((it) => it.body));
  const { cut, finality, batches } = block;
  const { parentBlockHash } = content;
  const bytes = encode(gossipedBlock, { cut, finality, batches, parentBlockHash, transactions, bodies });
  return bytes.length > GOSSIP_BYTES_MAX ? undefined : bytes;
}

/** Splits the concatenated `bodies` into transactions. Returns undefined if their lengths do not add up. */
function contentOf({
  parentBlockHash,
  transactions: entries,
  bodies,
}: GossipedBlock): BlockContent | undefined {
  let end = 0;
  const transactions = entries.map(({ time, length }) => {
    end += length;
    return { time, body: bodies.subarray(end - length, end) };
  });
  return end === bodies.length ? { parentBlockHash, transactions } : undefined;
}

/** Whether the transactions are exactly those that the certificate signs, in the same order. */
function matchesBlockHash(chain: Chain, finality: FinalityCertificate, content: BlockContent): boolean {
  const { parentBlockHash, transactions } = content;
  const entries = transactions.map(({ time, body }) => ({ time, txid: chain.hasher.sha256(body) }));
  const hash = blockHash(chain, finality.epoch, finality.digest, parentBlockHash, entries);
  return equalBytes(hash, finality.blockHash);
}

/** Whether every batch is on a hash chain that ends at one of the cut's tips. */
function areCovered(chain: Chain, { cut, batches }: GossipedBlock): boolean {
  const unvisited = new Map(batches.map((it) => [bytesToKey(batchDigest(chain, it)), it]));
  if (unvisited.size < batches.length) return false;
  for (const tip of cut.tips) {
    let key = bytesToKey(tip.digest);
    for (let batch = unvisited.get(key); batch !== undefined; batch = unvisited.get(key)) {
      unvisited.delete(key);
      key = bytesToKey(batch.prev);
    }
  }
  return unvisited.size === 0;
}
