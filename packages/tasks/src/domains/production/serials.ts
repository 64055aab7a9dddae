/** The default serial numbers of units, and the serial numbers of a batch's pieces. */
import { InputError } from "@touchmark/client";
import { type Id, utf8Length } from "@touchmark/core";
import { isSerialFree, PIECES_MAX, patternFrom, patternSerial, SERIAL_BYTES_MAX } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";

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
  let used = 0;
  let free = 1;
  while (free < SERIAL_NUMBER_MAX && (await isUsed(`${prefix}-${free}`))) [used, free] = [free, free * 2];
  while (free - used > 1) {
    const middle = Math.floor((used + free) / 2);
    if (await isUsed(`${prefix}-${middle}`)) used = middle;
    else free = middle;
  }
  const serials: string[] = [];
  for (let number = free; serials.length < count; number++) {
    if (!(await isUsed(`${prefix}-${number}`))) serials.push(`${prefix}-${number}`);
  }
  return serials;
}

/** PC-7: returns a test of whether the ledger would refuse a new unit's serial number. It proves each entry once. */
export function usedSerialCheck(
  client: TaskClient,
  maker: Id<"acct">,
  version: Id<"vers">,
): (serial: string) => Promise<boolean> {
  const entries = new Map<string, Uint8Array | undefined>();
  return (serial) =>
    withProvenState(client, (state) => !isSerialFree(state, maker, version, serial), { entries });
}

/** Replaces each range, such as `SN-001..SN-500`, with its serial numbers. */
export function expandSerials(texts: readonly string[]): readonly string[] {
  let total = 0;
  const add = (count: number, serialAt: (at: number) => string) => {
    total += count;
    if (total <= PIECES_MAX) return Array.from({ length: count }, (_, at) => serialAt(at));
    throw new InputError(`got more than ${PIECES_MAX} serial numbers`, "Split them into several requests.");
  };
  return texts.flatMap((text) => {
    const [first = "", last, ...more] = text.split("..");
    if (last === undefined) return add(1, () => text);
    const from = patternFrom(first);
    const to = patternFrom(last);
    const count = from && to && more.length === 0 ? to.start - from.start + 1 : 0;
    if (from !== undefined && count >= 1 && count <= PIECES_MAX && patternSerial(from, count - 1) === last) {
      return add(count, (at) => patternSerial(from, at));
    }
    throw new InputError(
      `invalid range of serial numbers ${JSON.stringify(text)}`,
      `Write the first and the last in full, as in SN-001..SN-500. A range has at most ${PIECES_MAX} pieces.`,
    );
  });
}

export function parseSerialLines(text: string): readonly string[] {
  return text
    .split("\n")
    .map((it) => it.trim())
    .filter((it) => it !== "");
}

/** PC-7: throws unless one batch can have these serial numbers. */
export function checkSerials(serials: readonly string[]): void {
  if (serials.length === 0 || serials.length > PIECES_MAX) {
    throw new InputError(
      `got ${serials.length} serial numbers`,
      `A serialised batch has 1 to ${PIECES_MAX} pieces.`,
    );
  }
  const seen = new Set<string>();
  for (const serial of serials) {
    if (!/^[^\p{Cc}\p{Cf}\p{Cs}]+$/u.test(serial) || utf8Length(serial) > SERIAL_BYTES_MAX) {
      throw new InputError(
        `invalid serial number ${JSON.stringify(serial)}`,
        `Use 1 to ${SERIAL_BYTES_MAX} bytes of printable text.`,
      );
    }
    if (seen.has(serial)) {
      throw new InputError(
        `the serial number ${serial} occurs twice`,
        "Give each piece its own serial number.",
        "DUPLICATE",
      );
    }
    seen.add(serial);
  }
}

function isNextSerial(previous: string, serial: string): boolean {
  const pattern = patternFrom(previous);
  return pattern !== undefined && patternSerial(pattern, 1) === serial;
}

/** The reverse of `expandSerials`: writes consecutive serial numbers as a range. */
export function compactSerials(serials: readonly string[]): readonly string[] {
  const ranges: { readonly first: string; last: string }[] = [];
  for (const serial of serials) {
    const range = ranges.at(-1);
    if (range !== undefined && isNextSerial(range.last, serial)) range.last = serial;
    else ranges.push({ first: serial, last: serial });
  }
  return ranges.map(({ first, last }) => (first === last ? first : `${first}..${last}`));
}
