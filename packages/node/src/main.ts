#!/usr/bin/env node
import { pino } from "pino";
import { runNode } from "./app/program.ts";

// Synchronous writes, so that the last log lines survive a crash.
const stdout = pino.destination({ dest: 1, sync: true });

process.exitCode = await runNode(process.argv.slice(2), {
  env: process.env,
  out: (text) => void stdout.write(text),
  err: (text) => void process.stderr.write(text),
  onSignal: (stop) => {
    // The handlers stay installed, so a second signal does not interrupt a clean shutdown.
    process.on("SIGINT", stop);
    process.on("SIGTERM", stop);
  },
});
