import { homedir } from "node:os";
import { isatty } from "node:tty";
import { execute } from "@touchmark/core/internal/launcher";
import { run } from "./run.ts";
import { confirm, prompt, promptHidden, watchOutput } from "./terminal/io.ts";
import { openScreen } from "./terminal/screen.ts";

async function readInput(): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of process.stdin) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** Runs `touchmark` as this process. `nodeBinary` is the path of `touchmark-node`. */
export async function runCliMain(nodeBinary: string): Promise<void> {
  const interrupted = new AbortController();
  // A second signal gets the default behaviour and ends the process.
  for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => interrupted.abort(name));
  const stdout = watchOutput(process.stdout, () => interrupted.abort("SIGPIPE"));

  const hasScreen = isatty(0) && isatty(1) && process.env["TERM"] !== "dumb";
  let hasUserCode = false;
  process.exitCode = await run(process.argv.slice(2), {
    ...stdout,
    err: (text) => process.stderr.write(text),
    env: process.env,
    homeDirectory: homedir(),
    isTerminal: process.stdout.isTTY === true,
    readInput,
    promptHidden: (question) => promptHidden(question, process.stdin, process.stderr),
    prompt: (question) => prompt(question, process.stdin, process.stderr),
    confirm: (question) => confirm(question, process.stdin, process.stderr),
    openScreen: hasScreen ? (listener) => openScreen(process.stdin, process.stdout, listener) : undefined,
    isRoot: process.geteuid?.() === 0,
    onHangUp: (reload) => void process.on("SIGHUP", reload),
    superviseUserCode(report) {
      hasUserCode = true;
      process.once("uncaughtException", report).on("uncaughtException", () => interrupted.abort());
    },
    execute,
    nodeBinary,
    interrupted: interrupted.signal,
  }).finally(() => {
    // An internal error of the command itself must still end the process.
    if (hasUserCode) process.removeAllListeners("uncaughtException");
  });

  if (hasUserCode) process.stderr.write("", () => process.exit());
}
