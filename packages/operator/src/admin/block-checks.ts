/** The checks of stored blocks that need no execution. Each returns what differs, or undefined. */
import { blockHash, Committee, MessageVerifier, namesNextSet, type ValidatorKey } from "@touchmark/consensus";
import { bytesToHex, encode, equalBytes, Height, isRejection, must, type Schema } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { equalKeyLists } from "@touchmark/node/consensus/committees";
import type { DeliveredBlock } from "@touchmark/node/execution/block-history";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import {
  type BlockRecord,
  firstStoredHeight,
  type OutcomeRecord,
  outcomeRecord,
  readRecord,
  tables,
} from "@touchmark/node/execution/tables";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  type AppliedBlock,
  blockTimeOf,
  type Chain,
  encodeEvents,
  encodeReceipts,
  type LedgerHead,
  ledgerHead,
  nextHead,
  type Receipt,
  receiptDigests,
  receiptsRoot,
  SINGLETON_KEY,
  type StateView,
  storedSchemas,
  txidsDigest,
} from "@touchmark/state";
import type { StoppedChain } from "./databases.ts";

export interface HeightRange {
  readonly from: Height;
  readonly to: Height;
}

/** The heights from `from` to `to`, inclusive. Undefined if there are none. */
export function rangeOf(from: number, to: number): HeightRange | undefined {
  return from <= to ? { from: Height.of(from), to: Height.of(to) } : undefined;
}

/** What the execution of a block has produced, apart from the state. */
export interface BlockResults {
  readonly outcome: OutcomeRecord;
  readonly head: LedgerHead;
  readonly receipts: readonly Receipt[];
}

/** Reads a block's outcome, ledger head and receipts. Undefined if the outcome or the head is not stored. */
export function storedResults(blocks: StoppedChain["blocks"], height: Height): BlockResults | undefined {
  const outcome = blocks.outcome(height);
  const head = blocks.ledgerHead(height);
  return outcome && head && { outcome, head, receipts: [...blocks.receipts(height)] };
}

type EncodedResults = Pick<AppliedBlock, "encodedReceipts" | "encodedEvents" | "receiptDigests">;

/**
 * N-1061: follows the ledger headers (L-34) of consecutive blocks. Each header commits to its block's receipts and
 * events, and to the previous header. The results are therefore authentic once a certified state has the last header.
 */
export class HeaderChain {
  /** The head of the last accepted block. */
  head: LedgerHead | undefined;
  private readonly chain: Chain;
  private readonly state: StateView;
  private readonly schemas = storedSchemas(nodeLedger);

  /** `state` is that of the last block. */
  constructor(chain: Chain, state: StateView) {
    this.chain = chain;
    this.state = state;
  }

  encode({ outcome, receipts }: BlockResults): EncodedResults {
    const salts = requireSaltSource(this.chain, this.state, outcome.height);
    return {
      ...encodeReceipts(
        this.schemas,
        receipts,
        receipts.map((it) => encodeEvents(nodeLedger.registry, it.events)),
      ),
      receiptDigests: receiptDigests(salts, nodeLedger, receipts),
    };
  }

  check(block: BlockRecord, { outcome, head, receipts }: BlockResults, encoded: EncodedResults) {
    const { height, epoch, blockHash: hash, transactions } = block;
    const fields = {
      height,
      blockHash: hash,
      receiptsRoot: receiptsRoot(this.chain, encoded.receiptDigests),
    };
    const txids = transactions.map((it) => it.txid);
    const header = { ...fields, txidsDigest: txidsDigest(this.chain, txids) };
    // If the earlier blocks are pruned, only the following headers confirm the other fields.
    const expected =
      this.head === undefined && height > 1
        ? { ...head, header: { ...head.header, ...header } }
        : nextHead(this.chain, this.head, { ...header, time: blockTimeOf(block) });
    const counts = { receipts: receipts.length, events: encoded.encodedEvents.length };
    return (
      compareDigests("the receipts root", outcome.receiptsRoot, fields.receiptsRoot) ??
      compareOutcomes(outcome, { ...outcome, ...fields, ...counts, epoch }) ??
      compareRecords("the ledger header", ledgerHead.value, head, expected)
    );
  }

  /** Call after the last block. */
  checkEnd(): string | undefined {
    const expected = this.state.get(ledgerHead, SINGLETON_KEY);
    return (
      this.head && compareRecords("the ledger header", ledgerHead.value, this.head, must(expected, "a head"))
    );
  }
}

/** N-110: compares consecutive stored blocks with their certificates. */
export class BlockChecker {
  certificates = 0;
  /** The height of the latest verified certificate, which covers all earlier heights. */
  certifiedTo = Height.of(0);
  private readonly stored: StoppedChain;
  private readonly headers: HeaderChain;
  /** The set that must sign the next certificate. Only a certificate changes it, because blocks can be forged. */
  private signers: readonly ValidatorKey[] | undefined;

  /** `state` follows the last block that is not executed. */
  constructor(stored: StoppedChain, state: StateView) {
    this.stored = stored;
    this.headers = new HeaderChain(stored.start.chain, state);
    if (firstStoredHeight(stored.source) === 1) this.signers = stored.start.genesis.validators;
  }

