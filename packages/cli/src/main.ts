#!/usr/bin/env node
import { realpathSync } from "node:fs";
import { enableCompileCache } from "node:module";
import { homedir } from "node:os";
import { dirname, extname, join } from "node:path";

// N-1005: a request to reload must not end a server that is still loading.
if (process.argv.some((it) => ["start", "signer", "serve"].includes(it)))
  process.on("SIGHUP", () => undefined);
// The compile cache halves startup time. It is kept in the user's home because other users can write to /tmp.
// Under sudo, that can still be the calling user's home, where root must create nothing.
if (process.env["SUDO_UID"] === undefined) enableCompileCache(join(homedir(), ".cache/touchmark"));
const { runCliMain } = await import("./process.ts");

const scriptPath = realpathSync(process.argv[1] ?? "");
// Found relative to this file, with the same extension (.ts in a clone, .js when packaged).
await runCliMain(join(dirname(scriptPath), `../../operator/src/main${extname(scriptPath)}`));
