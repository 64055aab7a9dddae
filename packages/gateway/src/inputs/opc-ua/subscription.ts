/** A subscription to the configured variables. */
import { InputError } from "@touchmark/client";
import {
  AttributeIds,
  type ClientSession,
  type ClientSubscription,
  DataChangeNotification,
  type DataValue,
  type NodeId,
  type NotificationMessage,
  promoteOpaqueStructure,
  TimestampsToReturn,
} from "node-opcua-client";
import type { Log } from "../../machine-data/input.ts";
import { isGood } from "./sample.ts";
import type { Variable } from "./variables.ts";

export interface Target extends Variable {
  readonly nodeId: NodeId;
}

const PUBLISHING_INTERVAL_MS = 250;
const KEEP_ALIVE_COUNT = 8;
const LIFETIME_COUNT = 240;
const SERVER_QUEUE_VALUES = 1_000;
/** The connection counts as lost after this many keep-alive periods without a message. */
const SILENT_PERIODS_MAX = 10;
/** Bounds the memory that is used while the gateway reads history or waits for its buffer. */
const PENDING_VALUES_MAX = 100_000;

/** Holds notifications until the gateway has stored the earlier ones. */
class NotificationQueue {
  /** By client handle. */
  private values = new Map<number, DataValue[]>();
  private count = 0;
  private sequenceNumber: number | undefined;
  private failure: Error | undefined;
  private wake: (() => void) | undefined;

  add({ sequenceNumber, notificationData }: NotificationMessage): void {
    if (this.sequenceNumber !== undefined && sequenceNumber !== this.sequenceNumber + 1) {
      this.fail(new Error("a notification from the server was lost"));
    }
    if (this.count > PENDING_VALUES_MAX) {
      this.fail(new Error(`more than ${PENDING_VALUES_MAX} values are waiting to be stored`));
    }
    if (this.failure !== undefined) return;
    this.sequenceNumber = sequenceNumber;
    const changes = (notificationData ?? []).filter((it) => it instanceof DataChangeNotification);
    for (const { clientHandle, value } of changes.flatMap((it) => it.monitoredItems ?? [])) {
      this.values.getOrInsert(clientHandle, []).push(value);
      this.count++;
    }
    this.wake?.();
  }

  fail(error: Error): void {
    this.failure ??= error;
    this.wake?.();
  }

  /** Waits until this many variables have a value. After a failure, it throws once the queue is empty. */
  async take(variablesMin: number): Promise<ReadonlyMap<number, DataValue[]>> {
    while (this.values.size < variablesMin) {
      if (this.failure !== undefined) throw this.failure;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    const { values } = this;
    this.values = new Map();
    this.count = 0;
    return values;
  }
}

interface Options {
  readonly samplingIntervalMs: number;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** Returns the client handle of each target. */
async function monitor(
  subscription: ClientSubscription,
  targets: readonly Target[],
  { samplingIntervalMs, log }: Options,
): Promise<readonly number[]> {
  const { monitoredItems } = await subscription.monitorItems(
    targets.map(({ nodeId }) => ({ nodeId, attributeId: AttributeIds.Value })),
    // A full queue then flags the first value after the ones that it discarded.
    { samplingInterval: samplingIntervalMs, queueSize: SERVER_QUEUE_VALUES, discardOldest: false },
    TimestampsToReturn.Both,
  );
  return monitoredItems.map(({ statusCode, result, monitoringParameters }, at) => {
    const node = targets[at]?.address.text;
    if (!isGood(statusCode)) {
      throw new InputError(
        `cannot subscribe to ${node}: ${statusCode.name}`,
        "Check the node id, and that the user may read the node.",
      );
    }
    if (result?.revisedQueueSize === 1) {
      log.warn(`the server queues only one value of ${node}, so short changes can be missed without notice`);
    }
    return monitoringParameters.clientHandle;
  });
}

/** Yields the new values of each target. The first batch has at least the current value of every target. */
export async function* subscribe(
  session: ClientSession,
  targets: readonly Target[],
  options: Options,
): AsyncGenerator<readonly (readonly DataValue[])[]> {
  const { signal } = options;
  const subscription = await session.createSubscription2({
    requestedPublishingInterval: PUBLISHING_INTERVAL_MS,
    requestedMaxKeepAliveCount: KEEP_ALIVE_COUNT,
    requestedLifetimeCount: LIFETIME_COUNT,
    maxNotificationsPerPublish: 0,
    publishingEnabled: true,
  });

  const queue = new NotificationQueue();
  const silenceMs = subscription.publishingInterval * subscription.maxKeepAliveCount * SILENT_PERIODS_MAX;
  const watchdog = setTimeout(
    () => queue.fail(new Error("the server stopped sending notifications")),
    silenceMs,
  );
  const onAbort = () => queue.fail(signal.reason);
  signal.addEventListener("abort", onAbort);

  subscription.on("raw_notification", () => watchdog.refresh());
  // The library's `changed` events wait for structures to be decoded, so they can be out of order.
  subscription.on("received_notifications", (message) => queue.add(message));
  subscription.on("terminated", () => queue.fail(new Error("the server ended the subscription")));
  subscription.on("error", (error) => queue.fail(error));

  try {
    signal.throwIfAborted();
    const handles = await monitor(subscription, targets, options);
    options.log.info(`subscribed to ${handles.length} ${handles.length === 1 ? "variable" : "variables"}`);

    for (let variablesMin = handles.length; ; variablesMin = 1) {
      const values = await queue.take(variablesMin);
      await promoteOpaqueStructure(session, [...values.values()].flat());
      yield handles.map((handle) => values.get(handle) ?? []);
    }
  } finally {
    clearTimeout(watchdog);
    signal.removeEventListener("abort", onAbort);
  }
}
