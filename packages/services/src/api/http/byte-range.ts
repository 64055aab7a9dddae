import { Problem } from "@touchmark/api";
import type { ByteRange } from "../../files/content.ts";

const ONE_RANGE = /^bytes=(\d{0,15})-(\d{0,15})$/i;

/**
 * N-183: parses a Range header. Undefined means the whole file: RFC 9110 lets a server ignore a header that is
 * malformed or has several ranges.
 */
export function parseRange(header: string | undefined, size: number): ByteRange | undefined {
  const [, first = "", last = ""] = ONE_RANGE.exec(header ?? "") ?? [];
  if ((first === "" && last === "") || (first !== "" && last !== "" && Number(last) < Number(first))) {
    return undefined;
  }
  const start = first === "" ? Math.max(0, size - Number(last)) : Number(first);
  if (start >= size) {
    throw new Problem("RANGE_INVALID", `The file has ${size} bytes.`, { "content-range": `bytes */${size}` });
  }
  return { start, end: first === "" || last === "" ? size : Math.min(size, Number(last) + 1) };
}
