#!/usr/bin/env node
import { realpathSync } from "node:fs";
import { enableCompileCache } from "node:module";
import { dirname, extname, join } from "node:path";
import { defaultCompileCache } from "@touchmark/core/internal/compile-cache";

// N-1005: a request to reload must not end a server that is still loading.
if (process.argv.some((it) => ["start", "signer", "serve"].includes(it))) {
  process.on("SIGHUP", () => undefined);
}
// The compile cache halves startup time.
const cache = defaultCompileCache(process);
if (cache !== undefined) enableCompileCache(cache);
const { runCliMain } = await import("./process.ts");

const scriptPath = realpathSync(process.argv[1] ?? "");
// Found relative to this file, with the same extension (.ts in a clone, .js when packaged).
await runCliMain(join(dirname(scriptPath), `../../operator/src/main${extname(scriptPath)}`));
