import type { Message } from "@touchmark/consensus";
import { NO_HOST, type RunEvent, type RunListener } from "../world/events.ts";
import { MILLIS, RUN_EPOCH } from "../world/time.ts";
import {
  type CutSpan,
  type Mark,
  MESSAGE_COLORS,
  type MessageLine,
  type NetworkSpan,
  type NotableEvent,
  type Span,
} from "./timeline-model.ts";
import { timelinePage } from "./timeline-page.ts";
import { drawTimeline } from "./timeline-picture.ts";
import { messageToText, replicaEventToText, shortName } from "./trace.ts";

const VIEW_COLORS = 6;

function toMillis(at: bigint): number {
  return Number(at - RUN_EPOCH) / MILLIS;
}

/**
 * Records a run and renders it as an HTML page. Each host gets a row with its views, proposals, deliveries,
 * sightings and faults, and messages are drawn between the rows.
 */
export class Timeline implements RunListener {
  readonly kinds = "all";
  private readonly marks: Mark[] = [];
  private readonly spans: Span[] = [];
  private readonly network: NetworkSpan[] = [];
  private readonly messages: MessageLine[] = [];
  private readonly cuts: CutSpan[] = [];
  private readonly notableEvents: NotableEvent[] = [];
  private readonly open = new Map<string, Span>();
  private readonly sentAt = new Map<Message, Map<string, number>>();
  private readonly undelivered = new Map<Message["kind"], number>();
  private hosts = 0;
  private last = 0;

  observe(event: RunEvent): void {
    const at = toMillis(event.at);
    this.last = Math.max(this.last, at);
    this.hosts = Math.max(this.hosts, event.host + 1);
    if (event.host === NO_HOST) this.recordNetworkEvent(event, at);
    else if (event.kind === "replicaEvent") this.recordReplicaEvent(event, at);
    else if (event.kind === "sent") this.sent(event.message, event.host, event.to, at);
    else if (event.kind === "received") this.received(event.message, event.from, event.host, at);
    else this.recordHostEvent(event, at);
  }

  private recordHostEvent(event: RunEvent, at: number): void {
    const { host } = event;
    switch (event.kind) {
      case "started": {
        const css = event.correct ? "up" : "up byzantine";
        this.span("condition", host, at, css, `started (${event.how})`);
        if (event.how === "genesis") this.span("view", host, at, "view v0", "v0");
        else this.span("view", host, at, "view unknown", "");
        if (event.how !== "genesis") this.addNotable(at, host, `started (${event.how})`);
        break;
      }
      case "crashed":
        this.span("condition", host, at, "down", "crashed");
        this.span("view", host, at, undefined, "");
        this.addNotable(at, host, "crashed");
        break;
      case "halted":
        this.span("condition", host, at, "halted", event.diagnosis);
        this.addNotable(at, host, `halted: ${event.diagnosis}`);
        break;
      case "delivered":
        this.delivered(event.block, host, at);
        break;
      case "adopted":
        this.mark(at, host, "adopted", `adopted a snapshot at h${event.height}`);
        this.addNotable(at, host, `adopted a snapshot at h${event.height}`);
        break;
      case "final":
        this.mark(at, host, "final", `h${event.finality.height} final`);
        break;
      case "arrived":
        this.mark(at, host, "arrived", `arrived ${shortName(event.txid)}`);
        break;
      case "attack":
        this.mark(at, host, "attack", `${event.adversary}: ${event.description}`);
        break;
      default:
        break;
    }
  }

  /** Tracks each network fault from its start until it is healed. */
  private recordNetworkEvent(event: RunEvent, at: number): void {
    if (event.kind !== "network") return;
    const [word = "", ...rest] = event.description.split(" ");
    const links = rest.join(" ");
    if (event.change === "heal") {
      const isAll = word === "everything";
      for (const span of this.network) if (isAll || span.links === links) span.until ??= at;
    } else {
      const css = event.change === "partition" ? "partition" : "slow";
      this.network.push({ from: at, until: undefined, css, text: event.description, links });
    }
    this.notableEvents.push({
      at,
      text: event.change === "heal" ? `healed: ${event.description}` : event.description,
    });
  }

