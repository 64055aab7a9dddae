/** Delivers each webhook's messages one at a time: new notices first, and then events in ledger order. */
import { setMaxListeners } from "node:events";
import { setImmediate } from "node:timers/promises";
import type { FeedEvent } from "@touchmark/api";
import type { RetryTimer } from "@touchmark/client";
import type { ApiKeys } from "../server/api-keys.ts";
import type { EventLog } from "../server/event-log.ts";
import type { Logger } from "../server/integration.ts";
import { matches } from "./filter.ts";
import { hiddenIn, type JobLookup } from "./implicit-jobs.ts";
import { headersOf, type Message, messageOf } from "./message.ts";
import type { Failure, Sender } from "./send.ts";
import type { Webhook, WebhookStore } from "./store.ts";

export interface DeliveryOptions {
  readonly chainId: string;
  readonly store: WebhookStore;
  readonly keys: ApiKeys;
  readonly events: EventLog;
  readonly jobs: JobLookup;
  readonly sender: Sender;
  readonly log: Logger;
  /** How long one message is retried before its webhook fails. */
  readonly retryForMs: number;
  readonly timer: RetryTimer & { nowMs(): number };
}

/** Commands change webhooks from another process, so the server polls. */
const POLL_MS = 250;
const EVENTS_PER_READ = 200;
/** Others can cause many notices, so one page of events follows after this many. */
const NOTICES_PER_TURN = 200;
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 3_600_000;
const LOOKUP_RETRY_MS = 5_000;
const JITTER = 0.2;
const GONE = 410;

function nextAttemptMs({ retryForMs, timer }: DeliveryOptions, webhook: Webhook, failure: Failure) {
  const nowMs = timer.nowMs();
  const sinceMs = webhook.failingSince === undefined ? nowMs : Date.parse(webhook.failingSince);
  if (failure.status === GONE || nowMs - sinceMs >= retryForMs) return undefined;
  const backoffMs = RETRY_FIRST_MS * 2 ** webhook.attempts * (1 + JITTER * timer.random());
  return nowMs + Math.min(RETRY_MAX_MS, Math.max(backoffMs, failure.retryAfterMs ?? 0));
}

/** Returns whether the receiver has accepted the message. Otherwise it records the failure. */
async function send(
  options: DeliveryOptions,
  webhook: Webhook,
  message: Message,
  name: string,
  signal: AbortSignal,
) {
  const { store, sender, log, timer } = options;
  const headers = headersOf(message, store.secretsOf(webhook, timer.nowMs()), timer.nowMs());
  const failure = await sender.send({ url: webhook.url, headers, body: message.body }, signal);
  if (failure === undefined) {
    if (webhook.attempts > 0) log.info(`Webhook ${webhook.id} is delivering again.`);
    return true;
  }
  if (signal.aborted) return false;

  const next = nextAttemptMs(options, webhook, failure);
  const reason = `${name}: ${failure.reason}`;
  store.recordFailure(webhook, reason, timer.nowMs(), next);

  if (next === undefined) {
    log.warn(
      `Webhook ${webhook.id} failed at ${reason}. Run \`touchmark integrations webhook resume ${webhook.id}\`.`,
    );
  } else if (webhook.attempts === 0) {
    log.warn(`Webhook ${webhook.id} is retrying ${reason}.`);
  }
  return false;
}

/** Returns whether the webhook has moved past the event. */
async function attempt(options: DeliveryOptions, webhook: Webhook, event: FeedEvent, signal: AbortSignal) {
  const { chainId, store, log, timer } = options;
  const hidden = await hiddenIn(event, options.jobs).catch(() => "unknown" as const);
  if (hidden === "unknown") {
    // An unavailable node must not count as a failure of the receiver, or stop other webhooks.
    log.warn(`Webhook ${webhook.id} cannot read the job of event ${event.cursor} from the node. Retrying.`);
    await timer.sleep(LOOKUP_RETRY_MS, signal);
    return false;
  }
  if (hidden === "event") {
    store.advance(webhook, event.cursor, 0);
    return true;
  }

  const message = messageOf(chainId, event, hidden === "job");
  if (!(await send(options, webhook, message, `event ${event.cursor}`, signal))) return false;
  store.advance(webhook, event.cursor, 1);
  return true;
}

/** Returns false if an attempt has failed, or if the webhook has been removed. */
async function deliverNotices(
  options: DeliveryOptions,
  start: Webhook,
  signal: AbortSignal,
): Promise<boolean> {
  const { store, keys } = options;

  for (let sent = 0; sent < NOTICES_PER_TURN; sent++) {
    const notice = store.nextNotice(start);
    if (notice === undefined) break;

    await store.removeRevoked(keys, [start]);
    const webhook = store.get(start.id);
    if (webhook === undefined) return false;

    const isAccepted = await send(options, webhook, notice, `the notice of ${notice.record}`, signal);
    if (!isAccepted) return false;

    store.recordNotice(webhook, notice);
  }

  return true;
}

/** Delivers messages until there are no more, an attempt fails, or the webhook is changed or removed. */
async function drain(options: DeliveryOptions, start: Webhook, signal: AbortSignal): Promise<void> {
  const { store, keys, events } = options;
  let { cursor } = start;
  const current = () => [store.get(start.id)].find((it) => it?.cursor === cursor && !signal.aborted);
  // Notices have deadlines, so they wait for at most one page of events.
  while (await deliverNotices(options, start, signal)) {
    const page = events.readAfter(cursor, EVENTS_PER_READ);
    for (const event of page.filter((it) => matches(start, it))) {
      // Many events can be sent between two polls.
      await store.removeRevoked(keys, [start]);
      const webhook = current();
      if (webhook === undefined || !(await attempt(options, webhook, event, signal))) return;
      cursor = event.cursor;
    }
    const webhook = current();
    if (webhook === undefined) return;
    cursor = page.at(-1)?.cursor ?? cursor;
    // A notice can end while it is being retried. Nothing is then left of that failure.
    if (cursor !== webhook.cursor || webhook.attempts > 0) store.advance(webhook, cursor, 0);
    if (page.length === 0 && store.nextNotice(webhook) === undefined) return;
    // A long history without selected events must not block the server.
    await setImmediate();
  }
}

function isDue({ status, nextAttempt }: Webhook, nowMs: number): boolean {
  return status === "active" || (nextAttempt !== undefined && Date.parse(nextAttempt) <= nowMs);
}

/** Runs until the signal is aborted. Webhooks are independent, so a slow receiver delays only itself. */
export async function deliverWebhooks(options: DeliveryOptions, signal: AbortSignal): Promise<void> {
  const { store, timer } = options;
  const running = new Map<string, Promise<unknown>>();
  const failed = new AbortController();
  const stop = AbortSignal.any([signal, failed.signal]);
  setMaxListeners(0, stop);

  try {
    while (!stop.aborted) {
      await store.removeRevoked(options.keys);
      const due = store.list().filter((it) => !running.has(it.id) && isDue(it, timer.nowMs()));
      for (const webhook of due) {
        const task = drain(options, webhook, stop).catch((error: unknown) => failed.abort(error));
        running.set(
          webhook.id,
          task.finally(() => running.delete(webhook.id)),
        );
      }
      await timer.sleep(POLL_MS, stop);
    }
    failed.signal.throwIfAborted();
  } finally {
    // A restart must not overlap with deliveries in progress.
    failed.abort();
    await Promise.all(running.values());
  }
}
