import {
  type ArchivedBlock,
  type Block,
  batchDigest,
  blockHash,
  Committee,
  cutDigest,
  finalDigest,
  type LaneBatch,
  MessageVerifier,
} from "@touchmark/consensus";
import {
  decode,
  Epoch,
  encode,
  equalBytes,
  Height,
  isRejection,
  must,
  Nanos,
  SECOND,
  Seq,
  toDigest,
  toTxid,
} from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { expect, test } from "vitest";
import { BlockGossip, type GossipedBlock, gossipedBlock } from "../../src/gossip/block-gossip.ts";
import { keyOf, signerOf } from "../p2p/nodes.ts";

const CHAIN = { chainId: "chain", hasher: nativeHasher };
const NOW = Nanos.of(1_000n * SECOND);
const ZERO = toDigest(new Uint8Array(32));
const [VALIDATOR, OUTSIDER, PEER] = [1, 2, keyOf(9)];
const BODIES = [Uint8Array.of(1, 2, 3), Uint8Array.of(4, 5)];

function batchAfter(previous: LaneBatch | undefined, head: Nanos = NOW): LaneBatch {
  const prev = previous === undefined ? ZERO : batchDigest(CHAIN, previous);
  const seq = Seq.of((previous?.seq ?? 0) + 1);
  const batch = { epoch: Epoch.of(0), lane: keyOf(VALIDATOR), seq, prev, head, sightings: [] };
  return { ...batch, signature: signerOf(VALIDATOR).sign(batchDigest(CHAIN, batch)) };
}

interface FinalBlock {
  readonly block: Block;
  readonly archived: ArchivedBlock;
  readonly bodies: readonly Uint8Array[];
}

/** A block of a chain with one validator. */
function finalBlock(at: number, { signer = VALIDATOR, epochNumber = 0, bodies = BODIES } = {}): FinalBlock {
  const [height, epoch, first] = [Height.of(at), Epoch.of(epochNumber), batchAfter(undefined)];
  const second = batchAfter(first);
  const cut = {
    height,
    parent: ZERO,
    horizon: NOW,
    tips: [{ seq: second.seq, digest: batchDigest(CHAIN, second) }],
  };
  const digest = cutDigest(CHAIN, epoch, cut);
  const transactions = bodies.map((it) => ({
    txid: toTxid(nativeHasher.sha256(it)),
    time: NOW,
    expired: false,
  }));
  const hashes = { epoch, height, digest, blockHash: blockHash(CHAIN, epoch, digest, ZERO, transactions) };
  const body = {
    ...hashes,
    stateRoot: ZERO,
    validatorsSince: Epoch.min,
    nextValidatorsHash: ZERO,
    liveHash: undefined,
  };
  const validator = must(new Committee(epoch, [keyOf(signer)]).indexes[0], "an index");
  const signers = [{ validator, signature: signerOf(signer).sign(finalDigest(CHAIN, body)) }];
  const times = { horizon: NOW, timersUntil: NOW };
  return {
    block: { ...hashes, ...times, cut, parentBlockHash: ZERO, transactions, isCheckpoint: false },
    archived: { cut, finality: { ...body, signers }, batches: [first, second] },
    bodies,
  };
}

/** A follower in epoch 0, which predicts that epoch 1 has the same validator. */
class Node {
  readonly published: Uint8Array[] = [];
  readonly announced: number[] = [];
  readonly applied: { readonly height: number; readonly bodies: readonly Uint8Array[] }[] = [];
  readonly gossip: BlockGossip;
  now = NOW;
  epoch = Epoch.of(0);
  trustsEpoch = true;
  private bodies: readonly Uint8Array[] = [];

  constructor(height = 0) {
    const committeeOf = (epoch: Epoch) => (epoch <= 1 ? new Committee(epoch, [keyOf(VALIDATOR)]) : undefined);
    const verifier = new MessageVerifier(CHAIN, committeeOf, nativeVerifier);
    this.gossip = new BlockGossip(height, {
      chain: CHAIN,
      network: { peers: [PEER], publish: (_topic, bytes) => this.published.push(bytes) },
      now: () => this.now,
      epoch: () => this.epoch,
      trustsEpoch: () => this.trustsEpoch,
      bodyOf: (txid) => this.bodies.find((it) => equalBytes(nativeHasher.sha256(it), txid)),
      verify(block) {
        const verified = verifier.verify(block);
        return Promise.resolve(isRejection(verified) ? verified.code : undefined);
      },
      apply: (_from, { cut }, bodies) => this.applied.push({ height: cut.height, bodies }),
      announce: (finality) => this.announced.push(finality.height),
    });
  }

