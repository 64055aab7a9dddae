import { rm } from "node:fs/promises";
import { Worker } from "node:worker_threads";
import { NodeError, type NodeErrorCode } from "../runtime/errors.ts";
import type { StateAsk } from "../sync/state-wire.ts";
import { draftOf, type MadeBackup } from "./backup.ts";
import type { MadeSnapshot } from "./snapshot-export.ts";

export interface UpkeepOrder {
  readonly kind: "backup" | "snapshot";
  readonly home: string;
  readonly to: string;
}

export type UpkeepTold =
  /** N-46: what it asks of the copies of states; answered by one message. */
  | { readonly kind: "ask"; readonly ask: StateAsk }
  | { readonly kind: "made"; readonly made: MadeBackup | MadeSnapshot }
  | {
      readonly kind: "failed";
      readonly code: NodeErrorCode;
      readonly at: string;
      readonly what: string | undefined;
    };

/** N-112, N-113: beside a node that runs, in threads of their own: neither loop nor executor wait for them. */
export class UpkeepThreads {
  /** Each with what it makes. */
  private readonly workers = new Map<Worker, string>();

  run(order: UpkeepOrder, serve: (ask: StateAsk) => Promise<Uint8Array>): Promise<MadeBackup | MadeSnapshot> {
    const worker = new Worker(new URL("./upkeep-worker.ts", import.meta.url), {
      name: "upkeep",
      workerData: order,
      execArgv: [],
    });
    this.workers.set(worker, order.to);
    return new Promise((resolve, reject) => {
      worker.on("message", (told: UpkeepTold) => {
        if (told.kind === "made") resolve(told.made);
        else if (told.kind === "ask") void serve(told.ask).then((answer) => worker.postMessage(answer));
        else {
          const { code, at, what } = told;
          reject(new NodeError(code, { at, ...(what === undefined ? {} : { what }) }));
        }
      });
      worker.once("error", (cause) => reject(new NodeError("STORE_IO", { at: order.to, cause })));
      worker.once("exit", () => {
        this.workers.delete(worker);
        reject(new NodeError("STORE_IO", { at: order.to, what: "the node has stopped meanwhile" }));
      });
    });
  }

  /** What isn't whole by then is none: it has another name until its end. */
  async stop(): Promise<void> {
    for (const [worker, to] of this.workers) {
      await worker.terminate();
      // Where this process may not even look, it has made nothing.
      await rm(draftOf(to), { recursive: true, force: true }).catch(() => undefined);
    }
  }
}
