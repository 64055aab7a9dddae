/** Runs `touchmark` from the bundles of this checkout. */
import { enableCompileCache } from "node:module";
import { join } from "node:path";
import { currentBundles, importBundle } from "./bundle-cache.ts";

// N-1005: a request to reload must not end a server that is still loading.
if (process.argv.some((it) => ["start", "signer", "serve"].includes(it)))
  process.on("SIGHUP", () => undefined);
const bundles = currentBundles();
enableCompileCache(join(bundles, "compiled"));
const { runCliMain } = await importBundle(join(bundles, "touchmark.mjs"));
await runCliMain(join(import.meta.dirname, "touchmark-node.ts"));
