/** For `node --import`: starts a process or a worker thread from its bundle, if it has one. */
import { existsSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { BUNDLES, bundleNameOf } from "./program-bundles.ts";

registerHooks({
  resolve(specifier, context, nextResolve) {
    const resolved = nextResolve(specifier, context);
    const isEntryPoint = context.parentURL === undefined && resolved.url.startsWith("file:");
    if (!isEntryPoint) return resolved;
    const bundle = join(BUNDLES, `${bundleNameOf(fileURLToPath(resolved.url))}.mjs`);
    return existsSync(bundle) ? { url: pathToFileURL(bundle).href, format: "module" } : resolved;
  },
});
