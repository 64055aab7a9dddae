/** PC-1, PC-2, PC-4: the oracle's model of pieces. It works on single positions, where the ledger uses ranges. */
import { hash } from "node:crypto";
import type { Positions } from "../../../../src/records/materials.ts";
import { lengthPrefixed, show, uint32 } from "../encoding.ts";
import type { OracleContext } from "../model.ts";

function expand(ranges: Positions): readonly number[] {
  const all = ranges.flatMap(({ first, last }) =>
    Array.from({ length: last - first + 1 }, (_, i) => first + i),
  );
  return [...new Set(all)].sort((a, b) => a - b);
}

function toRanges(sorted: readonly number[]): Positions {
  const ranges: { first: number; last: number }[] = [];
  for (const position of sorted) {
    const previous = ranges.at(-1);
    if (previous?.last === position - 1) previous.last = position;
    else ranges.push({ first: position, last: position });
  }
  return ranges;
}

export function joinPieces(ranges: Positions): Positions {
  return toRanges(expand(ranges));
}

/** Divides a lot's pieces into the named ones, or else the lowest, and the rest. */
export function dividePieces(
  ctx: OracleContext,
  held: Positions | undefined,
  quantity: bigint,
  named?: Positions,
) {
  if (held === undefined) {
    ctx.check(named === undefined, "PIECES_MISMATCH");
    return { taken: undefined, rest: undefined };
  }
  const all = expand(held);
  const taken = named === undefined ? all.slice(0, Number(quantity)) : expand(named);
  const rest = new Set(all);
  for (const position of taken) ctx.check(rest.delete(position), "PIECES_MISMATCH");
  ctx.check(BigInt(taken.length) === quantity, "PIECES_MISMATCH");
  return { taken: toRanges(taken), rest: toRanges([...rest]) };
}

function sha256(...parts: readonly Uint8Array[]): Buffer {
  return hash("sha256", Buffer.concat(parts), "buffer");
}

export function unitIdOf(batch: string, seed: Uint8Array, position: number): string {
  const key = sha256(lengthPrefixed("touchmark/v1-piece/secret"), seed);
  const secret = sha256(key, uint32(position), Buffer.alloc(28)).subarray(0, 16);
  const token = [Buffer.from(batch, "hex"), uint32(position).subarray(2), secret];
  return show(sha256(lengthPrefixed("touchmark/v1-piece/unit"), ...token).subarray(0, 20));
}
