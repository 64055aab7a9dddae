/** N-430: Runs `touchmark` from the bundles of this checkout. */
import { enableCompileCache } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { currentBundles } from "./bundle-cache.ts";

const bundles = currentBundles();
enableCompileCache(join(bundles, "compiled"));
const { runCliMain } = await import(pathToFileURL(join(bundles, "touchmark.mjs")).href);
await runCliMain(join(import.meta.dirname, "touchmark-node.ts"));
