import { getCurrency, listBalances, listCurrencies, Problem } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { balances, currencies, isEmptyBalance } from "@touchmark/state";
import { listRoute } from "../../api/list-route.ts";
import { type Route, route } from "../../api/router.ts";
import { type AsOf, entryPage, type PageQuery, pairPrefix, recordAt } from "../../api/state-queries.ts";

/** Each past balance costs a scan. */
const PAST_BALANCES_MAX = 100;

type BalanceQuery = AsOf & PageQuery;

async function latestBalances(chain: ChainReader, account: Id<"acct">, query: BalanceQuery) {
  const keyPrefix = pairPrefix(account);
  const { items, next } = await entryPage(chain, balances, { ...query, keyPrefix });
  const owned = items.filter((it) => !isEmptyBalance(it.record));
  return { items: owned.map(({ id: { currency }, record }) => ({ currency, balance: record })), next };
}

/** N-115: Past balances have no index. Currencies are never deleted, so look up the balance in each one. */
async function historicalBalances(chain: ChainReader, account: Id<"acct">, query: BalanceQuery) {
  const currencyPage = await entryPage(chain, currencies, {
    ...query,
    limit: Math.min(query.limit, PAST_BALANCES_MAX),
  });
  const found = await Promise.all(
    currencyPage.items.map(async ({ id: currency }) => {
      const balance = await recordAt(chain, balances, { account, currency }, query);
      return balance === undefined || isEmptyBalance(balance) ? [] : [{ currency, balance }];
    }),
  );
  return { items: found.flat(), next: currencyPage.next };
}

export const PAYMENT_ROUTES: readonly Route[] = [
  listRoute(listCurrencies, currencies),
  route(getCurrency, async ({ chain }, { path: { code }, query }) => {
    const record = await recordAt(chain, currencies, code, query);
    if (record === undefined) throw new Problem("RECORD_NOT_FOUND", code);
    return { id: code, record };
  }),
  route(listBalances, async ({ chain }, { path: { id }, query, viewer }) => {
    // An empty list would look like a balance of zero.
    viewer.requireSelf(id, (it) => it.reads.includes(balances.name));
    const read = query.height === undefined ? latestBalances : historicalBalances;
    const { items, next } = await read(chain, id, query);
    return { account: id, items, next };
  }),
];
