import {
  type BlockResponse,
  type BlockSummary,
  getBlock,
  listBlocks,
  Problem,
  streamEvents,
} from "@touchmark/api";
import {
  Committee,
  type FinalityCertificate,
  RULES,
  rulesAt,
  type ValidatorIndex,
} from "@touchmark/consensus";
import { Height } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { cursorFromText } from "../event-feed.ts";
import { namedValidatorOf } from "../overview.ts";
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

/** N-537. Only the consensus thread loads a fork, so this thread cannot compute a fork's leaders. */
function agreementOf(
  { chain, hasConsensusFork }: Service,
  height: Height,
  finality: FinalityCertificate | undefined,
): Pick<BlockResponse, "signers" | "view" | "leader"> {
  const outcome = finality && chain.outcome(finality.height);
  if (finality === undefined || outcome === undefined) {
    return { signers: undefined, view: undefined, leader: undefined };
  }
  const { election } = rulesAt(RULES, outcome.nextSettings.version);
  const committee = new Committee(outcome.epoch, outcome.validators, election);
  const named = (index: ValidatorIndex) => namedValidatorOf(chain.view, committee.keyOf(index));
  const view = finality.height === height ? finality.view : undefined;
  return {
    signers: finality.signers.map((it) => named(it.validator)),
    view,
    leader: view === undefined || hasConsensusFork ? undefined : named(committee.leaderOf(view)),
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
    if (summary === undefined) {
      throw new Problem(height < service.chain.first ? "BLOCK_PRUNED" : "HEIGHT_NOT_FOUND", `${height}`);
    }
    const end = query.from + query.limit;
    const transactions = block?.transactions.slice(query.from, end) ?? [];
    const finality = summary.isFinal ? await service.finality.certificate(height) : undefined;
    const next = end < summary.transactionCount ? end : undefined;
    return { ...summary, transactions, next, finality, ...agreementOf(service, height, finality) };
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
