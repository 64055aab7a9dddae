import { once } from "node:events";
import { parentPort, workerData } from "node:worker_threads";
import { decode, isRejection, must } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import { type StateAnswer, type StateAsk, stateAnswer } from "../sync/state-wire.ts";
import { makeBackup } from "./backup.ts";
import { exportSnapshot } from "./snapshot-export.ts";
import type { UpkeepOrder, UpkeepTold } from "./upkeep-thread.ts";

const port = must(parentPort ?? undefined, "the port of a worker");

function tell(told: UpkeepTold): void {
  port.postMessage(told);
}

/** N-46: asked of the executor, as a peer would. */
async function serve(ask: StateAsk): Promise<StateAnswer> {
  tell({ kind: "ask", ask });
  const [bytes]: Uint8Array[] = await once(port, "message");
  const answer = decode(stateAnswer, must(bytes, "an answer"));
  return must(isRejection(answer) ? undefined : answer, "what the executor has encoded");
}

// upkeep-thread.ts is the only one that starts it.
const { kind, home, to }: UpkeepOrder = workerData;
try {
  tell({
    kind: "made",
    made: kind === "backup" ? await makeBackup(home, to) : await exportSnapshot(home, to, serve),
  });
} catch (error) {
  const { code, at, what } =
    error instanceof NodeError ? error : { code: "STORE_IO" as const, at: to, what: `${error}` };
  tell({ kind: "failed", code, at, what });
}
port.close();
