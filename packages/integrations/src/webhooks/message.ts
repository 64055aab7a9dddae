/** The body and the signature of a message, as the Standard Webhooks specification defines them. */
import { createHash, createHmac, randomBytes } from "node:crypto";
import type { FeedEvent, InboxItem, OrderNotice } from "@touchmark/api";
import { shownJson } from "@touchmark/client/text";
import { idToText, isObject, MILLISECOND, Nanos, toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";
import { endsSoon, riskOf } from "@touchmark/tasks/internal/overview";
import { inboxSummary } from "@touchmark/tasks/internal/views";
import type { NoticeType } from "./filter.ts";

export interface Message {
  /** The same for every attempt, and on every server of the chain. */
  readonly id: string;
  readonly body: string;
}

const SECRET_PREFIX = "whsec_";
const SECRET_BYTES = 32;
const ID_DIGITS = 32;

export function newSecret(): string {
  return SECRET_PREFIX + randomBytes(SECRET_BYTES).toBase64();
}

function isoTime(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toISOString();
}

/** An id must not contain a full stop, which separates the signed fields. */
function messageId(chainId: string, key: string): string {
  return `msg_${createHash("sha256").update(`${chainId} ${key}`).digest("hex").slice(0, ID_DIGITS)}`;
}

export function messageOf(
  chainId: string,
  { cursor, height, time, txid, event }: FeedEvent,
  hidesJob: boolean,
): Message {
  const data = shownJson(registry.eventSchema.shape, toJson(registry.eventSchema, event));
  const body = {
    type: event.kind,
    timestamp: isoTime(time),
    data: hidesJob && isObject(data) ? { ...data, job: undefined } : data,
    ledger: { chainId, cursor, height, time: String(time), txid: txid?.toHex() },
  };
  return { id: messageId(chainId, cursor), body: JSON.stringify(body) };
}

export interface Notice extends Message {
  readonly type: NoticeType;
  readonly record: string;
  readonly deadlineMs: number | undefined;
}

interface NoticeContent {
  readonly type: NoticeType;
  /** It changes with the deadline, and when the notice is ending. Each change causes a new delivery. */
  readonly key: string;
  readonly data: object;
}

function orderNotice(
  { record: order, deadline, otherwise: text }: InboxItem,
  notice: OrderNotice,
): NoticeContent {
  const { isEnding, outcome } = notice;
  const unitsWithWarnings = notice.unitsWithWarnings.map((it) => idToText("unit", it));

  return {
    type: "order.notice",
    key: `${order} ${deadline} ${isEnding}`,
    data: { order, deadline: deadline && isoTime(deadline), isEnding, outcome, unitsWithWarnings, text },
  };
}

function inboxNotice(item: InboxItem, nowMs: number): NoticeContent {
  const { action, group, record, deadline, otherwise } = item;
  const isEnding = endsSoon(item, Nanos.of(BigInt(nowMs) * MILLISECOND));
  const text = `${inboxSummary(action)}. Otherwise: ${otherwise}`;

  return {
    type: "inbox.notice",
    key: `${action} ${record} ${deadline} ${isEnding}`,
    data: { action, group, record, deadline: deadline && isoTime(deadline), isEnding, text },
  };
}

/** One message for each item that can cost the organisation something. The notices of orders come first. */
export function noticesIn(chainId: string, items: readonly InboxItem[], nowMs: number): readonly Notice[] {
  const timestamp = new Date(nowMs).toISOString();
  const ofOrders = items.filter((it) => it.notice !== undefined);
  const others = items.filter((it) => it.notice === undefined && riskOf(it.action) !== "none");

  return [...ofOrders, ...others].map((item) => {
    const { record, deadline, notice } = item;
    const { type, key, data } = notice === undefined ? inboxNotice(item, nowMs) : orderNotice(item, notice);

    return {
      id: messageId(chainId, key),
      body: JSON.stringify({ type, timestamp, data, ledger: { chainId } }),
      type,
      record,
      deadlineMs: deadline === undefined ? undefined : Number(deadline / MILLISECOND),
    };
  });
}

export function headersOf(
  { id, body }: Message,
  secrets: readonly string[],
  nowMs: number,
): Record<string, string> {
  const timestamp = String(Math.floor(nowMs / 1_000));
  const signatures = secrets.map((secret) => {
    const key = Buffer.from(secret.slice(SECRET_PREFIX.length), "base64");
    return `v1,${createHmac("sha256", key).update(`${id}.${timestamp}.${body}`).digest("base64")}`;
  });
  return {
    "content-type": "application/json",
    "user-agent": "Touchmark-Webhooks",
    "webhook-id": id,
    "webhook-timestamp": timestamp,
    "webhook-signature": signatures.join(" "),
  };
}
