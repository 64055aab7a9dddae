import { blockHash, Committee, type FinalityCertificate, MessageVerifier } from "@touchmark/consensus";
import { bytesToHex, type Digest, equalBytes, Height, isRejection, must } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import type { AppliedBlock } from "@touchmark/state";
import { type ChainGenesis, toValidatorKeys } from "../execution/chain-genesis.ts";
import { type BlockRecord, itemsIn, recordIn, tables } from "../execution/tables.ts";
import { openState } from "../storage/open-state.ts";
import { beginReplay } from "./bases.ts";
import type { Replay } from "./replay.ts";
import { storedBlock } from "./replay.ts";
import { type Difference, SenderCheck } from "./sender-check.ts";
import { type StoppedChain, stoppedChain } from "./stopped-chain.ts";

export interface VerifyAsk {
  readonly home: string;
  /** A state to begin from, where the node has no blocks from the genesis on. */
  readonly snapshot: string | undefined;
  /** Whether the senders' signatures are judged too, for which the certificates stand otherwise. */
  readonly withSenders: boolean;
}

export interface VerifySummary {
  /** The height of the state from which blocks were executed again. */
  readonly from: Height;
  readonly to: Height;
  readonly transactions: number;
  /** Heights whose own certificate was judged. */
  readonly certificates: number;
  /** The newest of them, which vouches for all before it. */
  readonly certifiedTo: Height;
  /** Senders' signatures that were judged. */
  readonly signatures: number;
  readonly seconds: number;
  /** The first height that differs; nothing behind it is looked at. */
  readonly difference: Difference | undefined;
}

export interface VerifyProgress {
  readonly height: Height;
  readonly to: Height;
  readonly blocksPerSecond: number;
}

const TOLD_EVERY_MS = 1_000;

/** A height is certified while the next ones are decided (P-2): so the last few may still be without. */
const UNCERTIFIED_MAX = 16;

/**
 * N-110: executes every stored block again, and compares what it comes to with what is stored: contents, block hash,
 * receipts, roots, the certificate with its signatures, and in the end the leaves. The sets that sign follow from the
 * replay itself. So from the genesis on q of each set are believed for the order alone, and for who sent it, if not asked.
 */
export async function verifyChain(
  ask: VerifyAsk,
  told: (progress: VerifyProgress) => void,
): Promise<VerifySummary> {
  const chain = await stoppedChain(ask.home);
  try {
    const { start, source } = chain;
    // L-23: whatever is replayed, the leaves that are here must be those of the last block.
    const { head } = openState(start.chain, source);
    const replay = await beginReplay({
      start,
      source,
      snapshot: ask.snapshot,
      to: head.height,
      from: "oldest",
    });
    const senders = ask.withSenders ? new SenderCheck(start.chain.chainId) : undefined;
    try {
      return await new Verifier(chain, replay, senders).run(head.height, told);
    } finally {
      await senders?.close();
      await replay.close();
    }
  } finally {
    await chain.close();
  }
}

class Verifier {
  private readonly start: ChainGenesis;
  private readonly source: StoppedChain["source"];
  private readonly replay: Replay;
  private readonly senders: SenderCheck | undefined;
  private transactions = 0;
  private certificates = 0;
  private certifiedTo: Height;

  constructor({ start, source }: StoppedChain, replay: Replay, senders: SenderCheck | undefined) {
    this.start = start;
    this.source = source;
    this.replay = replay;
    this.senders = senders;
    this.certifiedTo = replay.height;
  }

  async run(to: Height, told: (progress: VerifyProgress) => void): Promise<VerifySummary> {
    const from = this.replay.height;
    const begun = performance.now();
    let toldAt = begun;
    let what = this.checkState(from);
    let height = from;
    while (what === undefined && this.senders?.first === undefined && height < to) {
      height = Height.of(height + 1);
      const { block, contents } = storedBlock(this.source, height);
      what = this.check(block, contents);
      if (what === undefined) await this.senders?.take(height, contents);
      const now = performance.now();
      if (now < toldAt + TOLD_EVERY_MS) continue;
      toldAt = now;
      told({ height, to, blocksPerSecond: Math.round((1_000 * (height - from)) / (now - begun)) });
    }
    await this.senders?.end();
    const seconds = Math.round(performance.now() - begun) / 1_000;
    // Senders are judged where nothing else differs: so whatever they didn't sign comes before what does.
    const difference = this.senders?.first ?? (what === undefined ? this.uncertified(to) : { height, what });
    return {
      from,
      to,
      transactions: this.transactions,
      certificates: this.certificates,
      certifiedTo: this.certifiedTo,
      signatures: this.senders?.count ?? 0,
      seconds,
      difference,
    };
  }

