/** The routes with which a subscriber manages its own webhooks. */
import { InputError, ignoreDenial, inputErrorFrom, systemTimer } from "@touchmark/client";
import { isImplicitJob, jobs } from "@touchmark/state";
import type { ApiKey } from "../server/api-keys.ts";
import type { Call, Integration, Route } from "../server/integration.ts";
import { startCursor } from "./cursor.ts";
import { type DeliveryOptions, deliverWebhooks } from "./delivery.ts";
import type { Notice } from "./message.ts";
import { followNotices } from "./notices.ts";
import { retainUndeliveredEvents } from "./retention.ts";
import { Sender } from "./send.ts";
import { readWebhookSettings } from "./settings.ts";
import { WebhookStore } from "./store.ts";
import type { TargetPolicy } from "./targets.ts";

const SCOPE = "webhooks";
const BODY_ADVICE = "See docs/guide/integrations/webhooks.md for the request format.";

function parseJson(body: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(body) || "{}");
  } catch (cause) {
    throw inputErrorFrom(cause, "the body is not JSON", BODY_ADVICE, "REQUEST_INVALID");
  }
}

function readBody({ body }: Call, names: readonly string[]) {
  const invalid = (message: string): never => {
    throw new InputError(message, BODY_ADVICE, "REQUEST_INVALID");
  };
  const json = parseJson(body);
  const isObject = typeof json === "object" && json !== null && !Array.isArray(json);
  const fields = new Map<string, unknown>(
    isObject ? Object.entries(json) : invalid("the body is not an object"),
  );
  for (const name of fields.keys())
    if (!names.includes(name)) invalid(`unknown field ${JSON.stringify(name)}`);
  return {
    text(name: string): string | undefined {
      const value = fields.get(name);
      return value === undefined || typeof value === "string" ? value : invalid(`${name} must be a string`);
    },
    texts(name: string): readonly string[] {
      const value = fields.get(name) ?? [];
      const isValid = Array.isArray(value) && value.every((it) => typeof it === "string");
      return isValid ? value : invalid(`${name} must be a list of strings`);
    },
  };
}

function routesOf(store: WebhookStore, policy: TargetPolicy): readonly Route[] {
  const route = (
    method: Route["method"],
    path: string,
    handle: (call: Call, caller: ApiKey) => unknown,
  ): Route => ({
    method,
    path: `/webhooks${path}`,
    access: { scope: SCOPE },
    handle,
  });
  const own = (call: Call, caller: ApiKey) => store.getOrThrow(call.param("id"), caller.name);
  return [
    route("GET", "", (_, caller) => ({ items: store.list().filter((it) => it.owner === caller.name) })),
    route("POST", "", async (call, caller) => {
      const body = readBody(call, ["url", "events", "about", "from"]);
      const filter = { events: body.texts("events"), about: body.texts("about") };
      const { href: url } = await policy.check(body.text("url") ?? "");
      const cursor = await startCursor(call.client, body.text("from"));
      const webhook = store.add({ ...filter, url, cursor, owner: caller.name });
      call.reply.code(201).header("location", `/webhooks/${webhook.id}`);
      return webhook;
    }),
    route("GET", "/:id", own),
    route("DELETE", "/:id", (call, caller) => {
      store.remove(own(call, caller));
      call.reply.code(204);
    }),
    route("POST", "/:id/resume", async (call, caller) => {
      const webhook = own(call, caller);
      const from = readBody(call, ["from"]).text("from");
      return store.resume(webhook, from && (await startCursor(call.client, from)));
    }),
    route("POST", "/:id/rotate-secret", (call, caller) => ({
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
      let notices: readonly Notice[] = [];
      const options: DeliveryOptions = {
        chainId: client.chainId,
        store,
        keys,
        events,
        notices: () => notices,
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
      background("notices", (signal) =>
        followNotices(clientWith({ signal }), store, (running) => {
          notices = running;
        }),
      );
    };
  },
};
