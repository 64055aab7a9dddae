/** N-404: any thread can find damaged data. The main thread logs and counts the reports. */
import { resolve, sep } from "node:path";
import { BroadcastChannel } from "node:worker_threads";
import { NodeError } from "../runtime/errors.ts";

const CHANNEL = "touchmark-damage";

interface DamageReport {
  readonly at: string;
  readonly message: string;
}

export function isDamage(error: unknown): error is NodeError {
  return error instanceof NodeError && (error.code === "STORE_CORRUPT" || error.code === "TREE_DAMAGED");
}

export function reportDamage({ at, message }: NodeError): void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.postMessage({ at: resolve(at), message } satisfies DamageReport);
  channel.close();
}

/** For reads that the node can continue without. Reports damage and returns undefined. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!isDamage(error)) throw error;
    reportDamage(error);
    return undefined;
  }
}

/** Calls `listener` with each report about a file in `directory`. A process may run several nodes. */
export function watchDamage(directory: string, listener: (message: string) => void): { close(): void } {
  const channel = new BroadcastChannel(CHANNEL);
  channel.onmessage = ({ data }: { readonly data: DamageReport }) => {
    if ((data.at + sep).startsWith(resolve(directory) + sep)) listener(data.message);
  };
  channel.unref();
  return channel;
}
