#!/usr/bin/env node
import { runNode } from "./app/program.ts";

process.exitCode = await runNode(process.argv.slice(2), {
  env: process.env,
  out: (text) => void process.stdout.write(text),
  err: (text) => void process.stderr.write(text),
  onSignal: (stop) => {
    // Also the second one: a node that is stopping stops in its own time.
    process.on("SIGINT", stop);
    process.on("SIGTERM", stop);
  },
});