  finalise({ block, archived, bodies }: FinalBlock): this {
    this.bodies = bodies;
    this.gossip.delivered(block);
    this.gossip.final(archived);
    return this;
  }
}

function messageOf(block: FinalBlock): Uint8Array {
  return must(new Node().finalise(block).published[0], "a published block");
}

test("M-5, N-423 a block of an ended epoch is not forwarded, and does not suppress the real one", async () => {
  const node = new Node();
  node.epoch = Epoch.of(1);
  expect(await node.gossip.validate(PEER, messageOf(finalBlock(5)))).toBe("ignore");
  expect(node.applied).toEqual([]);
  expect(await node.gossip.validate(PEER, messageOf(finalBlock(5, { epochNumber: 1 })))).toBe("accept");
});

test("N-64, N-423 a node that has missed a change neither keeps nor forwards a block of its old set", async () => {
  const node = new Node();
  node.trustsEpoch = false;
  expect(await node.gossip.validate(PEER, messageOf(finalBlock(5)))).toBe("ignore");
  expect(node.applied).toEqual([]);
});

type Change = (block: GossipedBlock) => Partial<GossipedBlock>;

test.each<[string, Change]>([
  ["a changed body", (it) => ({ bodies: it.bodies.with(0, 9) })],
  ["a missing transaction", (it) => ({ transactions: it.transactions.slice(1), bodies: it.bodies.slice(3) })],
  [
    "a changed time",
    (it) => ({ transactions: it.transactions.map((one) => ({ ...one, time: Nanos.of(1n) })) }),
  ],
  ["trailing bytes", (it) => ({ bodies: Uint8Array.of(...it.bodies, 0) })],
  ["another cut", (it) => ({ cut: { ...it.cut, horizon: Nanos.of(1n) } })],
  ["another state root", (it) => ({ finality: { ...it.finality, stateRoot: it.finality.digest } })],
  [
    "a signed batch that the cut does not cover",
    (it) => ({ batches: [...it.batches, batchAfter(it.batches[1])] }),
  ],
  ["a repeated batch", (it) => ({ batches: [...it.batches, ...it.batches] })],
  [
    "an unsigned batch",
    (it) => ({ batches: it.batches.map((one) => ({ ...one, signature: new Uint8Array(64) })) }),
  ],
])("N-423 a block with %s is rejected, and does not suppress the real block", async (_, change) => {
  const [node, bytes] = [new Node(), messageOf(finalBlock(1))];
  const block = decode(gossipedBlock, bytes);
  if (isRejection(block)) throw new Error(block.code);
  const forged = encode(gossipedBlock, { ...block, ...change(block) });
  expect(["SIGNATURE", "MALFORMED"]).toContain(await node.gossip.validate(PEER, forged));
  expect(node.applied).toEqual([]);
  expect(await node.gossip.validate(PEER, bytes)).toBe("accept");
  expect(node.applied).toEqual([{ height: 1, bodies: BODIES }]);
});

test("N-423 a certificate of unknown signers is a fault in the current epoch, and is ignored in later epochs", async () => {
  const node = new Node();
  const messages = [0, 1, 2].map((epochNumber) =>
    messageOf(finalBlock(1, { signer: OUTSIDER, epochNumber })),
  );
  const results = await Promise.all(
    [...messages, Uint8Array.of(7)].map((it) => node.gossip.validate(PEER, it)),
  );
  expect(results).toEqual(["SIGNATURE", "ignore", "ignore", "MALFORMED"]);
  expect(node.applied).toEqual([]);
});

test("N-423 a height is forwarded once, an old one not at all, and the bodies of a distant one are not kept", async () => {
  const node = new Node(100);
  const messages = [101, 101, 36, 37, 165].map((it) => messageOf(finalBlock(it)));
  const results = await Promise.all(messages.map((it) => node.gossip.validate(PEER, it)));
  expect(results).toEqual(["accept", "ignore", "ignore", "accept", "accept"]);
  expect(node.applied.map((it) => it.bodies.length)).toEqual([2, 0, 0]);
});

test("N-423 a node publishes only recent blocks that it did not receive by gossip", async () => {
  const node = new Node();
  await node.gossip.validate(PEER, messageOf(finalBlock(1)));
  expect(node.finalise(finalBlock(1)).published).toHaveLength(0);
  expect(node.finalise(finalBlock(2)).published).toHaveLength(1);
  node.now = Nanos.of(NOW + 11n * SECOND);
  expect(node.finalise(finalBlock(3)).published).toHaveLength(1);
});

test("N-423 only the certificate of a block above the size limit is sent", () => {
  const body = new Uint8Array(60_000);
  const node = new Node().finalise(finalBlock(1, { bodies: Array.from({ length: 70 }, () => body) }));
  expect([node.published, node.announced]).toEqual([[], [1]]);
});
