import {
  type Block,
  type Chain,
  type Cut,
  cut as cutSchema,
  type LaneBatch,
  laneBatchBody,
  type Message,
} from "@touchmark/consensus";
import {
  bytesToKey,
  concatBytes,
  type Digest,
  domainDigest,
  type Epoch,
  encode,
  equalBytes,
  type SignatureVerifier,
  u64ToBytes,
} from "@touchmark/core";

/** The first time that a correct host sent a batch of its own lane. */
export interface OwnSend {
  readonly host: number;
  readonly incarnation: number;
  readonly at: bigint;
  readonly order: number;
  /** The highest horizon that the host had delivered at that time. */
  readonly horizon: bigint;
  /** The highest clock reading observed on the host up to that time. */
  readonly clockSeen: bigint;
}

/** A batch observed on the network. Equal batches share one instance. */
export class SeenBatch {
  readonly batch: LaneBatch;
  readonly lane: string;
  own: OwnSend | undefined;
  private readonly chain: Chain;
  private cachedDigest: Digest | undefined;
  private txKeys: readonly string[] | undefined;

  constructor(chain: Chain, batch: LaneBatch, lane: string) {
    this.chain = chain;
    this.batch = batch;
    this.lane = lane;
  }

  get digest(): Digest {
    this.cachedDigest ??= digestOfBatch(this.chain, this.batch);
    return this.cachedDigest;
  }

  /** The txids of its sightings as map keys, in batch order. */
  get transactions(): readonly string[] {
    this.txKeys ??= this.batch.sightings.map((it) => bytesToKey(it.txid));
    return this.txKeys;
  }
}

function isSameBatch(a: LaneBatch, b: LaneBatch): boolean {
  if (a.epoch !== b.epoch || a.head !== b.head || a.sightings.length !== b.sightings.length) return false;
  if (!equalBytes(a.prev, b.prev)) return false;
  return a.sightings.every((it, i) => {
    const other = b.sightings[i];
    return other !== undefined && it.timestamp === other.timestamp && equalBytes(it.txid, other.txid);
  });
}

/** Every batch sent in the run, indexed by lane and sequence number. */
export class Batches {
  private readonly chain: Chain;
  private readonly lanes = new Map<string, Map<number, SeenBatch[]>>();
  private readonly byObject = new WeakMap<LaneBatch, SeenBatch>();

  constructor(chain: Chain) {
    this.chain = chain;
  }

  addAll(message: Message): void {
    if (message.kind === "batch") this.add(message.batch);
    else if (message.kind === "block") for (const batch of message.batches) this.add(batch);
    else if (message.kind === "evidence") {
      this.add(message.first);
      if (message.second !== undefined) this.add(message.second);
    }
  }

  add(batch: LaneBatch): SeenBatch {
    const known = this.byObject.get(batch);
    if (known !== undefined) return known;

    const lane = bytesToKey(batch.lane);
    const bySeq = this.lanes.get(lane) ?? new Map<number, SeenBatch[]>();
    this.lanes.set(lane, bySeq);
    const others = bySeq.get(batch.seq) ?? [];
    bySeq.set(batch.seq, others);

    let seen = others.find((it) => isSameBatch(it.batch, batch));
    if (seen === undefined) {
      seen = new SeenBatch(this.chain, batch, lane);
      others.push(seen);
    }
    this.byObject.set(batch, seen);
    return seen;
  }

  find(lane: string, seq: number, digest: Uint8Array): SeenBatch | undefined {
    return this.lanes
      .get(lane)
      ?.get(seq)
      ?.find((it) => equalBytes(it.digest, digest));
  }

  /** Finds the lane that contains a batch. A cut does not say which joiner a tip belongs to. */
  laneOf(seq: number, digest: Uint8Array): string | undefined {
    for (const lane of this.lanes.keys()) if (this.find(lane, seq, digest) !== undefined) return lane;
    return undefined;
  }

  /** The lanes of correct validators that sent at least one batch, sorted by key. */
  get ownLanes(): readonly string[] {
    const isOwned = (lane: string): boolean => this.ownOf(lane).length > 0;
    return [...this.lanes.keys()].filter(isOwned).sort((a, b) => (a < b ? -1 : 1));
  }

  /** The batches that the lane's owner sent, sorted by sequence number and then by send order. */
  ownOf(lane: string): readonly (SeenBatch & { readonly own: OwnSend })[] {
    return [...(this.lanes.get(lane)?.values() ?? [])]
      .flat()
      .filter(isOwn)
      .sort((a, b) => a.batch.seq - b.batch.seq || a.own.order - b.own.order);
  }
}

function isOwn(seen: SeenBatch): seen is SeenBatch & { readonly own: OwnSend } {
  return seen.own !== undefined;
}

/** Digests are reimplemented here so that the checker does not inherit a hashing bug from the replica. */
function digestOfBatch(chain: Chain, batch: LaneBatch): Digest {
  const { epoch, lane, seq, prev, head, sightings } = batch;
  const body = encode(laneBatchBody, { epoch, lane, seq, prev, head, sightings });
  return domainDigest(chain.hasher, { type: "batch", chainId: chain.chainId, epoch }, body);
}

/** Whether the lane's owner signed the batch. */
export function isSigned(chain: Chain, verifier: SignatureVerifier, batch: LaneBatch): boolean {
  const { lane: publicKey, signature } = batch;
  return verifier.verify({
    algorithm: "ed25519",
    publicKey,
    message: digestOfBatch(chain, batch),
    signature,
  });
}

export function digestOfCut(chain: Chain, epoch: Epoch, cut: Cut): Digest {
  return domainDigest(chain.hasher, { type: "cut", chainId: chain.chainId, epoch }, encode(cutSchema, cut));
}

/** Recomputes a block hash from the cut digest, the parent's block hash and the (txid, time) pairs. */
export function hashOfBlock(
  chain: Chain,
  block: Pick<Block, "epoch" | "transactions">,
  digest: Digest,
  parent: Digest,
): Digest {
  const { epoch, transactions } = block;
  const { chainId, hasher } = chain;
  const entries = transactions.flatMap(({ txid, time }) => [txid, u64ToBytes(time)]);
  const count = u64ToBytes(BigInt(transactions.length));
  const root = domainDigest(hasher, { type: "order", chainId, epoch }, concatBytes(count, ...entries));
  return domainDigest(hasher, { type: "block", chainId, epoch }, concatBytes(digest, parent, root));
}
