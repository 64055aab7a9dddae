/** The default serial numbers of units. */

/** Leaves room for a hyphen and a number in a serial number of 64 bytes. */
const PREFIX_CHARACTERS_MAX = 40;
/** Bounds the search for a free serial number. */
const SERIAL_NUMBER_MAX = 2 ** 40;

/** For example `WHEEL-HUB` for the title "Wheel hub". */
export function serialPrefixOf(title: string): string {
  const words = title
    .normalize("NFKD")
    .replaceAll(/\p{M}/gu, "")
    .toUpperCase()
    .match(/[A-Z0-9]+/g) ?? ["UNIT"];
  return words.join("-").slice(0, PREFIX_CHARACTERS_MAX).replace(/-$/, "");
}

/** Unused serial numbers that continue the sequence `PREFIX-1`, `PREFIX-2` and so on. */
export async function nextSerials(
  prefix: string,
  count: number,
  isUsed: (serial: string) => Promise<boolean>,
): Promise<readonly string[]> {
  // Every lookup is a proof, so the end of a long sequence is found by binary search.
  let [used, free] = [0, 1];
  while (free < SERIAL_NUMBER_MAX && (await isUsed(`${prefix}-${free}`))) [used, free] = [free, free * 2];
  while (free - used > 1) {
    const middle = Math.floor((used + free) / 2);
    if (await isUsed(`${prefix}-${middle}`)) used = middle;
    else free = middle;
  }
  const serials: string[] = [];
  for (let number = free; serials.length < count; number++)
    if (!(await isUsed(`${prefix}-${number}`))) serials.push(`${prefix}-${number}`);
  return serials;
}