  /** Call when a certified state takes over. The stored outcomes before it must not choose its validators. */
  continueFrom(height: Height): void {
    this.certifiedTo = height;
    this.signers = undefined;
  }

  /** N-1061: checks the next block. `isLast` says that the state of the constructor follows it. */
  checkUnexecuted({ block, bodies }: DeliveredBlock, isLast: boolean): string | undefined {
    const { blocks } = this.stored;
    const { height } = block;
    const results = storedResults(blocks, height);
    if (results === undefined) return "the execution outcome is missing";

    const encoded = this.headers.encode(results);
    const mismatch = this.checkOrder(block, bodies) ?? this.headers.check(block, results, encoded);
    this.headers.head = results.head;

    const digests = blocks.receiptDigests(height) ?? new Uint8Array();
    return (
      mismatch ??
      this.checkReceipts(height, encoded) ??
      (equalBytes(digests, encoded.receiptDigests) ? undefined : "the digests of the receipts differ") ??
      this.checkNextSet(results.outcome) ??
      this.checkFinality(block, results.outcome) ??
      (isLast ? this.headers.checkEnd() : undefined)
    );
  }

  /** The txid commits to each transaction's bytes, and the block hash commits to their order. */
  checkOrder(block: BlockRecord, bodies: readonly Uint8Array[]): string | undefined {
    const { start, blocks } = this.stored;
    const { height, epoch, digest, parentBlockHash, transactions } = block;
    const badIndex = transactions.findIndex(({ txid }, i) => {
      return !equalBytes(nativeHasher.sha256(must(bodies[i], "a transaction body")), txid);
    });
    if (badIndex >= 0) return `the body of transaction ${badIndex} does not match its txid`;
    const previousHash = height === 1 ? start.genesis.digest : blocks.block(Height.of(height - 1))?.blockHash;
    const hash = blockHash(start.chain, epoch, digest, parentBlockHash, transactions);
    return (
      (previousHash && compareDigests("the parent hash", parentBlockHash, previousHash)) ??
      compareDigests("the block hash", block.blockHash, hash)
    );
  }

  checkReceipts(height: Height, { encodedReceipts, encodedEvents }: EncodedResults): string | undefined {
    const { blocks } = this.stored;
    return (
      compareItems("receipt", [...blocks.encodedReceipts(height)], encodedReceipts) ??
      compareItems("event", [...blocks.encodedEvents(height)], encodedEvents)
    );
  }

  checkFinality(
    { height, digest, blockHash: hash }: BlockRecord,
    outcome: OutcomeRecord,
  ): string | undefined {
    const { validators, nextValidators, stateRoot } = outcome;
    const { source, start } = this.stored;
    this.signers ??= validators;

    const finality = readRecord(source, tables.finalities, height);
    if (finality === undefined) return undefined;
    this.certificates++;

    const mismatch =
      compareDigests("the certified cut", digest, finality.digest) ??
      compareDigests("the certified block", hash, finality.blockHash) ??
      compareDigests("the certified state", stateRoot, finality.stateRoot);
    if (mismatch !== undefined) return mismatch;

    if (!equalKeyLists(validators, this.signers)) {
      return "the previous validator set did not certify the change to this one";
    }
    if (finality.nextValidatorsHash !== undefined) this.signers = nextValidators ?? validators;

    const committeeOf = () => new Committee(finality.epoch, validators);
    const verifier = new MessageVerifier(start.chain, committeeOf, nativeVerifier);
    const result = verifier.verify({ kind: "finality", finality });
    if (isRejection(result)) return `the certificate is not signed by the validator set: ${result}`;

    this.certifiedTo = height;
    return undefined;
  }

  /** Without execution, only the certificate confirms the next set of a stored outcome. */
  private checkNextSet({ height, validators, nextValidators = validators }: OutcomeRecord) {
    const { source, start } = this.stored;
    const finality = readRecord(source, tables.finalities, height);
    if (finality?.nextValidatorsHash === undefined || namesNextSet(start.chain, finality, nextValidators)) {
      return undefined;
    }
    return "the certificate names another validator set for the next epoch";
  }
}

function compareRecords<T>(label: string, schema: Schema<T>, stored: T, expected: T): string | undefined {
  return equalBytes(encode(schema, stored), encode(schema, expected)) ? undefined : `${label} differs`;
}

/** Consensus takes its validator sets from the stored outcomes. */
export function compareOutcomes(stored: OutcomeRecord, expected: OutcomeRecord): string | undefined {
  return compareRecords("the stored execution outcome", outcomeRecord, stored, expected);
}

export function compareDigests(label: string, stored: Uint8Array, expected: Uint8Array): string | undefined {
  return equalBytes(stored, expected)
    ? undefined
    : `${label} is stored as ${bytesToHex(stored)}, expected ${bytesToHex(expected)}`;
}

function compareItems(name: string, stored: readonly Uint8Array[], expected: readonly Uint8Array[]) {
  const at = expected.findIndex((it, i) => !equalBytes(it, stored[i] ?? new Uint8Array()));
  if (at >= 0) return `${name} ${at} differs`;
  return stored.length > expected.length ? `${name} ${expected.length} differs` : undefined;
}
