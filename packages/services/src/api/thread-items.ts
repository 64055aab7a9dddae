import type { ThreadItem } from "@touchmark/api";
import { encode } from "@touchmark/core";
import type { IndexedEvent } from "@touchmark/node/execution/block-history";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import { eventDigest, eventSalt, registry, type SecretHolder, type StateView } from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { toFeedEvent } from "./event-feed.ts";

/** N-160: an event as it appears in a digital thread. */
export function toThreadItem(
  secrets: SecretHolder,
  state: StateView,
  viewer: Viewer,
  stored: IndexedEvent,
): ThreadItem {
  const { cursor, height, time, event } = toFeedEvent(stored);
  const { receipt } = stored;
  const cause = receipt.kind === "transaction" ? receipt.txid : receipt.id;
  const bytes = encode(registry.eventSchema, event);
  const salts = requireSaltSource(secrets, state, height);
  const salt = eventSalt(salts, cause, bytes);
  const digest = eventDigest(salts, salt, bytes);
  const disclosed = viewer.canSeeEvent(event) ? { salt, event } : undefined;
  return { cursor, kind: event.kind, height, time, cause, digest, disclosed };
}
