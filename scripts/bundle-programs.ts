/**
 * A global setup for the tests that start hundreds of processes. A node spends most of its start-up in
 * resolving and loading modules, once for each thread. Starting from bundles takes less than half the time.
 */
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "rolldown";
import { BUNDLES, bundleNameOf, ROOT } from "./program-bundles.ts";

const ENTRY_POINTS = [
  "packages/{cli,node}/src/main.ts",
  "packages/node/src/**/*-worker.ts",
  "test/e2e/guides/run-page.ts",
];

/** These packages load native code from their own directories. */
const NATIVE_PACKAGES = /^(?:classic-level|pg|sodium-native|@chainsafe\/hashtree)$/;

const keepLocations: Plugin = {
  name: "keep-locations",
  resolveId: {
    filter: { id: NATIVE_PACKAGES },
    async handler(id, importer) {
      const resolved = await this.resolve(id, importer);
      return resolved && { id: pathToFileURL(resolved.id).href, external: true };
    },
  },
  // The code finds its workers and the web app relative to its source files.
  transform: {
    filter: { code: "import.meta." },
    handler: (code, id) =>
      code
        .replaceAll("import.meta.url", JSON.stringify(pathToFileURL(id).href))
        .replaceAll("import.meta.dirname", JSON.stringify(dirname(id))),
  },
};

export async function setup(): Promise<void> {
  const entryPoints = globSync(ENTRY_POINTS, { cwd: ROOT }).map((it) => join(ROOT, it));
  await build({
    input: Object.fromEntries(entryPoints.map((it) => [bundleNameOf(it), it])),
    platform: "node",
    plugins: [keepLocations],
    output: { dir: BUNDLES, entryFileNames: "[name].mjs", chunkFileNames: "[name].mjs", keepNames: true },
  });
  const hook = `--import=${new URL("./load-bundles.ts", import.meta.url).href}`;
  process.env["NODE_OPTIONS"] = `${process.env["NODE_OPTIONS"] ?? ""} ${hook}`.trim();
}
