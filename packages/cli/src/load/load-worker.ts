/** A generator process of `touchmark node load --processes`. Its parent ends it. */
import { type ChildMessage, type ParentMessage, prepareGenerator } from "./generator.ts";
import type { Sample } from "./load-run.ts";

const FLUSH_MS = 100;

const stop = new AbortController();
const started = Promise.withResolvers<void>();
const samples: Sample[] = [];

function send(message: ChildMessage): void {
  process.send?.(message);
}

function flush(): void {
  if (samples.length > 0) send({ kind: "samples", samples: samples.splice(0) });
}

async function handle(message: ParentMessage): Promise<void> {
  if (message.kind === "stop") return stop.abort();
  if (message.kind === "start") return started.resolve();

  const run = await prepareGenerator(message.plan, stop.signal, {
    onSample: (it) => samples.push(it),
    onReading: (at, values) => send({ kind: "reading", at, values }),
    onFailure: (text) => {
      stop.abort();
      send({ kind: "failure", text });
    },
  });

  send({ kind: "ready" });
  await started.promise;
  const result = await run();
  flush();
  send({ kind: "done", result });
}

// Ctrl-C reaches the whole process group. The parent decides when to stop, and still needs the samples.
for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => undefined);
process.on("disconnect", () => process.exit());
process.on("message", (message: ParentMessage) => void handle(message));
setInterval(flush, FLUSH_MS);
send({ kind: "listening" });
