/** Where the bundles of `bundle-programs.ts` are. This file is loaded by every process of a test run. */
import { join, relative } from "node:path";

export const ROOT = join(import.meta.dirname, "..");
export const BUNDLES = join(ROOT, "node_modules/.cache/programs");

/** The name of an entry point's bundle, without the extension. */
export function bundleNameOf(entryPoint: string): string {
  return relative(ROOT, entryPoint).replaceAll(/\W/g, "-");
}
