/** The routes with which a subscriber manages its own webhooks. */
import type { InboxItem } from "@touchmark/api";
import { ignoreDenial, systemTimer } from "@touchmark/client";
import { toJson } from "@touchmark/core";
import { isImplicitJob, jobs } from "@touchmark/state";
import { type InboxPoller, inboxPollerOf } from "@touchmark/tasks/internal/overview";
import type { ApiKey } from "../server/api-keys.ts";
import type { Call, Integration, Route } from "../server/integration.ts";
import { parseBody } from "../server/json-body.ts";
import { API, type WebhookRoute } from "./api.ts";
import { startCursor } from "./cursor.ts";
import { type DeliveryOptions, deliverWebhooks } from "./delivery.ts";
import { followNotices } from "./notices.ts";
import { retainUndeliveredEvents } from "./retention.ts";
import { Sender } from "./send.ts";
import { readWebhookSettings } from "./settings.ts";
import { WebhookStore } from "./store.ts";
import type { TargetPolicy } from "./targets.ts";

const SCOPE = "webhooks";

function routesOf(store: WebhookStore, policy: TargetPolicy): readonly Route[] {
  const route = <Response>(
    method: Route["method"],
    path: string,
    { summary, request, status = 200, response }: WebhookRoute<Response>,
    handle: (call: Call, caller: ApiKey) => Response | Promise<Response>,
  ): Route => ({
    method,
    path: `/webhooks${path}`,
    access: { scope: SCOPE },
    description: { summary, request, responses: { [status]: response ? [response] : [] } },
    async handle(call: Call, caller: ApiKey) {
      const result = await handle(call, caller);
      call.reply.code(status);
      return response && toJson(response, result);
    },
  });
  const own = (call: Call, caller: ApiKey) => store.getOrThrow(call.param("id"), caller.name);
  return [
    route("GET", "", API.list, (_, caller) => ({
      items: store.list().filter((it) => it.owner === caller.name),
    })),
    route("POST", "", API.create, async (call, caller) => {
      const { url, events = [], about = [], from } = parseBody(API.create.request, call.body);
      const { href } = await policy.check(url);
      const cursor = await startCursor(call.client, from);
      const webhook = store.add({ events, about, url: href, cursor, owner: caller.name });
      call.reply.header("location", `/webhooks/${webhook.id}`);
      return webhook;
    }),
    route("GET", "/:id", API.show, own),
    route("DELETE", "/:id", API.remove, (call, caller) => store.remove(own(call, caller))),
    route("POST", "/:id/resume", API.resume, async (call, caller) => {
      const webhook = own(call, caller);
      const from = call.body.length === 0 ? undefined : parseBody(API.resume.request, call.body).from;
      return store.resume(webhook, from && (await startCursor(call.client, from)));
    }),
    route("POST", "/:id/rotate-secret", API.rotateSecret, (call, caller) => ({
      secret: store.rotateSecret(own(call, caller), Date.now()),
    })),
  ];
}

export const webhooks: Integration = {
  name: "webhooks",
  scopes: { [SCOPE]: "Subscribe to every ledger event that your organisation may read" },
  configure(config) {
    const { policy, retryForMs } = readWebhookSettings(config);
    return ({ db, keys, events, log, client, clientWith, route, background }) => {
      const store = new WebhookStore(db);
      retainUndeliveredEvents(store, events, log);
      for (const it of routesOf(store, policy)) route(it);
      const timer = { ...systemTimer, nowMs: () => Date.now() };
      const options: DeliveryOptions = {
        chainId: client.chainId,
        store,
        keys,
        events,
        log,
        retryForMs,
        jobs: {
          async isImplicit(id) {
            const job = await client.get(jobs, id).catch(ignoreDenial);
            return job !== undefined && isImplicitJob(job);
          },
        },
        timer,
        sender: new Sender(policy),
      };
      background("webhooks", (signal) => deliverWebhooks(options, signal));

      // The poller outlives a failure of the task, so that it keeps its place in a large inbox.
      let poller: InboxPoller<InboxItem> | undefined;
      background("notices", (signal) => {
        const stoppable = clientWith({ signal });
        poller ??= inboxPollerOf(stoppable);
        return followNotices(stoppable, poller, store);
      });
    };
  },
};