  /** Anybody can make up blocks that nobody has signed. */
  private uncertified(to: Height): Difference | undefined {
    if (to - this.certifiedTo <= UNCERTIFIED_MAX) return undefined;
    const what = "no certificate vouches for it, nor for any height behind it";
    return { height: Height.of(this.certifiedTo + 1), what };
  }

  /** What the replay begins from must be what this chain came to there. */
  private checkState(height: Height): string | undefined {
    const outcome =
      recordIn(this.source, tables.outcomes, height) ?? recordIn(this.source, tables.adopted, height);
    if (outcome === undefined) return undefined;
    return differs("the state root", outcome.stateRoot, this.replay.state.head.root);
  }

  private check(block: BlockRecord, contents: readonly Uint8Array[]): string | undefined {
    const { height } = block;
    const outcome = recordIn(this.source, tables.outcomes, height);
    if (outcome === undefined) return "its outcome is missing";
    const fault = this.checkOrder(block, contents);
    if (fault !== undefined) return fault;
    const applied = this.replay.apply(block, contents);
    this.transactions += contents.length;
    const stored = [...itemsIn(this.source, tables.receipts, height, outcome.receipts)];
    const receipt = applied.encodedReceipts.findIndex(
      (it, i) => !equalBytes(it, stored[i] ?? new Uint8Array()),
    );
    return (
      differs("the state root", outcome.stateRoot, applied.stateRoot) ??
      differs("the receipts' root", outcome.receiptsRoot, applied.receiptsRoot) ??
      (receipt >= 0 || stored.length !== applied.encodedReceipts.length
        ? `receipt ${receipt} differs`
        : undefined) ??
      this.checkFinality(block, applied)
    );
  }

  /** What was signed covers each transaction's bytes by its txid, and the whole order by the block's hash. */
  private checkOrder(block: BlockRecord, contents: readonly Uint8Array[]): string | undefined {
    const { height, epoch, digest, parentBlockHash, transactions } = block;
    const other = transactions.findIndex(({ txid }, i) => {
      return !equalBytes(nativeHasher.sha256(must(contents[i], "a content")), txid);
    });
    if (other >= 0) return `the content of transaction ${other} isn't the one that was ordered`;
    const before =
      height === 1
        ? this.start.genesis.digest
        : recordIn(this.source, tables.blocks, Height.of(height - 1))?.blockHash;
    return (
      (before && differs("the parent's hash", parentBlockHash, before)) ??
      differs(
        "the block's hash",
        block.blockHash,
        blockHash(this.start.chain, epoch, digest, parentBlockHash, transactions),
      )
    );
  }

  private checkFinality(
    { height, digest, blockHash: hash }: BlockRecord,
    applied: AppliedBlock,
  ): string | undefined {
    const finality = recordIn(this.source, tables.finalities, height);
    if (finality === undefined) return undefined;
    this.certificates++;
    const fault =
      differs("the certified cut", digest, finality.digest) ??
      differs("the certified block", hash, finality.blockHash) ??
      differs("the certified state", applied.stateRoot, finality.stateRoot) ??
      this.checkSigners(finality, applied);
    if (fault === undefined) this.certifiedTo = height;
    return fault;
  }

  private checkSigners(finality: FinalityCertificate, { validators }: AppliedBlock): string | undefined {
    const committeeOf = () => new Committee(finality.epoch, toValidatorKeys(validators));
    const verifier = new MessageVerifier(this.start.chain, committeeOf, nativeVerifier);
    const judged = verifier.verify({ kind: "finality", finality });
    return isRejection(judged) ? `the certificate isn't signed by its set: ${judged}` : undefined;
  }
}

function differs(what: string, stored: Digest | Uint8Array, found: Uint8Array): string | undefined {
  return equalBytes(stored, found)
    ? undefined
    : `${what} is stored as ${bytesToHex(stored)}, and is ${bytesToHex(found)}`;
}
