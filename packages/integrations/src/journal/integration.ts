/** The audit log and the retention of requests. */
import { integerParameter, JSON_TYPE, textParameter } from "@touchmark/api";
import { InputError, systemTimer } from "@touchmark/client";
import { DAY, Duration, MILLISECOND } from "@touchmark/core";
import type { Call, Integration } from "../server/integration.ts";
import { RequestStore } from "./request-store.ts";

const SCOPE = "audit";
const PAGE_MAX = 100;
const DEFAULT_RETENTION = Duration.of(30n * DAY);
const RETENTION_MAX = Duration.of(3_650n * DAY);
const ERASE_INTERVAL_MS = 60_000;

export interface AuditQuery {
  readonly caller?: string;
  readonly limit?: string;
  readonly cursor?: string;
}

function numberUpTo(max: number, name: string, text = `${max}`): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new InputError(`invalid ${name} ${JSON.stringify(text)}`, `Use a whole number from 1 to ${max}.`);
}

/** One page, newest first. `next` is the cursor of the next page. */
export async function readAuditLog(store: RequestStore, query: AuditQuery) {
  const limit = numberUpTo(PAGE_MAX, "limit", query.limit);
  const before = numberUpTo(Number.MAX_SAFE_INTEGER, "cursor", query.cursor);
  const found = await store.audit(before, limit + 1, query.caller);
  return { items: found.slice(0, limit), next: found.length > limit ? found[limit - 1]?.cursor : undefined };
}

export const journal: Integration = {
  name: "journal",
  scopes: { [SCOPE]: "Read the requests of every API key, with their inputs and transactions" },
  isReplicated: true,
  configure(config) {
    const retention = config.duration("retention", DAY, RETENTION_MAX) ?? DEFAULT_RETENTION;
    return async ({ shared, route, background }) => {
      const store = await RequestStore.open(shared);
      route({
        method: "GET",
        path: "/v1/audit",
        access: { scope: SCOPE },
        description: {
          summary: "The requests of every API key, newest first",
          query: {
            caller: textParameter("The name of an API key.", /^/),
            limit: integerParameter("The size of a page.", { min: 1, max: PAGE_MAX }),
            cursor: integerParameter("`next` of the previous page.", { min: 1 }),
          },
          responses: { 200: [JSON_TYPE] },
        },
        handle: ({ query }: Call) => readAuditLog(store, Object.fromEntries(query)),
      });
      background("request retention", async (signal) => {
        while (!signal.aborted) {
          const erased = await store.erase(Date.now() - Number(retention / MILLISECOND));
          await systemTimer.sleep(erased > 0 ? 0 : ERASE_INTERVAL_MS, signal);
        }
      });
    };
  },
};
