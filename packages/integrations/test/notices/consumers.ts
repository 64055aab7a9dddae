/** One participant's webhook, email and agent, on a node that the test provides. It fakes the clock. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Api } from "@touchmark/client";
import { type Id, MILLISECOND, must, type Nanos } from "@touchmark/core";
import type { StateView } from "@touchmark/state";
import { memoryStore, TaskClient } from "@touchmark/tasks";
import { inboxPollerOf } from "@touchmark/tasks/internal/overview";
import { expect, onTestFinished, vi } from "vitest";
import { Agent, type AgentEvent } from "../../../../test/support/agent.ts";
import { UNUSED_TRUST } from "../../../../test/support/fuzz/target.ts";
import type { Mail } from "../../src/registrar/mailer.ts";
import { Notifications, noticePollerOf, notify } from "../../src/registrar/notifications.ts";
import { People } from "../../src/registrar/people.ts";
import { ApiKeys } from "../../src/server/api-keys.ts";
import { Database } from "../../src/server/database.ts";
import { EventLog } from "../../src/server/event-log.ts";
import { openSharedDatabase } from "../../src/server/shared-database.ts";
import { deliverWebhooks } from "../../src/webhooks/delivery.ts";
import { queueNotices } from "../../src/webhooks/notices.ts";
import { Sender } from "../../src/webhooks/send.ts";
import { WebhookStore } from "../../src/webhooks/store.ts";
import { TargetPolicy } from "../../src/webhooks/targets.ts";

const POLL_MS = 15_000;
const DELIVERY = { timeout: 600_000, interval: 2 };

export interface TestNode {
  /** Answers a request for a page of the inbox. A result with a `code` is a problem. */
  get(path: string, query: Readonly<Record<string, string>>): Promise<object>;
  /** Replaces the proven reads. */
  readonly state: Pick<StateView, "get">;
}

interface WebhookMessage {
  readonly type: string;
  readonly data: { readonly order?: string; readonly record?: string; readonly action?: string };
}

function clientOf(node: TestNode, me: Id<"acct">): TaskClient {
  const fetch = async (request: string | URL | Request) => {
    const { pathname, searchParams } = new URL(String(request));
    const answer = await node.get(pathname, Object.fromEntries(searchParams));
    if (!("code" in answer)) return Response.json(answer);

    const problem = { type: "about:blank", title: "Unavailable", status: 503, code: answer.code };
    return Response.json(problem, { status: 503, headers: { "content-type": "application/problem+json" } });
  };

  vi.spyOn(TaskClient.prototype, "me").mockResolvedValue(me);
  vi.spyOn(TaskClient.prototype, "require").mockImplementation((space, key) =>
    Promise.resolve(must(node.state.get(space, key), space.name)),
  );

  return new TaskClient({ apis: [new Api({ url: "http://127.0.0.1:1", fetch })], trusted: UNUSED_TRUST });
}

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-notices-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function startWebhook(client: TaskClient) {
  const directory = newDirectory();
  const db = new Database(directory);
  const shared = await openSharedDatabase({ dataDirectory: directory });
  const store = new WebhookStore(db);
  const webhook = store.add({
    url: "https://erp.example/",
    owner: undefined,
    events: [],
    about: [],
    cursor: "0.0",
  });

  const messages: WebhookMessage[] = [];
  const sender = new Sender(new TargetPolicy([]));
  sender.send = ({ body }) => Promise.resolve(void messages.push(JSON.parse(body)));

  const stop = new AbortController();
  const options = {
    chainId: client.chainId,
    store,
    keys: await ApiKeys.open(shared),
    events: new EventLog(db),
    jobs: { isImplicit: () => Promise.resolve(false) },
    sender,
    log: { info: () => undefined, warn: () => undefined },
    retryForMs: 0,
    timer: { nowMs: () => Date.now(), random: () => 0, sleep: () => setTimeout(1) },
  };
  const running = deliverWebhooks(options, stop.signal);
  onTestFinished(async () => {
    stop.abort();
    await running;
    db.close();
    await shared.close();
  });

  const poller = inboxPollerOf(client);
  const poll = async () => {
    await queueNotices(client.chainId, poller, store);
    await expect.poll(() => store.nextNotice(webhook), DELIVERY).toBeUndefined();
  };

  return { messages, poller, poll };
}

function startEmail(client: TaskClient, account: Id<"acct">, registrar: Id<"acct">) {
  const people = new People(newDirectory());
  onTestFinished(() => people.db.close());

  const secrets = { salt: new Uint8Array(32), proof: new Uint8Array(64) };
  const details = { kind: "customer", name: "Cy", country: "DE", ...secrets } as const;
  people.add({ key: new Uint8Array(32), account, email: "cy@example.org", receivedAtMs: 0, details });

  const messages: Mail[] = [];
  const send = (mail: Mail) => Promise.resolve(void messages.push(mail));
  const notifications = new Notifications(people.db, { send }, "https://shop.example");

  const poller = noticePollerOf(client, registrar, account);
  return { messages, poller, poll: () => notify(client, notifications, account, poller) };
}

export async function startConsumers(node: TestNode, me: Id<"acct">, registrar: Id<"acct">, now: Nanos) {
  vi.useFakeTimers({ toFake: ["Date"], now: Number(now / MILLISECOND) });
  onTestFinished(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });

  const client = clientOf(node, me);
  const webhook = await startWebhook(client);
  const email = startEmail(client, me, registrar);

  const agentEvents: AgentEvent[] = [];
  const onEvent = (event: AgentEvent) => void agentEvents.push(event);
  const agent = await Agent.open(client.options, { policy: undefined, store: memoryStore(), onEvent });

  return {
    webhook,
    email,
    agent,
    agentEvents,
    /** The records about which the agent has alerted a person, in order. */
    alerts: () => agentEvents.filter((it) => it.kind === "alert").map((it) => it.subject),
    /** The records about which the webhook has received a message, in order. */
    delivered: () => webhook.messages.map(({ data }) => data.order ?? data.record),
    /** Polls as the servers do, until the webhook and the email have each read every page. */
    async readEveryPage(): Promise<void> {
      for (const consumer of [webhook, email]) {
        while (!consumer.poller.hasReadEveryPage) {
          await consumer.poll();
          vi.setSystemTime(Date.now() + POLL_MS);
        }
      }
    },
  };
}
