/**
 * Chooses the size of a test: `quick` in CI, and `full` under `pnpm test:long`. A unit or simulator test
 * must call it in the test file itself, because the project `full` runs only the files that do.
 */
export function sampleSize<T>({ quick, full }: { readonly quick: T; readonly full: T }): T {
  return process.env["TOUCHMARK_FULL_SAMPLES"] === "1" ? full : quick;
}
