import { type BlockSummary, getBlock, listBlocks, Problem, streamEvents } from "@touchmark/api";
import { Height } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { cursorFromText } from "../event-feed.ts";
import { type Route, rawRoute, route } from "../router.ts";
import type { Service } from "../service.ts";

function summaryOf(
  service: Service,
  height: Height,
  block = service.chain.block(height),
): BlockSummary | undefined {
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
  route(listBlocks, (service, { query }) => {
    const newest = Math.min(service.chain.height, (query.before ?? Number.MAX_SAFE_INTEGER) - 1);
    const items: BlockSummary[] = [];
    const budget = new ReadBudget();
    for (let at = newest; at >= 1; at--) {
      if (items.length === query.limit || budget.isSpent) return { items, next: `${at + 1}` };
      const summary = budget.spend(() => summaryOf(service, Height.of(at)));
      if (summary === undefined) break;
      items.push(summary);
    }
    return { items, next: undefined };
  }),
  route(getBlock, async (service, { path: { height }, query }) => {
    const block = service.chain.block(height);
    const summary = summaryOf(service, height, block);
    if (summary === undefined)
      throw new Problem(height < service.chain.first ? "BLOCK_PRUNED" : "HEIGHT_NOT_FOUND", `${height}`);
    const end = query.from + query.limit;
    const transactions = block?.transactions.slice(query.from, end) ?? [];
    const finality = summary.isFinal ? await service.finality.certificate(height) : undefined;
    const next = end < summary.transactionCount ? end : undefined;
    return { ...summary, transactions, next, finality };
  }),
  rawRoute(
    streamEvents,
    ({ feed, authenticator }, { query, viewer, client: { address, payer, authorization, lastEventId } }) => {
      const text = lastEventId === undefined || lastEventId === "" ? query.from : lastEventId;
      const cursor = text === undefined ? feed.latest : cursorFromText(text);
      feed.check(cursor, { address, payer });
      const isAllowed = () => authenticator.accepts(authorization);
      return {
        kind: "stream",
        head: { status: 200, headers: { "content-type": "text/event-stream" } },
        start: (response) => feed.open(response, cursor, { address, payer, viewer, isAllowed }),
      };
    },
  ),
];
