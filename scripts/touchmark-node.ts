/** Runs `touchmark-node` from the bundles of this checkout. */
import { join } from "node:path";
import { currentBundles, importBundle } from "./bundle-cache.ts";

// N-1005: a request to reload must not end a server that is still loading.
if (process.argv.some((it) => ["start", "signer"].includes(it))) process.on("SIGHUP", () => undefined);
const program = join(currentBundles(), "touchmark-node.mjs");
// `start` executes this path again, which also unloads the TypeScript loader.
process.argv[1] = program;
await importBundle(program);
