import { type Api, TransactionError } from "@touchmark/client";
import { formatMoney } from "@touchmark/client/text";
import { Duration, type Id, MILLISECOND } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import type { Actors } from "../actors.ts";
import { CURRENCY, CURRENCY_DECIMALS } from "../devnet-home.ts";
import { DevnetError } from "../errors.ts";
import type { DevnetServers } from "../servers.ts";

export const POLL_MS = 200;

export type Row = Readonly<Record<string, unknown>>;

/** Where a demo prints. Records appear as the commands that show them would print them. */
export interface DemoOutput {
  note(...lines: readonly string[]): void;
  list(columns: readonly string[], rows: readonly Row[], emptyMessage: string): void;
  /** Verifies a unit's digital thread, and prints it. */
  thread(client: TaskClient, unit: Id<"unit">): Promise<void>;
}

/** The devnet's private channel. */
interface DemoChannel {
  readonly id: Id<"chan">;
  /** Creates the channel if necessary, and starts its nodes. Returns the participants' clients in the channel. */
  start(): Promise<Actors>;
}

export interface Demo {
  readonly actors: Actors;
  /** One for each node. They can read every record, and are used only for the demo's reports. */
  readonly apis: readonly Api[];
  readonly out: DemoOutput;
  readonly channel: DemoChannel;
  /** A demo that needs the servers starts them. */
  readonly servers: Pick<DevnetServers, "start">;
}

export function mismatchError(message: string): DevnetError {
  return new DevnetError(
    "DEMO_MISMATCH",
    message,
    "This is a bug. Please report it, and keep the devnet's directory.",
  );
}

export function expectEqual(subject: string, actual: unknown, expected: unknown): void {
  if (JSON.stringify(actual) === JSON.stringify(expected)) return;
  throw mismatchError(`${subject}: got ${JSON.stringify(actual)}, expected ${JSON.stringify(expected)}`);
}

export function itemOf<T>(items: readonly T[], index = 0): T {
  const item = items[index];
  if (item === undefined) throw mismatchError(`got ${items.length} records, expected more than ${index}`);
  return item;
}

/** Bidding lasts `factor` times as long as the steps since `start` took, so that a slow host has time. */
export function biddingPeriod(start: number, factor: number, minMs = 6_000): Duration {
  return Duration.of(BigInt(Math.max(minMs, Math.ceil(factor * (performance.now() - start)))) * MILLISECOND);
}

/** Sends the operation without a task's own checks, so that the ledger is the one to refuse. */
export function sendUnchecked(client: TaskClient, operation: Op): Promise<unknown> {
  return client.submit(operation.kind, operation, () => operation);
}

/** Reports that the ledger refused an attempt, which `text` describes, with this code. */
export async function expectRefusal(
  demo: Demo,
  code: string,
  text: string,
  attempt: Promise<unknown>,
): Promise<void> {
  const actual = await attempt.then(
    () => "success",
    (error: unknown) => (error instanceof TransactionError ? error.code : Promise.reject(error)),
  );
  if (actual !== code) throw mismatchError(`${text}: got ${actual}, expected ${code}`);
  demo.out.note(`${text}. The ledger refuses: ${code}.`);
}

export function formatCents(cents: number): string {
  return formatMoney(cents, { code: CURRENCY, decimals: CURRENCY_DECIMALS });
}
