/**
 * Runs a participant unattended. Nodes only suggest which records to look at. Every decision depends on
 * proven state and on the agent's own store, so a restart continues where the ledger is.
 */

import type { InboxItem } from "@touchmark/api";
import { InputError, type RunStore, TransactionError } from "@touchmark/client";
import { type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import { fileRequests } from "@touchmark/state";
import {
  acceptAnyTerms,
  participantName,
  storageName,
  type TaskClient,
  type TaskClientOptions,
} from "@touchmark/tasks/internal";
import { describeRekey, needsRekey, releaseFileKey, shareKeyAgain } from "@touchmark/tasks/internal/files";
import { type InboxPoller, inboxPollerOf } from "@touchmark/tasks/internal/overview";
import { awardedOrder } from "@touchmark/tasks/internal/trade";
import { ALERT_INTERVAL_MS, alertText, asksForDecision, isUrgentWork, settlesAsAgreed } from "./alerts.ts";
import { considerRfq, followBid } from "./bidding.ts";
import { Commitments } from "./commitments.ts";
import { type AgentContext, type AgentEvent, withCheck } from "./context.ts";
import { Declined, Waiting } from "./declined.ts";
import { advanceOrder } from "./fulfilment.ts";
import type { AgentPolicy } from "./policy.ts";

export interface AgentOptions {
  /** Without one, the agent only renews and releases the keys of files, and reports alerts. */
  readonly policy: AgentPolicy | undefined;
  /** It must be durable, and must delete entries at once. It holds the spending so far and the salts of bids. */
  readonly store: RunStore;
  /** Needed if the policy simulates production. */
  readonly machineKeys?: TaskClientOptions["localKey"];
  readonly onEvent: (event: AgentEvent) => void;
}

/** A subject that makes no progress waits longer each time, within these limits. */
const RETRY_GROWTH = 1.5;
const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 60_000;

type Log = AgentContext["log"];
type Maker = Omit<AgentContext, "log">;

interface Setback {
  readonly message: string;
  readonly kind: "error" | "wait" | "skip";
  readonly delayMs: number;
  readonly retryAt: number;
}

interface Alert {
  readonly reportedAtMs: number;
  readonly asksForDecision: boolean;
}

function describe(error: unknown): string {
  if (error instanceof InputError || error instanceof TransactionError) {
    return `${error.message}. ${error.advice}`.trim();
  }
  return error instanceof Error ? error.message : String(error);
}

/** F-8: a node only suggests the file. The proven state decides whether it needs new shares. */
async function renewShares(client: TaskClient, log: Log, text: string): Promise<void> {
  const file = idFromText("file", text);
  if (isRejection(file) || !(await needsRekey(client, file))) return;
  log("rekey", describeRekey(await shareKeyAgain(client, file)));
}

/** N-861: a node only suggests the request. Its recipient and its entitlement are proven. */
async function answerRequest(client: TaskClient, log: Log, text: string): Promise<void> {
  const request = idFromText("freq", text);
  if (isRejection(request)) return;
  const { status, reason, requester } = await client.require(fileRequests, request);
  if (status !== "WAITING") return;
  if (!["licence", "grant", "owner"].includes(reason.kind)) {
    throw new Declined("only you can release a key to an arbiter");
  }
  await releaseFileKey(client, { request });
  log("release", `Released a file's key to ${await participantName(client, requester)}`);
}

/**
 * Works in passes. A pass visits the agent's open commitments, and then the items that the nodes' inboxes suggest.
 * Each task runs at most once in a pass, and one that fails waits for a growing delay while the others continue.
 */
export class Agent {
  private readonly client: TaskClient;
  private readonly maker: Maker | undefined;
  private readonly onEvent: AgentOptions["onEvent"];
  private readonly setbacks = new Map<string, Setback>();
  /** The current alerts, by task. */
  private readonly alerts = new Map<string, Alert>();
  /** One for each node. */
  private pollers: readonly InboxPoller<InboxItem>[] = [];
  private readonly visited = new Set<string>();
  /** The records that the agent has acted on in this pass. */
  private readonly changed = new Set<string>();
  private hasProgressed = false;
  /** Whether a node that answers has pages that the agent has never read. */
  private hasUnreadPages = false;

  private constructor(client: TaskClient, maker: Maker | undefined, onEvent: AgentOptions["onEvent"]) {
    this.client = client;
    this.maker = maker;
    this.onEvent = onEvent;
  }

  /** The agent acts for the participant of `connection`, without confirmations, until its signal aborts. */
  static async open(connection: TaskClientOptions, options: AgentOptions): Promise<Agent> {
    const { policy, store, machineKeys, onEvent } = options;
    const unattended = {
      preview: false,
      // The policy decides which terms the agent accepts.
      confirm: acceptAnyTerms,
      review: undefined,
      onProgress: undefined,
      idempotencyKey: undefined,
      localKey: machineKeys,
    };
    const client = withCheck({ options: { ...connection, ...unattended, store } }, (operation) => {
      // Each retry would add a request, and an approver might approve several.
      if (operation.kind === "approval.request") {
        throw new Declined("the next step exceeds the limit or the roles of the agent's key");
      }
    });

    const me = await client.me();
    if (policy === undefined) return new Agent(client, undefined, onEvent);

    const outbox = store.open(`agent-${storageName([client.chainId, me, policy.currency])}`);
    const commitments = new Commitments(outbox, policy.limits, await client.currency(policy.currency));
    return new Agent(client, { client, store, me, policy, commitments }, onEvent);
  }

  /** Whether the work on an RFQ or order, or a request to a node, has failed and not yet succeeded. */
  get hasFailures(): boolean {
    return [...this.setbacks.values()].some((it) => it.kind === "error");
  }

  /** Whether something waits for a person's decision, and can cost the company without it. */
  get hasAlerts(): boolean {
    return [...this.alerts.values()].some((it) => it.asksForDecision);
  }

  /** Works until the signal aborts. It looks for new work every `intervalMs`. */
  async run(intervalMs: number): Promise<void> {
    const { client } = this;
    this.restartInboxes();

    try {
      for (;;) {
        do {
          await this.pass();
        } while (this.hasProgressed);

        // N-157: an agent without work reads no proofs, so its trust would expire.
        await this.attempt("trust", undefined, async () => void (await client.light.readTime()));
        await client.sleep(intervalMs);
      }
    } catch (error) {
      if (!client.signal.aborted) throw error;
    }
  }

  /** Works until every further step depends on another party, a machine or a deadline. */
  async runUntilIdle(): Promise<void> {
    this.restartInboxes();

    do {
      await this.pass();
    } while (this.hasProgressed || this.hasUnreadPages);
  }

  private restartInboxes(): void {
    this.pollers = this.client.options.apis.map((api) => inboxPollerOf(this.client, api));
  }

  private async pass(): Promise<void> {
    const { client, maker } = this;
    this.hasProgressed = false;
    this.visited.clear();
    this.changed.clear();

    // Commitments come first, because a missed reveal or delivery costs money.
    for (const commitment of (await maker?.commitments.open()) ?? []) {
      const { rfq, order } = commitment;
      if (order !== undefined) {
        await this.visitOrder(order);
      } else if (rfq !== undefined) {
        await this.trade(`bid on ${idToText("rfq", rfq)}`, idToText("rfq", rfq), async (ctx) => {
          if (!(await followBid(ctx, rfq, commitment))) return;
          const won = await awardedOrder(ctx.client, rfq);
          if (won !== undefined) await this.visitOrder(won);
        });
      }
    }

    // Alerts about decisions come before the work on new items, because anyone can cause that work.
    const { items, isWholeInbox } = await this.suggestions();
    for (const item of items.filter(asksForDecision)) await this.alert(item);

    for (const { action, record } of items) {
      const rfq = idFromText("rfq", record);
      const order = idFromText("ordr", record);
      if (!isRejection(order)) {
        await this.visitOrder(order);
      } else if (action === "rfq.bid" && !isRejection(rfq)) {
        await this.trade(record, record, (ctx) => considerRfq(ctx, rfq));
      } else if (action === "file.rekey") {
        await this.attempt(record, record, (log) => renewShares(client, log, record));
      } else if (action === "file.release") {
        await this.attempt(record, record, (log) => answerRequest(client, log, record));
      }
    }

    // The item of a changed record is out of date. The next pass reads it again.
    const waiting = items.filter((it) => isUrgentWork(it, client.now()) && !this.changed.has(it.record));
    for (const item of waiting) await this.alert(item);

    this.forgetEndedTasks(isWholeInbox);
  }

  /** After a part of the inbox, a task that the pass has not visited may be on another page. It stays for an hour. */
  private forgetEndedTasks(isWholeInbox: boolean): void {
    const hasEnded = (task: string, lastMs: number) =>
      !this.visited.has(task) && (isWholeInbox || Date.now() - lastMs >= ALERT_INTERVAL_MS);

    for (const [task, { retryAt }] of this.setbacks) {
      if (hasEnded(task, retryAt)) this.setbacks.delete(task);
    }
    for (const [task, { reportedAtMs }] of this.alerts) {
      if (hasEnded(task, reportedAtMs)) this.alerts.delete(task);
    }
  }

  /** An alert does not depend on the policy. */
  private async alert(item: InboxItem): Promise<void> {
    const { action, record } = item;
    // A changed outcome is a new alert, and one node's version of an item cannot replace another's.
    const task = `${action} ${record} ${item.deadline} ${item.otherwise}`;

    await this.attempt(task, record, async () => {
      if (await settlesAsAgreed(this.client, item)) {
        this.alerts.delete(task);
        return;
      }

      const last = this.alerts.get(task);
      if (last !== undefined && Date.now() - last.reportedAtMs < ALERT_INTERVAL_MS) return;

      this.alerts.set(task, { reportedAtMs: Date.now(), asksForDecision: asksForDecision(item) });
      this.onEvent({ kind: "alert", subject: record, message: alertText(item) });
    });
  }

  private visitOrder(id: Id<"ordr">): Promise<void> {
    const text = idToText("ordr", id);
    return this.trade(text, text, (ctx) => advanceOrder(ctx, id));
  }

  /** Like `attempt`, for work that needs a policy. */
  private async trade(task: string, subject: string, work: (ctx: AgentContext) => Promise<void>) {
    const { maker } = this;
    if (maker !== undefined) await this.attempt(task, subject, (log) => work({ ...maker, log }));
  }

  /** Asks every node, so that one node cannot hide an order until the maker has lost its bond. */
  private async suggestions() {
    const items: InboxItem[] = [];
    let wholeInboxes = 0;
    this.hasUnreadPages = false;

    const ask = async (poller: InboxPoller<InboxItem>) => {
      const poll = await poller.poll();
      items.push(...poll.items);
      if (poll.failure !== undefined) throw poll.failure;

      if (poll.isWholeInbox) wholeInboxes++;
      if (!poller.hasReadEveryPage) this.hasUnreadPages = true;
    };
    await Promise.all(this.pollers.map((it, at) => this.attempt(`node ${at}`, undefined, () => ask(it))));

    return { items, isWholeInbox: wholeInboxes === this.pollers.length };
  }

  /** Runs a task at most once per pass. Its failure is logged when it first occurs, and stops no other task. */
  private async attempt(task: string, subject: string | undefined, work: (log: Log) => Promise<void>) {
    const before = this.setbacks.get(task);
    if (this.visited.has(task)) return;
    this.visited.add(task);
    if (before !== undefined && Date.now() < before.retryAt) return;

    let hasActed = false;
    const log: Log = (kind, message) => {
      hasActed = true;
      if (subject !== undefined) this.changed.add(subject);
      this.hasProgressed = true;
      // Other orders may wait for the machine.
      if (kind === "finish") this.retryWaitingTasks();
      this.onEvent({ kind, subject, message });
    };

    try {
      await work(log);
      this.setbacks.delete(task);
    } catch (error) {
      this.client.checkAborted();
      // The reason for waiting can be out of date after an action, so the next pass looks again.
      if (error instanceof Waiting && (hasActed || error.message === "")) {
        this.setbacks.delete(task);
        return;
      }

      const message = describe(error);
      const isFailure = !(error instanceof Declined);
      const isRepeated = message === before?.message || (isFailure && before);
      const delayMs = Math.min(RETRY_MS_MAX, isRepeated ? RETRY_GROWTH * before.delayMs : RETRY_MS_MIN);
      const notice = error instanceof Waiting ? "wait" : "skip";
      const kind = isFailure ? "error" : notice;
      this.setbacks.set(task, { message, kind, delayMs, retryAt: Date.now() + delayMs });
      if (message !== before?.message) this.onEvent({ kind, subject, message });
    }
  }

  private retryWaitingTasks(): void {
    for (const [task, setback] of this.setbacks) {
      if (setback.kind === "wait") this.setbacks.set(task, { ...setback, retryAt: 0 });
    }
  }
}
