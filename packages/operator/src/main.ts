#!/usr/bin/env node
/** The entry point from which `touchmark-node` is bundled. */
import { limitMainHeap } from "@touchmark/node/runtime/heaps";

// N-1005: a request to reload must not end a server that is still loading.
if (process.argv.some((it) => ["start", "signer"].includes(it))) process.on("SIGHUP", () => undefined);
if (process.argv.includes("start")) {
  // Unlike `enableCompileCache`, the variable also applies to worker threads. Under sudo or su, the home
  // directory can still be the calling user's, and root must neither write there nor run code from there.
  const { HOME, SUDO_UID } = process.env;
  const mayBeForeignHome = SUDO_UID !== undefined || process.getuid?.() === 0;
  if (HOME && !mayBeForeignHome) process.env["NODE_COMPILE_CACHE"] ??= `${HOME}/.cache/touchmark`;
  limitMainHeap();
}
// Imported only now, so that the program is not loaded twice.
const { runNodeMain } = await import("./program/program.ts");
await runNodeMain();
