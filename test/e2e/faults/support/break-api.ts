/** Preloaded into a node. SIGUSR2 terminates its API thread, and SIGURG makes that thread fill its heap. */
import { Session } from "node:inspector";
import type { Worker } from "node:worker_threads";

/** Each array takes 40 MB. At V8's own heap limit, such an allocation would abort the process. */
const FILL_HEAP = "setImmediate(() => { for (const kept = []; ; ) kept.push(new Array(5_000_000)); })";

let api: Worker | undefined;
process.on("worker", (worker) => {
  if (worker.threadName === "api") api = worker;
});

process.on("SIGUSR2", () => void api?.terminate());

process.on("SIGURG", () => {
  const session = new Session();
  session.connect();
  session.on("NodeWorker.attachedToWorker", ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.endsWith(" api")) return;
    const message = JSON.stringify({ id: 1, method: "Runtime.evaluate", params: { expression: FILL_HEAP } });
    session.post("NodeWorker.sendMessageToWorker", { sessionId, message });
  });
  session.on("NodeWorker.receivedMessageFromWorker", () => setImmediate(() => session.disconnect()));
  session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
});
