import { type BlockSummary, blockResponse, blocksResponse } from "@touchmark/client";
import { Height } from "@touchmark/core";
import { heightParameter, integerParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route } from "../router.ts";
import type { Service } from "../service.ts";
import { pageLimit } from "../state-queries.ts";

function summaryOf(service: Service, height: Height): BlockSummary | undefined {
  const block = service.chain.block(height);
  const outcome = service.chain.outcome(height);
  if (block === undefined || outcome === undefined) return undefined;
  return {
    height,
    epoch: block.epoch,
    blockHash: block.blockHash,
    parentBlockHash: block.parentBlockHash,
    horizon: block.horizon,
    stateRoot: outcome.stateRoot,
    receiptsRoot: outcome.receiptsRoot,
    transactionCount: block.transactions.length,
    eventCount: outcome.events,
    isFinal: height <= service.finality.finalHeight,
  };
}

export const BLOCK_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/blocks",
    visibility: "public",
    description: "Lists blocks, newest first. Pass `next` as `before` to fetch the next page.",
    query: {
      before: integerParameter("Only return blocks below this height.", {
        min: 1,
        max: Number.MAX_SAFE_INTEGER,
        defaultValue: undefined,
      }),
      limit: pageLimit,
    },
    responses: { 200: json("A page of blocks.", blocksResponse) },
    handle(service, { query }) {
      const newest = Math.min(service.chain.height, (query.before ?? Number.MAX_SAFE_INTEGER) - 1);
      const items: BlockSummary[] = [];
      for (let at = newest; at >= 1 && items.length < query.limit; at--) {
        const summary = summaryOf(service, Height.of(at));
        if (summary === undefined) break;
        items.push(summary);
      }
      const last = items.at(-1);
      const hasMore = last !== undefined && last.height > 1 && items.length === query.limit;
      return reply(blocksResponse, { items, next: hasMore ? `${last.height}` : undefined });
    },
  }),
  route({
    method: "GET",
    path: "/v1/blocks/{height}",
    visibility: "public",
    description: "Returns a block, its finality certificate and a page of its transactions.",
    parameters: { height: heightParameter },
    query: {
      from: integerParameter("Index of the first transaction to return.", {
        min: 0,
        max: Number.MAX_SAFE_INTEGER,
        defaultValue: 0,
      }),
      limit: pageLimit,
    },
    responses: { 200: json("The block.", blockResponse) },
    problems: ["HEIGHT_NOT_FOUND", "BLOCK_PRUNED"],
    async handle(service, { path: { height }, query }) {
      const summary = summaryOf(service, height);
      if (summary === undefined)
        throw new Problem(height < service.chain.first ? "BLOCK_PRUNED" : "HEIGHT_NOT_FOUND", `${height}`);
      const end = query.from + query.limit;
      const transactions = service.chain.block(height)?.transactions.slice(query.from, end) ?? [];
      const finality = summary.isFinal ? await service.finality.certificate(height) : undefined;
      const next = end < summary.transactionCount ? end : undefined;
      return reply(blockResponse, { ...summary, transactions, next, finality });
    },
  }),
];