  private recordReplicaEvent(
    { replicaEvent, host }: Extract<RunEvent, { readonly kind: "replicaEvent" }>,
    at: number,
  ): void {
    if (replicaEvent.kind === "viewChange") {
      this.span("view", host, at, "view leaving", `changing to v${replicaEvent.view}`);
      this.addNotable(at, host, `requests view ${replicaEvent.view}: ${replicaEvent.reason}`);
    } else if (replicaEvent.kind === "newView") {
      this.inView(host, at, replicaEvent.view);
    } else if (replicaEvent.kind !== "delivered") {
      this.mark(at, host, replicaEvent.kind, replicaEventToText(replicaEvent));
    }
  }

  private delivered(
    { height, epoch, horizon, transactions }: Extract<RunEvent, { readonly kind: "delivered" }>["block"],
    host: number,
    at: number,
  ): void {
    const text = `h${height}, ${transactions.length} transactions, horizon ${toMillis(horizon).toFixed(3)} ms, epoch ${epoch}`;
    this.mark(at, host, "delivered", text, `h${height}`);
    if (this.cuts.some((it) => it.height === height)) return;
    const from = this.cuts.find((it) => it.height === height - 1)?.until ?? 0;
    this.cuts.push({ height, from, until: toMillis(horizon), transactions: transactions.length });
  }

  private inView(host: number, at: number, view: number): void {
    this.span("view", host, at, `view v${view % VIEW_COLORS}`, `v${view}`);
  }

  /** After a restart or an epoch change, only a host's votes reveal its view. */
  private inferViewFromVote(host: number, at: number, view: number): void {
    const text = this.open.get(`view ${host}`)?.text;
    if (text !== `v${view}`) this.inView(host, at, view);
  }

  private addNotable(at: number, host: number, text: string): void {
    this.notableEvents.push({ at, text: `host ${host} ${text}` });
  }

  private mark(at: number, host: number, css: string, text: string, label?: string): void {
    this.marks.push({ at, host, css, text, label });
  }

  /** Closes the host's current span and opens a new one, unless `css` is undefined. */
  private span(
    strip: "view" | "condition",
    host: number,
    at: number,
    css: string | undefined,
    text: string,
  ): void {
    const key = `${strip} ${host}`;
    const before = this.open.get(key);
    if (before !== undefined) before.until = at;
    this.open.delete(key);

    if (css === undefined) return;
    const span = { strip, host, from: at, until: undefined, css, text };
    this.spans.push(span);
    this.open.set(key, span);
  }

  private sent(message: Message, from: number, to: number, at: number): void {
    if (message.kind === "prepare" || message.kind === "commit") {
      this.inferViewFromVote(from, at, message.view);
    }
    if (from === to || !MESSAGE_COLORS.has(message.kind)) return;
    const byLink = this.sentAt.get(message) ?? new Map<string, number>();
    byLink.set(`${from} ${to}`, at);
    this.sentAt.set(message, byLink);
    this.undelivered.set(message.kind, (this.undelivered.get(message.kind) ?? 0) + 1);
  }

  private received(message: Message, from: number, to: number, receivedAt: number): void {
    const sentAt = this.sentAt.get(message)?.get(`${from} ${to}`);
    if (sentAt === undefined) return;
    const text = `${from} > ${to} ${messageToText(message)}, ${(receivedAt - sentAt).toFixed(3)} ms`;
    this.messages.push({ kind: message.kind, from, to, sentAt, receivedAt, text });
    this.undelivered.set(message.kind, (this.undelivered.get(message.kind) ?? 0) - 1);
  }

  page(title: string): string {
    const { marks, spans, network, messages, cuts, notableEvents, hosts } = this;
    // Avoid a zero width for an empty run.
    const last = Math.max(this.last, 1);
    const picture = drawTimeline({ marks, spans, network, messages, cuts, hosts, last });
    const undelivered = [...this.undelivered.values()].reduce((sum, count) => sum + Math.max(0, count), 0);
    const summary = [
      `${hosts} hosts`,
      `${(last / 1_000).toFixed(2)} s of simulated time`,
      `${cuts.length} heights`,
      `${cuts.reduce((sum, it) => sum + it.transactions, 0)} transactions`,
      `${marks.filter((it) => it.css === "attack").length} attacks`,
      `${undelivered} messages sent and never received`,
    ];
    return timelinePage({ title, summary, notableEvents, last, picture });
  }
}
