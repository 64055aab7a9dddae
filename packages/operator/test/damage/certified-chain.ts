/** A small home directory with real certificates, lanes and a WAL, built without running consensus. */

import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  batchDigest,
  blockHash,
  type Cut,
  cutDigest,
  type FinalityCertificate,
  finalDigest,
  isValidatorIndex,
  type LaneBatch,
  laneBatch,
  type WalRecord,
} from "@touchmark/consensus";
import { type Digest, encode, equalBytes, type Height, type Id, must, ZERO_DIGEST } from "@touchmark/core";
import { renderConfig } from "@touchmark/node/config/config";
import { homePaths } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { laneHeaderOf } from "@touchmark/node/execution/lane-history";
import { createWal } from "@touchmark/node/storage/wal/offline-wal";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { advanceTime, GENESIS } from "../../../services/test/api/node.ts";
import { printUnit } from "../../../services/test/api/print-unit.ts";
import {
  batchOf,
  ChainBuilder,
  type FullBlock,
  finalityOf,
  signerOf,
  validatorName,
} from "../../../services/test/test-chain.ts";
import { emptyHome } from "../admin/signed-home.ts";

const VALIDATORS = [0, 1, 2, 3].map((index) => signerOf(validatorName(index)));
const QUORUM = 3;
const PAYMENT_BLOCKS = 6;
/** More than one chunk of bodies and receipts. */
const PAYMENTS_PER_BLOCK = 36;

export interface CertifiedChain {
  readonly home: string;
  readonly builder: ChainBuilder;
  readonly height: Height;
  readonly unit: Id<"unit">;
  /** The first and the last payment of each block of payments. */
  readonly payments: readonly { readonly height: Height; readonly bytes: Uint8Array }[];
}

class ChainWriter {
  readonly builder = new ChainBuilder(GENESIS);
  readonly walRecords: WalRecord[] = [];
  executor: BlockExecutor;
  private parent: { readonly digest: Digest; readonly blockHash: Digest };
  private tip: Digest = ZERO_DIGEST;

  constructor(executor: BlockExecutor) {
    const { digest } = this.builder.start.genesis;
    this.executor = executor;
    this.parent = { digest, blockHash: digest };
  }

  commit(bodies: readonly Uint8Array[] = []): Promise<Height> {
    return this.commitBlock(this.builder.block(bodies));
  }

  commitBlock({ block: draft, bodies }: FullBlock): Promise<Height> {
    const { chain } = this.builder.start;
    const { epoch, height, horizon, transactions } = draft;
    const batch = this.nextBatch(draft);
    const cut: Cut = {
      height,
      parent: this.parent.digest,
      horizon,
      tips: [{ seq: batch.seq, digest: this.tip }],
    };
    const digest = cutDigest(chain, epoch, cut);
    const parentBlockHash = this.parent.blockHash;
    const hash = blockHash(chain, epoch, digest, parentBlockHash, transactions);
    const block = { ...draft, cut, digest, parentBlockHash, blockHash: hash };
    const finality = this.sign(
      finalityOf({ block, bodies }, this.executor.execute(block, bodies).outcome.stateRoot),
    );
    this.executor.store.storeFinality(finality);
    this.executor.store.archive(laneHeaderOf({ cut, finality, batches: [batch] }), [
      encode(laneBatch, batch),
    ]);
    this.executor.store.flush();
    this.walRecords.push({ kind: "finality", finality });
    this.parent = block;
    return Promise.resolve(height);
  }

  private nextBatch({ height, transactions }: FullBlock["block"]): LaneBatch {
    const sightings = transactions.map(({ txid, time }) => ({ txid, timestamp: time }));
    const batch = { ...batchOf(0, height, sightings), prev: this.tip };
    this.tip = batchDigest(this.builder.start.chain, batch);
    return { ...batch, signature: signerOf(validatorName(0)).sign(this.tip) };
  }

  private sign(body: FinalityCertificate): FinalityCertificate {
    const { chain, genesis } = this.builder.start;
    const signers = genesis.validators.slice(0, QUORUM).map((key, index) => {
      const signer = must(
        VALIDATORS.find((it) => equalBytes(it.publicKey, key)),
        "a validator",
      );
      return {
        validator: must([index].find(isValidatorIndex), "an index"),
        signature: signer.sign(finalDigest(chain, body)),
      };
    });
    return { ...body, signers };
  }
}

/** The database ends up with a table, and a log that overwrites some of the table's entries. */
export async function buildCertifiedChain(directory: string): Promise<CertifiedChain> {
  const home = emptyHome(GENESIS, join(directory, "home"));
  const paths = homePaths(home);
  writeFileSync(paths.config, renderConfig({ settings: { "storage.history": "true" }, peers: [] }));
  const options = {
    path: paths.chain,
    genesis: GENESIS,
    sync: false,
    keepsHistory: true,
    segmentBytes: 16 * 1024,
  };
  const writer = new ChainWriter(await BlockExecutor.open(nodeLedger, options));
  const { builder } = writer;
  await writer.commit(builder.funding(builder.nextTime));
  const reader = await ChainReader.open(nodeLedger, paths.chain);
  const unit = await printUnit({ loop: writer, chain: reader }, 2);
  await reader.close();
  const payments: CertifiedChain["payments"][number][] = [];
  for (let round = 1; round <= PAYMENT_BLOCKS; round++) {
    const bodies = Array.from({ length: PAYMENTS_PER_BLOCK }, (_, i) =>
      builder.transfer("Ada", i % 2 === 0 ? "Ben" : "Cy", round * 100 + i, builder.nextTime),
    );
    const height = await writer.commit(bodies);
    payments.push(...[0, -1].map((at) => ({ height, bytes: must(bodies.at(at), "a payment") })));
    if (round !== PAYMENT_BLOCKS - 1) continue;
    await writer.executor.store.close();
    writer.executor = await BlockExecutor.open(nodeLedger, options);
  }
  // Every payment is now past its `validUntil`.
  const height = await advanceTime(writer, 120);
  await writer.executor.store.close();
  await createWal(
    paths.wal,
    builder.start.chain,
    writer.walRecords,
    payments.map((it) => it.bytes),
  );
  return { home, builder, height, unit, payments };
}

/** A home directory with the funding block and then the blocks of `blocksOf`. */
export async function certifiedHome(
  blocksOf: (builder: ChainBuilder) => Iterable<readonly Uint8Array[]>,
): Promise<string> {
  const home = emptyHome(GENESIS);
  const paths = homePaths(home);
  const writer = new ChainWriter(
    await BlockExecutor.open(nodeLedger, { path: paths.chain, genesis: GENESIS, sync: false }),
  );
  const { builder } = writer;
  await writer.commit(builder.funding(builder.nextTime));
  for (const bodies of blocksOf(builder)) await writer.commit(bodies);
  await writer.executor.store.close();
  await createWal(paths.wal, builder.start.chain, writer.walRecords);
  return home;
}

export function copyHome({ home }: Pick<CertifiedChain, "home">, to: string): string {
  cpSync(home, to, { recursive: true });
  return to;
}
