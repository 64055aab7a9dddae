/** Chooses the size of a randomised test: `quick` under `pnpm test`, and `full` under `pnpm test:long`. */
export function sampleSize({ quick, full }: { readonly quick: number; readonly full: number }): number {
  return process.env["TOUCHMARK_FULL_SAMPLES"] === "1" ? full : quick;
}
