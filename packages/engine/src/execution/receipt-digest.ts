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
import { type Catalog, perCatalog } from "../records/catalog.ts";
import { choice } from "../records/fields.ts";
import { type ChainHasher, chainDigest, chainDigestOfParts, type SaltSource } from "./module.ts";
import {
  codeSchemaOf,
  type EncodedEvents,
  EVENTS_MAX,
  encodeEvents,
  type Receipt,
  refusalSchemaOf,
} from "./receipt.ts";
import type { Ledger } from "./registry.ts";
import { eventDigest, eventSalt, saltedDigest, saltOf } from "./salt.ts";

export function receiptOutcomeFields(catalog: Catalog) {
  return {
    kind: choice(["transaction", "timer"]),
    /** The txid or the timer's id. */
    cause: digestSchema,
    /** The consensus timestamp or the timer's due time. */
    time: Nanos.schema,
    refusal: optional(tuple({ code: codeSchemaOf(catalog), details: digestSchema })),
  } as const;
}

export const receiptSummaryOf = perCatalog((catalog) =>
  tuple({ ...receiptOutcomeFields(catalog), events: list(digestSchema, 0, EVENTS_MAX) }),
);
export type ReceiptSummary = ValueOf<ReturnType<typeof receiptSummaryOf>>;

export function summarise(
  chain: SaltSource,
  { catalog, registry }: Ledger,
  receipt: Receipt,
  encodedEvents: EncodedEvents = encodeEvents(registry, receipt.events),
): ReceiptSummary {
  const { kind, refusal } = receipt;
  const cause = kind === "transaction" ? receipt.txid : receipt.id;
  const time = kind === "transaction" ? receipt.time : receipt.due;
  const events = encodedEvents.map(
    ({ bytes, digest }) => digest ?? eventDigest(chain, eventSalt(chain, cause, bytes), bytes),
  );
  if (refusal === undefined) return { kind, cause, time, refusal, events };

  const encoded = encode(refusalSchemaOf(catalog), refusal);
  const details = saltedDigest(chain, "refusal", saltOf(chain, "refusal", cause, encoded), encoded);
  return { kind, cause, time, refusal: { code: refusal.code, details }, events };
}

export function receiptDigest(chain: ChainHasher, catalog: Catalog, summary: ReceiptSummary): Digest {
  return withEncoded(receiptSummaryOf(catalog), summary, (bytes) => chainDigest(chain, "receipt", bytes));
}

/** The concatenated digests of a block's receipts. Pass their `events` if those are already encoded. */
export function receiptDigests(
  chain: SaltSource,
  ledger: Ledger,
  receipts: readonly Receipt[],
  events?: readonly EncodedEvents[],
): Uint8Array {
  const digests = new Uint8Array(receipts.length * DIGEST_BYTES);
  receipts.forEach((receipt, index) => {
    const summary = summarise(chain, ledger, receipt, events?.[index]);
    digests.set(receiptDigest(chain, ledger.catalog, summary), index * DIGEST_BYTES);
  });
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
