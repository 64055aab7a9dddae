/** A block, with what can be proven about it. */

import type { BlockResponse } from "@touchmark/api";
import type { Api, CallOptions } from "@touchmark/client";
import { type LightClient, verifyHeaders } from "@touchmark/client/light";
import { equalBytes, type Height, type Txid } from "@touchmark/core";
import { type LedgerHeader, txidsDigest } from "@touchmark/state";

export interface BlockDetails {
  /** The node's word, except for the height, hash, receipts root and transaction count of a proven block. */
  readonly block: BlockResponse;
  /** Undefined if the node says that the block is not final yet. */
  readonly proven: { readonly header: LedgerHeader; readonly txids: readonly Txid[] } | undefined;
}

/** Throws UNPROVEN if the node's description of a final block differs from its proof. */
export async function readBlockDetails(
  api: Api,
  light: LightClient,
  height: Height,
  { signal }: CallOptions = {},
): Promise<BlockDetails> {
  const block = await api.block(height, { limit: 1, signal });
  if (!block.isFinal) return { block, proven: undefined };

  const { blocks, txids, anchor } = await api.txidsProof({ from: height, limit: 1, signal });
  const header = blocks[0]?.header;
  if (header?.height !== height) throw light.unproven(`got no proof of the block at height ${height}`);
  await verifyHeaders(light, [header], anchor);

  const isMatch =
    equalBytes(txidsDigest(light.chain, txids), header.txidsDigest) &&
    equalBytes(block.blockHash, header.blockHash) &&
    equalBytes(block.receiptsRoot, header.receiptsRoot) &&
    block.transactionCount === txids.length;
  if (!isMatch) throw light.unproven(`the block at height ${height} does not match its proof`);
  return { block, proven: { header, txids } };
}
