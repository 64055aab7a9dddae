import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { rolldown } from "rolldown";
import { licencesOf } from "./licences.ts";

const ENTRY = join(import.meta.dirname, "../packages/client/src/index.ts");

export interface Bundle {
  readonly code: string;
  readonly bytes: number;
  readonly gzipBytes: number;
  readonly licences: string;
}

/** Bundles the client for browsers, as an ES module or as a script that sets the global `touchmark`. */
export async function bundleClient(format: "esm" | "iife"): Promise<Bundle> {
  const build = await rolldown({
    input: ENTRY,
    platform: "browser",
    // Treat warnings as errors. An unresolved import, such as a Node module, is only a warning by default.
    onLog: (_, log) => {
      throw new Error(log.message);
    },
  });
  const { output } = await build.generate({ format, name: "touchmark", minify: true, codeSplitting: false });
  await build.close();
  const [{ code, moduleIds }] = output;
  const licences = licencesOf(moduleIds);
  return { code, bytes: Buffer.byteLength(code), gzipBytes: gzipSync(code).length, licences };
}
