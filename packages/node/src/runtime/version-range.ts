/** The versions of a protocol that one side speaks, inclusive. */
export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

export function highestCommonVersion(own: VersionRange, remote: VersionRange): number | undefined {
  const version = Math.min(own.max, remote.max);
  return version >= Math.max(own.min, remote.min) ? version : undefined;
}

function rangeText({ min, max }: VersionRange): string {
  return min === max ? `version ${min}` : `versions ${min} to ${max}`;
}

/** Explains two ranges that do not overlap, and names the side to upgrade. */
export function versionMismatch(own: VersionRange, remote: VersionRange, name: "peer" | "signer"): string {
  const outdated = remote.max < own.min ? `the ${name}` : "this node";
  return `the ${name} speaks wire ${rangeText(remote)} and this node speaks ${rangeText(own)}, so ${outdated} needs an upgrade`;
}
