/** The list of blocks. A passport calls it too (N-163), so this file must not import the registry of operations. */

import { boolean, digestSchema, Epoch, Height, Nanos, tuple, type ValueOf } from "@touchmark/core";
import { countSchema } from "@touchmark/state";
import { get, jsonResponse } from "../declaration/endpoint.ts";
import { pageLimit, pageOf } from "../declaration/pages.ts";
import { integerParameter } from "../declaration/parameters.ts";

export const blockFields = {
  height: Height.schema,
  epoch: Epoch.schema,
  blockHash: digestSchema,
  parentBlockHash: digestSchema,
  horizon: Nanos.schema,
  stateRoot: digestSchema,
  receiptsRoot: digestSchema,
  transactionCount: countSchema,
  eventCount: countSchema,
  isFinal: boolean,
} as const;
const blockSummary = tuple(blockFields);
export type BlockSummary = ValueOf<typeof blockSummary>;
export const blocksResponse = pageOf(blockSummary);

export const listBlocks = get("/v1/blocks", {
  visibility: "public",
  description: "Lists blocks, newest first. Pass `next` as `before` to fetch the next page.",
  query: {
    before: integerParameter("Only return blocks below this height.", { min: 1 }),
    limit: pageLimit,
  },
  response: jsonResponse("A page of blocks.", blocksResponse),
});
