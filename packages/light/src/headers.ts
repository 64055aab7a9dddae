/** N-151: verifies ledger headers and their receipts against a certified state. */

import { type Digest, equalBytes } from "@touchmark/core";
import {
  headerDigest,
  isInRange,
  type LedgerHeader,
  type ListSlice,
  rangeOfHead,
  receiptsRootOfTree,
  sliceRoot,
} from "@touchmark/engine";
import type { LightClient } from "./light-client.ts";
import type { ProofResponse } from "./responses.ts";

/** Verifies consecutive headers, oldest first. Returns the header of the certified state. */
export async function verifyHeaders(
  light: LightClient,
  headers: readonly LedgerHeader[],
  { head: headProof, path }: { readonly head: ProofResponse; readonly path: readonly Digest[] },
): Promise<LedgerHeader> {
  const { chain } = light;
  const head = await light.verifyHead(headProof);
  let leaf: Digest | undefined;
  for (const header of headers) {
    if (leaf !== undefined && !equalBytes(header.parent, leaf)) {
      throw light.unproven(`the header of height ${header.height} does not follow the previous one`);
    }
    leaf = headerDigest(chain, header);
  }
  const height = headers.at(-1)?.height ?? 0;
  if (
    leaf !== undefined &&
    !isInRange(chain.hasher, rangeOfHead(chain, head), { index: height - 1, leaf, path })
  ) {
    throw light.unproven(`the header of height ${height} is not part of the chain`);
  }
  return head.header;
}

/** Checks that the receipt digests in `slice` belong to a verified header. */
export function verifyReceipts(light: LightClient, header: LedgerHeader, slice: ListSlice): void {
  const { chain } = light;
  const root = sliceRoot(chain.hasher, slice);
  if (root === undefined || !equalBytes(receiptsRootOfTree(chain, slice.count, root), header.receiptsRoot)) {
    throw light.unproven(`the receipts do not match the block at height ${header.height}`);
  }
}
