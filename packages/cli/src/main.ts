#!/usr/bin/env node
import { realpathSync } from "node:fs";
import { enableCompileCache } from "node:module";
import { homedir } from "node:os";
import { dirname, extname, join } from "node:path";
import { askHidden } from "./ask-hidden.ts";

// Half of what a start costs is compiling: once is enough. In the user's own folder, since others could write into /tmp.
enableCompileCache(join(homedir(), ".cache/touchmark"));
const { run } = await import("./run.ts");

const interrupted = new AbortController();
// The second signal does what it always does.
for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => interrupted.abort(name));

async function readInput(): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  for await (const piece of process.stdin) pieces.push(piece);
  return Buffer.concat(pieces);
}

// Whoever has seen enough (`| head`) closes the pipe: that is no failure.
process.stdout.on("error", (error) => {
  if ("code" in error && error.code === "EPIPE") process.exit(0);
  throw error;
});

const program = realpathSync(process.argv[1] ?? "");
process.exitCode = await run(process.argv.slice(2), {
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
  env: process.env,
  homeDirectory: homedir(),
  isTerminal: process.stdout.isTTY === true,
  readInput,
  askHidden: (question) => askHidden(question, process.stdin, process.stderr),
  // N-94: beside this program, found by where this file is and never imported; emitted if this one is.
  nodeProgram: join(dirname(program), `../../node/src/main${extname(program)}`),
  interrupted: interrupted.signal,
});
