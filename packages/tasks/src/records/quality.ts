/** For example "PASS". */
export function describeQuality({
  quality,
  isVerdictStated,
}: {
  readonly quality: string;
  readonly isVerdictStated: boolean;
}): string {
  if (quality === "NONE") return "none";
  return isVerdictStated ? `${quality}, as the inspector states` : quality;
}
