#!/usr/bin/env node
import { realpathSync } from "node:fs";
import { enableCompileCache } from "node:module";
import { homedir } from "node:os";
import { dirname, extname, join } from "node:path";
import { confirm, promptHidden, watchOutput } from "./common/io.ts";

// The compile cache halves startup time. It is kept in the user's home because other users can write to /tmp.
enableCompileCache(join(homedir(), ".cache/touchmark"));
const { run } = await import("./program.ts");

const interrupted = new AbortController();
// A second signal gets the default behaviour and ends the process.
for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => interrupted.abort(name));

async function readInput(): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of process.stdin) chunks.push(chunk);
  return Buffer.concat(chunks);
}

const stdout = watchOutput(process.stdout, () => interrupted.abort("SIGPIPE"));

const scriptPath = realpathSync(process.argv[1] ?? "");
process.exitCode = await run(process.argv.slice(2), {
  ...stdout,
  err: (text) => process.stderr.write(text),
  env: process.env,
  homeDirectory: homedir(),
  isTerminal: process.stdout.isTTY === true,
  readInput,
  promptHidden: (question) => promptHidden(question, process.stdin, process.stderr),
  confirm: (question) => confirm(question, process.stdin, process.stderr),
  // N-94: found relative to this file, with the same extension (.ts in a clone, .js when packaged).
  nodeBinary: join(dirname(scriptPath), `../../node/src/main${extname(scriptPath)}`),
  interrupted: interrupted.signal,
});
