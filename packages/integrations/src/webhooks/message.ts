/** The body and the signature of a message, as the Standard Webhooks specification defines them. */
import { createHash, createHmac, randomBytes } from "node:crypto";
import type { FeedEvent, InboxItem } from "@touchmark/api";
import { shownJson } from "@touchmark/client/text";
import { idToText, MILLISECOND, type Nanos, toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";
import { NOTICE_TYPE } from "./filter.ts";

export interface Message {
  /** The same for every attempt, and on every server of the chain. */
  readonly id: string;
  readonly body: string;
}

const SECRET_PREFIX = "whsec_";
const SECRET_BYTES = 32;
const ID_DIGITS = 32;

export function newSecret(): string {
  return SECRET_PREFIX + randomBytes(SECRET_BYTES).toString("base64");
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
    data: hidesJob ? { ...Object(data), job: undefined } : data,
    ledger: { chainId, cursor, height, time: String(time), txid: txid && Buffer.from(txid).toString("hex") },
  };
  return { id: messageId(chainId, cursor), body: JSON.stringify(body) };
}

export interface Notice extends Message {
  readonly order: string;
}

/** The id changes with the deadline, and when the notice is ending. Each change causes a new delivery. */
export function noticesIn(chainId: string, items: readonly InboxItem[], nowMs: number): readonly Notice[] {
  return items.flatMap(({ record: order, deadline, otherwise: text, notice }) => {
    if (notice === undefined || deadline === undefined) return [];
    const { isEnding, outcome } = notice;
    const unitsWithWarnings = notice.unitsWithWarnings.map((it) => idToText("unit", it));
    const body = {
      type: NOTICE_TYPE,
      timestamp: new Date(nowMs).toISOString(),
      data: { order, deadline: isoTime(deadline), isEnding, outcome, unitsWithWarnings, text },
      ledger: { chainId },
    };
    const id = messageId(chainId, `${order} ${deadline} ${isEnding}`);
    return [{ order, id, body: JSON.stringify(body) }];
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
