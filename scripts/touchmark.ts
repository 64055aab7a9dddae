/** Runs `touchmark` from the bundles of this checkout. */
import { enableCompileCache } from "node:module";
import { join } from "node:path";
import { currentBundles, importBundle } from "./bundle-cache.ts";

const bundles = currentBundles();
enableCompileCache(join(bundles, "compiled"));
const { runCliMain } = await importBundle(join(bundles, "touchmark.mjs"));
await runCliMain(join(import.meta.dirname, "touchmark-node.ts"));
