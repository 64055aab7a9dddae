/** N-151: proofs of state entries and of the contents of stored blocks. */

import {
  binary,
  digestSchema,
  integer,
  list,
  type Nanos,
  tuple,
  txidSchema,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { proofResponse } from "@touchmark/light";
import {
  CUSTOM_EVENT_BYTES_MAX,
  catalog,
  EVENTS_MAX,
  LIST_SIBLINGS_MAX,
  ledgerHeader,
  PEAKS_MAX,
  receiptOutcomeFields,
  receiptSummaryOf,
  registry,
} from "@touchmark/state";
import { schemaBody } from "../declaration/body.ts";
import { get, jsonResponse, post } from "../declaration/endpoint.ts";
import { PAGE_MAX } from "../declaration/pages.ts";
import { integerParameter, textParameter, txidParameter, writtenAs } from "../declaration/parameters.ts";
import { EXCERPT_ENTRIES_MAX, excerptKeys, stateExcerpt } from "./light.ts";

/** Enough for keys of 128 bytes in hex. */
const KEYS_BYTES_MAX = EXCERPT_ENTRIES_MAX * 260;

export const getEntryProofs = post("/v1/proofs/entries", {
  visibility: "public",
  description: `Returns the Merkle proofs of up to ${EXCERPT_ENTRIES_MAX} keys under one state root, with the certificate that signs it (N-452). In members mode, the caller must be allowed to read every entry.`,
  body: schemaBody("A list of store keys.", excerptKeys, KEYS_BYTES_MAX),
  response: jsonResponse("The proofs, in the order of the keys.", stateExcerpt),
  problems: ["SIGN_IN_REQUIRED", "ACCESS_DENIED", "PROOF_PENDING", "NODE_UNRESPONSIVE"],
});

const PROBLEMS = ["BLOCK_PRUNED", "PROOF_PENDING", "NODE_UNRESPONSIVE"] as const;

const from = integerParameter("The first height to return.", { min: 1, defaultValue: 1 });

/** A page always has room for the largest block. */
export const PAGE_TXIDS_MAX = 100_000;

const count = integer(0, 0xffff_ffff);
const siblings = list(digestSchema, 0, LIST_SIBLINGS_MAX);

/** Links the last header of a response to a certified state. Earlier headers are linked by their digests. */
const anchor = tuple({
  /** The proof of the ledger head. */
  head: proofResponse,
  /** The path from the last header to its peak. Empty if the response has no header. */
  path: list(digestSchema, 0, PEAKS_MAX),
});
export type Anchor = ValueOf<typeof anchor>;

const receiptProofResponse = tuple({
  receipt: receiptSummaryOf(catalog),
  /** The receipt's position among the block's `receiptCount` receipts. */
  index: count,
  receiptCount: count,
  siblings,
  header: ledgerHeader,
  anchor,
});
export type ReceiptProofResponse = ValueOf<typeof receiptProofResponse>;

export const getReceiptProof = get("/v1/proofs/receipts/{txid}", {
  visibility: "public",
  description:
    "Proves the outcome of a transaction in a final block. Events and refusal details appear only as salted digests.",
  parameters: { txid: txidParameter },
  response: jsonResponse("The proof.", receiptProofResponse),
  problems: ["TRANSACTION_NOT_FOUND", ...PROBLEMS],
  sendsToken: "ifRequired",
});

/** Consecutive blocks. Each one owns the next `txidCount` items of `txids`. */
const txidsProofResponse = tuple({
  blocks: list(tuple({ header: ledgerHeader, txidCount: count }), 0, PAGE_MAX),
  txids: list(txidSchema, 0, PAGE_TXIDS_MAX),
  anchor,
});
export type TxidsProofResponse = ValueOf<typeof txidsProofResponse>;

export const getTxidsProof = get("/v1/proofs/txids", {
  visibility: "public",
  description:
    "Proves the txids of consecutive final blocks, and so that a transaction is in none of them. To continue, request the height after the last block.",
  query: {
    from,
    since: writtenAs(
      textParameter(
        "A time in Unix nanoseconds. Replaces `from` with the last height before it.",
        /^\d{1,19}$/,
      ),
      (time: Nanos) => `${time}`,
    ),
    limit: integerParameter("Maximum number of blocks to return, from 1 to 1000.", {
      min: 1,
      max: PAGE_MAX,
      defaultValue: PAGE_MAX,
    }),
  },
  response: jsonResponse("A page of blocks.", txidsProofResponse),
  problems: PROBLEMS,
  sendsToken: "ifRequired",
});

const provenEvent = variant({
  disclosed: [1, { salt: digestSchema, event: registry.eventSchema }],
  /** The caller may not see this event. */
  withheld: [2, { digest: digestSchema }],
  /** N-475: an event of a custom module. It is encoded, so that a client without the module can verify it. */
  custom: [3, { salt: digestSchema, bytes: binary(1, CUSTOM_EVENT_BYTES_MAX) }],
});
export type ProvenEvent = ValueOf<typeof provenEvent>;

/**
 * Consecutive blocks. Each one owns the next `included` items of `receipts`, and each receipt owns the next
 * `eventCount` items of `events`. A page can start and end in the middle of a block.
 */
const eventsProofResponse = tuple({
  blocks: list(tuple({ header: ledgerHeader, receiptCount: count, included: count, siblings }), 0, PAGE_MAX),
  receipts: list(tuple({ ...receiptOutcomeFields(catalog), eventCount: count }), 0, PAGE_MAX),
  events: list(provenEvent, 0, EVENTS_MAX),
  anchor,
});
export type EventsProofResponse = ValueOf<typeof eventsProofResponse>;

export const getEventsProof = get("/v1/proofs/events", {
  visibility: "filtered",
  description:
    "Proves the receipts and events of consecutive final blocks. An event that the caller may not see appears as a salted digest. A page can end in the middle of a block.",
  query: {
    from,
    receipt: integerParameter("The index of the first receipt to return from that height.", {
      defaultValue: 0,
    }),
  },
  response: jsonResponse("A page of blocks.", eventsProofResponse),
  problems: PROBLEMS,
});
