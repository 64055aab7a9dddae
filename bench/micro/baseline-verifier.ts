import { verify } from "node:crypto";
import { isMainThread, parentPort } from "node:worker_threads";
import { must } from "@touchmark/core";
import { publicKeyPem } from "./node-p256.ts";

/**
 * The baseline for seal-block.ts: two threads verify signatures with node:crypto. This file is also the
 * second thread's entry point.
 */
export interface BaselineWork {
  readonly items: readonly {
    readonly publicKey: Uint8Array;
    readonly message: Uint8Array;
    /** DER encoded. */
    readonly signature: Uint8Array;
  }[];
  /** Shared memory: the next index, the number of valid signatures, and the start barrier. */
  readonly counters: Int32Array;
}

export const [NEXT, VALID, READY, COUNTERS] = [0, 1, 2, 3];

/** Verifies items from the shared queue until it is empty. */
export function verifyShare({ items, counters }: BaselineWork): void {
  for (let item = items[Atomics.add(counters, NEXT, 1)]; item; item = items[Atomics.add(counters, NEXT, 1)]) {
    if (verify("sha256", item.message, publicKeyPem(item.publicKey), item.signature))
      Atomics.add(counters, VALID, 1);
    Atomics.notify(counters, VALID);
  }
}

if (!isMainThread) {
  const port = must(parentPort ?? undefined, "a worker's port");
  port.postMessage("up");
  port.on("message", (work: BaselineWork) => {
    // Timing starts when both threads are ready.
    Atomics.store(work.counters, READY, 1);
    Atomics.notify(work.counters, READY);
    Atomics.wait(work.counters, READY, 1);
    verifyShare(work);
  });
}
