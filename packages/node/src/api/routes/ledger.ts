import {
  balancesResponse,
  currencyResponse,
  pageOf,
  participantResponse,
  proposalResponse,
  recordOf,
  reputationResponse,
} from "@touchmark/client";
import {
  assert,
  concatBytes,
  encode,
  hexToBytes,
  type Id,
  idFromText,
  idSchema,
  isRejection,
} from "@touchmark/core";
import {
  balances,
  currencies,
  type Keyspace,
  keys,
  NO_REPUTATION,
  participants,
  proposals,
  reputations,
  type Side,
} from "@touchmark/state";
import type { ChainReader } from "../../execution/chain-reader.ts";
import { idParameter, requiredText } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";
import type { Service } from "../service.ts";
import {
  AS_OF_PROBLEMS,
  type AsOf,
  asOf,
  entryPage,
  type PageQuery,
  pageQuery,
  recordAt,
} from "../state-queries.ts";

const CURRENCY = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;
const ID_OR_KEY = /^(?:acct1[02-9ac-hj-np-z]{6,80}|[0-9a-f]{64})$/;
/** W-3: A balance key is the array [account, currency]. This byte is the header of a two-element array. */
const BALANCE_KEY_PREFIX = Uint8Array.of(0x92);

/** Resolves a participant id, or a public key that belonged to the participant at that height. */
async function participantOf({ chain }: Service, idOrKey: string, query: AsOf): Promise<Id<"acct">> {
  const key = hexToBytes(idOrKey);
  const owner = key === undefined ? undefined : await recordAt(chain, keys, key, query);
  if (owner?.kind === "participant") return owner.id;
  const id = idFromText("acct", idOrKey);
  if (isRejection(id)) throw new Problem("RECORD_NOT_FOUND", idOrKey);
  return id;
}

type BalanceQuery = AsOf & PageQuery;

async function latestBalances(chain: ChainReader, account: Id<"acct">, query: BalanceQuery) {
  const keyPrefix = concatBytes(BALANCE_KEY_PREFIX, encode(idSchema("acct"), account));
  const { items, next } = await entryPage(chain, balances, { ...query, keyPrefix });
  return { items: items.map(({ id: { currency }, record }) => ({ currency, balance: record })), next };
}

/** N-115: Past balances have no index. Currencies are never deleted, so look up the balance in each one. */
async function historicalBalances(chain: ChainReader, account: Id<"acct">, query: BalanceQuery) {
  const currencyPage = await entryPage(chain, currencies, query);
  const found = await Promise.all(
    currencyPage.items.map(async ({ id: currency }) => {
      const balance = await recordAt(chain, balances, { account, currency }, query);
      return balance === undefined ? [] : [{ currency, balance }];
    }),
  );
  return { items: found.flat(), next: currencyPage.next };
}

function listRoute<K, V>(path: string, description: string, space: Keyspace<K, V>): Route {
  assert(visibilityOf(space) !== "parties", `${path} does not filter its entries`);
  const response = pageOf(recordOf(space));
  return route({
    method: "GET",
    path,
    visibility: visibilityOf(space),
    description,
    query: pageQuery,
    responses: { 200: json("A page of results.", response) },
    handle: async ({ chain }, { query }) => reply(response, await entryPage(chain, space, query)),
  });
}

export const LEDGER_ROUTES: readonly Route[] = [
  listRoute("/v1/participants", "Lists participants, ordered by id.", participants),
  route({
    method: "GET",
    path: "/v1/participants/{id}",
    visibility: visibilityOf(participants),
    description: "Returns a participant by id or public key.",
    parameters: { id: requiredText("An id that starts with acct1, or a public key in hex.", ID_OR_KEY) },
    query: asOf,
    responses: { 200: json("The participant.", participantResponse) },
    problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
    async handle(service, { path, query }) {
      const id = await participantOf(service, path.id, query);
      const record = await recordAt(service.chain, participants, id, query);
      if (record === undefined) throw new Problem("RECORD_NOT_FOUND", path.id);
      return reply(participantResponse, { id, record });
    },
  }),
  route({
    method: "GET",
    path: "/v1/participants/{id}/reputation",
    visibility: visibilityOf(reputations),
    description:
      "Returns the reputation of a participant as a maker and as a buyer. Each figure counts distinct legal entities.",
    parameters: { id: idParameter("acct") },
    query: asOf,
    responses: { 200: json("The reputation.", reputationResponse) },
    problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
    async handle({ chain }, { path: { id }, query }) {
      if ((await recordAt(chain, participants, id, query)) === undefined)
        throw new Problem("RECORD_NOT_FOUND");
      const reputationAs = async (side: Side) =>
        (await recordAt(chain, reputations, { who: id, side }, query)) ?? NO_REPUTATION;
      return reply(reputationResponse, {
        id,
        maker: await reputationAs("maker"),
        buyer: await reputationAs("buyer"),
      });
    },
  }),
  route({
    method: "GET",
    path: "/v1/balances/{id}",
    visibility: visibilityOf(balances),
    description:
      "Lists the balances of a participant by currency. The list is empty for an unknown participant. With `height`, a page can be short or empty and still have a `next` cursor.",
    parameters: { id: idParameter("acct") },
    query: { ...pageQuery, ...asOf },
    responses: { 200: json("A page of results.", balancesResponse) },
    problems: AS_OF_PROBLEMS,
    async handle({ chain }, { path: { id }, query, viewer }) {
      // An empty list would look like a balance of zero.
      if (!viewer.seesEverything && !viewer.is(id)) throw viewer.denial();
      const read = query.height === undefined ? latestBalances : historicalBalances;
      const { items, next } = await read(chain, id, query);
      return reply(balancesResponse, { account: id, items, next });
    },
  }),
  listRoute("/v1/currencies", "Lists currencies.", currencies),
  route({
    method: "GET",
    path: "/v1/currencies/{code}",
    visibility: visibilityOf(currencies),
    description: "Returns a currency.",
    parameters: { code: requiredText("A currency code, such as EUR.", CURRENCY) },
    query: asOf,
    responses: { 200: json("The currency.", currencyResponse) },
    problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
    async handle({ chain }, { path: { code }, query }) {
      const record = await recordAt(chain, currencies, code, query);
      if (record === undefined) throw new Problem("RECORD_NOT_FOUND", code);
      return reply(currencyResponse, { id: code, record });
    },
  }),
  listRoute("/v1/proposals", "Lists open and closed proposals, ordered by id.", proposals),
  route({
    method: "GET",
    path: "/v1/proposals/{id}",
    visibility: visibilityOf(proposals),
    description: "Returns a proposal with its votes.",
    parameters: { id: idParameter("prop") },
    query: asOf,
    responses: { 200: json("The proposal.", proposalResponse) },
    problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
    async handle({ chain }, { path: { id }, query }) {
      const record = await recordAt(chain, proposals, id, query);
      if (record === undefined) throw new Problem("RECORD_NOT_FOUND");
      return reply(proposalResponse, { id, record });
    },
  }),
];
