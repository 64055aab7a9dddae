/** Copies verified events from the nodes to the event log. */
import { setImmediate } from "node:timers/promises";
import type { FeedEvent } from "@touchmark/api";
import { readVerifiedEvents } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import type { TaskClient } from "@touchmark/tasks";
import type { EventLog } from "./event-log.ts";

export interface FollowOptions {
  readonly client: TaskClient;
  readonly log: EventLog;
  /** The cursor to start from if the log is empty. */
  readonly start: string;
  readonly signal: AbortSignal;
  readonly onDisconnect: (cause: unknown) => void;
}

export async function followEvents({
  client,
  log,
  start,
  signal,
  onDisconnect,
}: FollowOptions): Promise<void> {
  const { apis, trusted } = client.options;
  const from = log.cursor ?? start;
  // Events that the organisation may not read are expected on a members-only node.
  const onWithheld = () => undefined;
  const feed = readVerifiedEvents({
    apis,
    trusted,
    from,
    signal,
    onDisconnect,
    onWithheld,
    light: NATIVE_CRYPTO,
  });

  let batch: FeedEvent[] = [];
  for (;;) {
    const next = feed.next();
    // The events of one page arrive without waiting for IO, so they share one transaction.
    const isWaiting = batch.length > 0 && (await Promise.race([next, setImmediate()])) === undefined;
    if (isWaiting) {
      // If the append fails, nobody awaits `next`.
      next.catch(() => undefined);
      log.append(batch);
      batch = [];
    }

    const { value } = await next;
    if (value === undefined) return;
    batch.push(value);
  }
}
