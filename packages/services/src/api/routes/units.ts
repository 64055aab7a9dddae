import { getThread, Problem, type ThreadItem } from "@touchmark/api";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { unlessPruned } from "@touchmark/node/execution/segment-reader";
import { units } from "@touchmark/state";
import { inTurn } from "../../scheduling/scheduler.ts";
import { cursorFromText } from "../event-feed.ts";
import { type Route, route } from "../router.ts";
import { toThreadItem } from "../thread-items.ts";

export const UNIT_ROUTES: readonly Route[] = [
  route(getThread, async ({ chain, salts }, { path: { id: unit }, query, viewer }) => {
    if (chain.view.get(units, unit) === undefined) throw new Problem("RECORD_NOT_FOUND");
    const cursor = query.after === undefined ? undefined : cursorFromText(query.after);
    // A cursor counts the events already returned, so the last one has index `index - 1`.
    const after = cursor && { height: cursor.height, index: Math.max(0, cursor.index - 1) };
    const found = await inTurn("storage", () => chain.thread(unit, after, query.limit + 1));
    const items: ThreadItem[] = [];
    const budget = new ReadBudget();
    for (const { height, index } of budget.take(found.slice(0, query.limit)))
      for (const event of unlessPruned(() => [...chain.events(height, index, index + 1)]) ?? [])
        items.push(toThreadItem(salts, chain.view, viewer, event));
    const next = budget.hasTruncated || found.length > query.limit ? items.at(-1)?.cursor : undefined;
    return { unit, items, next };
  }),
];
