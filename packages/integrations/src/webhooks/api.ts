/** The bodies of the webhook routes. */
import { integer, list, optional, type Schema, text, tuple } from "@touchmark/core";
import { choice } from "@touchmark/state";
import { ITEMS_MAX } from "./filter.ts";
import { WEBHOOKS_PER_OWNER_MAX } from "./store.ts";

const TEXT_BYTES_MAX = 65_536;
const FILTER_ITEM_BYTES_MAX = 256;

const line = text(1, TEXT_BYTES_MAX);
const lines = list(text(1, FILTER_ITEM_BYTES_MAX), 0, ITEMS_MAX);
const count = integer(0, Number.MAX_SAFE_INTEGER);
const webhookFields = {
  id: line,
  url: line,
  owner: optional(line),
  events: lines,
  about: lines,
  status: choice(["active", "retrying", "failed", "expired"]),
  cursor: line,
  delivered: count,
  attempts: count,
  error: optional(line),
  failingSince: optional(line),
  nextAttempt: optional(line),
};
const webhook = tuple(webhookFields);

export interface WebhookRoute<Response> {
  readonly summary: string;
  readonly request?: Schema<unknown>;
  readonly status?: number;
  readonly response?: Schema<Response>;
}

export const API = {
  list: {
    summary: "List your webhooks",
    response: tuple({ items: list(webhook, 0, WEBHOOKS_PER_OWNER_MAX) }),
  },
  create: {
    summary: "Subscribe to events",
    request: tuple({ url: line, events: optional(lines), about: optional(lines), from: optional(line) }),
    status: 201,
    response: tuple({ ...webhookFields, secret: line }),
  },
  show: { summary: "Show a webhook", response: webhook },
  remove: { summary: "Delete a webhook", status: 204 },
  resume: { summary: "Resume delivery", request: tuple({ from: optional(line) }), response: webhook },
  rotateSecret: { summary: "Replace the signing secret", response: tuple({ secret: line }) },
};
