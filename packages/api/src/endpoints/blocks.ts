/** Blocks and their events. */

import { finalityCertificate, VALIDATORS_MAX } from "@touchmark/consensus";
import {
  boolean,
  digestSchema,
  Height,
  list,
  Nanos,
  optional,
  text,
  tuple,
  txidSchema,
  type ValueOf,
  View,
} from "@touchmark/core";
import { countSchema, registry } from "@touchmark/state";
import { get, jsonResponse, STREAM_TYPE } from "../declaration/endpoint.ts";
import { CURSOR_PATTERN, PAGE_MAX, pageLimit } from "../declaration/pages.ts";
import { heightParameter, integerParameter, textParameter } from "../declaration/parameters.ts";
import { blockFields } from "./block-list.ts";
import { namedValidator } from "./node.ts";
import { hasCustomKinds } from "./transactions.ts";

export const blockResponse = tuple({
  ...blockFields,
  /** One page of transactions. Pass `next` as `from` to fetch the following page. */
  transactions: list(tuple({ txid: txidSchema, time: Nanos.schema, expired: boolean }), 0, PAGE_MAX),
  next: optional(countSchema),
  /** The finality certificate of this height, or of a later one, which makes this block final too. */
  finality: optional(finalityCertificate),
  /** N-537: the validators that signed `finality`. */
  signers: optional(list(namedValidator, 1, VALIDATORS_MAX)),
  /** N-537: the view in which the block became final. Absent unless the block's own certificate names it. */
  view: optional(View.schema),
  /** The leader of `view`. Absent on a chain that runs a consensus fork. */
  leader: optional(namedValidator),
});
export type BlockResponse = ValueOf<typeof blockResponse>;

export const getBlock = get("/v1/blocks/{height}", {
  visibility: "public",
  description:
    "Returns a block, its finality certificate, its signers, view and leader, and a page of its transactions.",
  parameters: { height: heightParameter },
  query: {
    from: integerParameter("Index of the first transaction to return.", { defaultValue: 0 }),
    limit: pageLimit,
  },
  response: jsonResponse("The block.", blockResponse),
  problems: ["HEIGHT_NOT_FOUND", "BLOCK_PRUNED"],
});

/** N-177: the type of a feed message whose cursor covers events that the caller may not read. */
export const WITHHELD_EVENTS = "withheld";

const feedOriginFields = {
  /** Resuming from this cursor continues with the next event. */
  cursor: text(3, 40),
  height: Height.schema,
  /** Consensus timestamp of the transaction, or due time of the timer. */
  time: Nanos.schema,
  txid: optional(txidSchema),
  timer: optional(digestSchema),
} as const;

/** N-84: One event of the event feed. */
export const feedEvent = tuple({ ...feedOriginFields, event: registry.eventSchema, hasCustomKinds });
/** N-475: What remains of a feed event if the client lacks its module. */
export const skippedFeedEvent = tuple({ ...feedOriginFields, hasCustomKinds });
export type FeedEvent = ValueOf<typeof feedEvent>;

export const streamEvents = get("/v1/events", {
  visibility: "filtered",
  description:
    "Streams the events of all final heights in order, as server-sent events. The id of each event is a cursor. Reconnect with the last cursor in `from` or Last-Event-ID to resume without gaps or duplicates. `0.0` starts at genesis. Without a cursor, the stream starts at the current height. In members mode, a `withheld` message with an id and empty data replaces events that the caller may not read.",
  query: { from: textParameter("A cursor in the form height.index.", CURSOR_PATTERN) },
  response: {
    description: "An event stream. This schema describes the `data` of each event.",
    type: STREAM_TYPE,
    schema: feedEvent,
  },
  problems: ["CURSOR_AHEAD", "CURSOR_PRUNED", "TOO_MANY_SUBSCRIBERS"],
});
