/** Chooses the size of a test: `quick` under `pnpm test`, and `full` under `pnpm test:long`. */
export function sampleSize<T>({ quick, full }: { readonly quick: T; readonly full: T }): T {
  return process.env["TOUCHMARK_FULL_SAMPLES"] === "1" ? full : quick;
}
