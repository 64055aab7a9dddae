import { createServer } from "node:net";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { must } from "@touchmark/core";
import { cpuSeconds, signatureNanos, verifyFor } from "../verifying.ts";
import { SyncedFile } from "./synced-file.ts";

/** A helper process that measures the baselines of the network benchmarks. */
export type BaselineRequest =
  | { readonly kind: "port" }
  | { readonly kind: "verify"; readonly ms: number }
  | { readonly kind: "signature" }
  | { readonly kind: "cpu" }
  | { readonly kind: "delay" }
  | { readonly kind: "memory" };
export type BaselineResponse = number;

const DELAY_EVERY_MS = 50;
const [NANOS_PER_MS, BYTES_PER_MB, MS_PER_SECOND] = [1e6, 1e6, 1e3];

const file = new SyncedFile(must(process.argv[2], "a file path"));
const delay = monitorEventLoopDelay({ resolution: DELAY_EVERY_MS });
delay.enable();

/** Echoes each record after writing it to disk. */
const server = createServer({ noDelay: true }, (socket) => {
  socket.on("data", (record) => {
    file.append();
    socket.write(record);
  });
});

function handle(request: Exclude<BaselineRequest, { readonly kind: "port" }>): BaselineResponse {
  switch (request.kind) {
    case "verify":
      return (verifyFor(request.ms) * MS_PER_SECOND) / request.ms;
    case "signature":
      return signatureNanos();
    case "cpu":
      return cpuSeconds();
    case "delay": {
      const late = delay.percentile(99) / NANOS_PER_MS - DELAY_EVERY_MS;
      delay.reset();
      return late;
    }
    case "memory":
      return process.memoryUsage.rss() / BYTES_PER_MB;
  }
}

function listen(): void {
  server.listen(0, "127.0.0.1", () => {
    const address = server.address();
    process.send?.(typeof address === "object" ? address?.port : undefined);
  });
}

process.on("message", (request: BaselineRequest) => {
  if (request.kind === "port") listen();
  else process.send?.(handle(request));
});
process.on("disconnect", () => process.exit());
