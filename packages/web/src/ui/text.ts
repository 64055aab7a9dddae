/** Capitalises the first letter. The SDK's messages start in lowercase. */
export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Turns an identifier such as `IN_PRODUCTION` or `sealIssuer` into "In production" or "Seal issuer". */
export function humanize(identifier: string): string {
  return capitalize(
    identifier
      .replaceAll(/([a-z])([A-Z])/g, "$1 $2")
      .replaceAll(/[_.-]/g, " ")
      .toLowerCase(),
  );
}

export function formatCount(count: number): string {
  return count.toLocaleString("en-GB");
}

/** For example "1 unit" or "1,200 units". */
export function countOf(count: number, singular: string, plural = `${singular}s`): string {
  return `${formatCount(count)} ${count === 1 ? singular : plural}`;
}
