/** The body and the signature of a message, as the Standard Webhooks specification defines them. */
import { createHash, createHmac, randomBytes } from "node:crypto";
import type { FeedEvent } from "@touchmark/api";
import { shownJson } from "@touchmark/client/text";
import { MILLISECOND, toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";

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

export function messageOf(
  chainId: string,
  { cursor, height, time, txid, event }: FeedEvent,
  hidesJob: boolean,
): Message {
  const data = shownJson(registry.eventSchema.shape, toJson(registry.eventSchema, event));
  const body = {
    type: event.kind,
    timestamp: new Date(Number(time / MILLISECOND)).toISOString(),
    data: hidesJob ? { ...Object(data), job: undefined } : data,
    ledger: { chainId, cursor, height, time: String(time), txid: txid && Buffer.from(txid).toString("hex") },
  };
  // An id must not contain a full stop, which separates the signed fields.
  const id = `msg_${createHash("sha256").update(`${chainId} ${cursor}`).digest("hex").slice(0, ID_DIGITS)}`;
  return { id, body: JSON.stringify(body) };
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
