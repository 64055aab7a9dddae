import { concatBytes, encode, hexToBytes, type Id, idFromText, idSchema, isRejection } from "@touchmark/core";
import {
  balances,
  currencies,
  keys,
  NO_REPUTATION,
  participants,
  proposals,
  reputations,
  type Side,
} from "@touchmark/state";
import { leafPage, type PageAsk } from "../leaf-pages.ts";
import { idParameter, neededText, textParameter } from "../parameters.ts";
import type { ChainReads } from "../ports.ts";
import { Problem } from "../problems.ts";
import { AS_OF_PROBLEMS, type AsOf, asOf, recordAt } from "../records.ts";
import { answer, json, type Route, route } from "../route.ts";
import {
  balanceList,
  currencyAnswer,
  currencyList,
  participantAnswer,
  participantList,
  proposalAnswer,
  proposalList,
  reputationAnswer,
} from "../schemas.ts";
import type { Service } from "../service.ts";
import { limit } from "./blocks.ts";

const CURRENCY = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;
const ID_OR_KEY = /^(?:acct1[02-9ac-hj-np-z]{6,80}|[0-9a-f]{64})$/;
const after = textParameter("the `next` of the page before", /^(?:[0-9a-f]{2}){1,256}$/);
const page = { after, limit } as const;
/** W-3: how the key of a balance begins: a list of two, the account first. */
const BALANCE_KEY = Uint8Array.of(0x92);

/** By the id, or by any key that is, or was then, the participant's own. */
async function participantOf({ chain }: Service, idOrKey: string, when: AsOf): Promise<Id<"acct">> {
  const key = hexToBytes(idOrKey);
  const named = key === undefined ? undefined : await recordAt(chain, keys, key, when);
  if (named?.kind === "participant") return named.id;
  const id = idFromText("acct", idOrKey);
  if (isRejection(id)) throw new Problem("RECORD_UNKNOWN", idOrKey);
  return id;
}

type BalanceAsk = AsOf & PageAsk;

async function balancesNow(chain: ChainReads, account: Id<"acct">, ask: BalanceAsk) {
  const begins = concatBytes(BALANCE_KEY, encode(idSchema("acct"), account));
  const { items, next } = await leafPage(chain, balances, { ...ask, begins });
  return { items: items.map(({ id: { currency }, record }) => ({ currency, balance: record })), next };
}

/** N-115: nothing lists the balances that were there; no currency ever goes, so each is asked for. */
async function balancesThen(chain: ChainReads, account: Id<"acct">, ask: BalanceAsk) {
  const known = await leafPage(chain, currencies, ask);
  const found = await Promise.all(
    known.items.map(async ({ id: currency }) => {
      const balance = await recordAt(chain, balances, { account, currency }, ask);
      return balance === undefined ? [] : [{ currency, balance }];
    }),
  );
  return { items: found.flat(), next: known.next };
}

export const LEDGER_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/participants",
    about: "All participants, by their ids.",
    parameters: {},
    query: page,
    answers: { 200: json("a page", participantList) },
    problems: [],
    async handle({ chain }, { query }) {
      return answer(participantList, await leafPage(chain, participants, query));
    },
  }),
  route({
    method: "GET",
    path: "/v1/participants/{id}",
    about: "A participant, by its id or by its key in hexadecimal.",
    parameters: { id: neededText("an id that begins with acct1, or a key in hexadecimal", ID_OR_KEY) },
    query: asOf,
    answers: { 200: json("the participant", participantAnswer) },
    problems: ["RECORD_UNKNOWN", ...AS_OF_PROBLEMS],
    async handle(service, { path, query }) {
      const id = await participantOf(service, path.id, query);
      const record = await recordAt(service.chain, participants, id, query);
      if (record === undefined) throw new Problem("RECORD_UNKNOWN", path.id);
      return answer(participantAnswer, { id, record });
    },
  }),
  route({
    method: "GET",
    path: "/v1/participants/{id}/reputation",
    about:
      "What a participant is known for, as a maker and as a buyer. Each number counts legal persons, none twice.",
    parameters: { id: idParameter("acct") },
    query: asOf,
    answers: { 200: json("its reputation", reputationAnswer) },
    problems: ["RECORD_UNKNOWN", ...AS_OF_PROBLEMS],
    async handle({ chain }, { path: { id }, query }) {
      if ((await recordAt(chain, participants, id, query)) === undefined) throw new Problem("RECORD_UNKNOWN");
      const of = async (side: Side) =>
        (await recordAt(chain, reputations, { who: id, side }, query)) ?? NO_REPUTATION;
      return answer(reputationAnswer, { id, maker: await of("maker"), buyer: await of("buyer") });
    },
  }),
  route({
    method: "GET",
    path: "/v1/balances/{id}",
    about:
      "What a participant has, by currency. One that has nothing, and one that isn't there, have no items. With a height a page may have few items, or none, and go on all the same.",
    parameters: { id: idParameter("acct") },
    query: { ...page, ...asOf },
    answers: { 200: json("a page", balanceList) },
    problems: AS_OF_PROBLEMS,
    async handle({ chain }, { path: { id }, query }) {
      const { items, next } = await (query.height === undefined ? balancesNow : balancesThen)(
        chain,
        id,
        query,
      );
      return answer(balanceList, { account: id, items, next });
    },
  }),
  route({
    method: "GET",
    path: "/v1/currencies",
    about: "All currencies.",
    parameters: {},
    query: page,
    answers: { 200: json("a page", currencyList) },
    problems: [],
    async handle({ chain }, { query }) {
      return answer(currencyList, await leafPage(chain, currencies, query));
    },
  }),
  route({
    method: "GET",
    path: "/v1/currencies/{code}",
    about: "A currency.",
    parameters: { code: neededText("a currency's code, such as EUR", CURRENCY) },
    query: asOf,
    answers: { 200: json("the currency", currencyAnswer) },
    problems: ["RECORD_UNKNOWN", ...AS_OF_PROBLEMS],
    async handle({ chain }, { path: { code }, query }) {
      const record = await recordAt(chain, currencies, code, query);
      if (record === undefined) throw new Problem("RECORD_UNKNOWN", code);
      return answer(currencyAnswer, { id: code, record });
    },
  }),
  route({
    method: "GET",
    path: "/v1/proposals",
    about: "All proposals, open and over, by their ids.",
    parameters: {},
    query: page,
    answers: { 200: json("a page", proposalList) },
    problems: [],
    async handle({ chain }, { query }) {
      return answer(proposalList, await leafPage(chain, proposals, query));
    },
  }),
  route({
    method: "GET",
    path: "/v1/proposals/{id}",
    about: "A proposal with its votes.",
    parameters: { id: idParameter("prop") },
    query: asOf,
    answers: { 200: json("the proposal", proposalAnswer) },
    problems: ["RECORD_UNKNOWN", ...AS_OF_PROBLEMS],
    async handle({ chain }, { path: { id }, query }) {
      const record = await recordAt(chain, proposals, id, query);
      if (record === undefined) throw new Problem("RECORD_UNKNOWN");
      return answer(proposalAnswer, { id, record });
    },
  }),
];
