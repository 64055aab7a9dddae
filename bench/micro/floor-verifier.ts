import { verify } from "node:crypto";
import { isMainThread, parentPort } from "node:worker_threads";
import { must } from "@touchmark/core";
import { publicKeyText } from "./node-p256.ts";

/** What two threads verify between them by node:crypto alone; this file is the second one's program, too. */
export interface FloorWork {
  readonly items: readonly {
    readonly publicKey: Uint8Array;
    readonly message: Uint8Array;
    /** In DER. */
    readonly signature: Uint8Array;
  }[];
  /** Shared: how many were taken, how many are good, and which threads have begun. */
  readonly board: Int32Array;
}

export const [TAKEN, GOOD, READY, BOARD] = [0, 1, 2, 3];

/** Each takes the next that is left. */
export function verifyShare({ items, board }: FloorWork): void {
  for (let item = items[Atomics.add(board, TAKEN, 1)]; item; item = items[Atomics.add(board, TAKEN, 1)]) {
    if (verify("sha256", item.message, publicKeyText(item.publicKey), item.signature))
      Atomics.add(board, GOOD, 1);
    Atomics.notify(board, GOOD);
  }
}

if (!isMainThread) {
  const port = must(parentPort ?? undefined, "a worker's port");
  port.postMessage("up");
  port.on("message", (work: FloorWork) => {
    // The clock starts when both are there.
    Atomics.store(work.board, READY, 1);
    Atomics.notify(work.board, READY);
    Atomics.wait(work.board, READY, 1);
    verifyShare(work);
  });
}
