/**
 * L-33: what the receipts root commits to. A receipt's summary states its outcome and holds only salted digests
 * of its details and events, so anyone may see it.
 */
import {
  DIGEST_BYTES,
  type Digest,
  digestSchema,
  encode,
  list,
  Nanos,
  optional,
  tuple,
  u64ToBytes,
  type ValueOf,
  withEncoded,
} from "@touchmark/core";
import { listRoot } from "../merkle/list-tree.ts";
import { choice } from "../records/fields.ts";
import { type ChainHasher, chainDigest, chainDigestOfParts, type SaltSource } from "./module.ts";
import { codeSchema, EVENTS_MAX, type Receipt, refusalSchema } from "./receipt.ts";
import type { Registry } from "./registry.ts";
import { eventDigest, eventSalt, saltedDigest, saltOf } from "./salt.ts";

export const RECEIPT_OUTCOME_FIELDS = {
  kind: choice(["transaction", "timer"]),
  /** The txid or the timer's id. */
  cause: digestSchema,
  /** The consensus timestamp or the timer's due time. */
  time: Nanos.schema,
  refusal: optional(tuple({ code: codeSchema, details: digestSchema })),
} as const;

export const receiptSummary = tuple({ ...RECEIPT_OUTCOME_FIELDS, events: list(digestSchema, 0, EVENTS_MAX) });
export type ReceiptSummary = ValueOf<typeof receiptSummary>;

export function summarise(
  chain: SaltSource,
  { eventSchema }: Pick<Registry, "eventSchema">,
  receipt: Receipt,
): ReceiptSummary {
  const { kind, refusal } = receipt;
  const cause = kind === "transaction" ? receipt.txid : receipt.id;
  const time = kind === "transaction" ? receipt.time : receipt.due;
  const digestOf = (event: Uint8Array) => eventDigest(chain, eventSalt(chain, cause, event), event);
  const events = receipt.events.map((event) => withEncoded(eventSchema, event, digestOf));
  if (refusal === undefined) return { kind, cause, time, refusal, events };
  const bytes = encode(refusalSchema, refusal);
  const details = saltedDigest(chain, "refusal", saltOf(chain, "refusal", cause, bytes), bytes);
  return { kind, cause, time, refusal: { code: refusal.code, details }, events };
}

export function receiptDigest(chain: ChainHasher, summary: ReceiptSummary): Digest {
  return withEncoded(receiptSummary, summary, (bytes) => chainDigest(chain, "receipt", bytes));
}

/** The concatenated digests of a block's receipts. */
export function receiptDigests(
  chain: SaltSource,
  registry: Pick<Registry, "eventSchema">,
  receipts: readonly Receipt[],
): Uint8Array {
  const digests = new Uint8Array(receipts.length * DIGEST_BYTES);
  for (const [i, receipt] of receipts.entries())
    digests.set(receiptDigest(chain, summarise(chain, registry, receipt)), i * DIGEST_BYTES);
  return digests;
}

/** Binds the number of receipts, which fixes the shape of their tree. */
export function receiptsRootOfTree(chain: ChainHasher, count: number, treeRoot: Digest): Digest {
  return chainDigestOfParts(chain, "receipts", [u64ToBytes(BigInt(count)), treeRoot]);
}

/** L-15: `digests` is the result of `receiptDigests`. */
export function receiptsRoot(chain: ChainHasher, digests: Uint8Array): Digest {
  return receiptsRootOfTree(chain, digests.length / DIGEST_BYTES, listRoot(chain.hasher, digests));
}
