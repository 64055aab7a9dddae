import { concatBytes } from "@touchmark/core";
import { chunksOf } from "../../http/stream-chunks.ts";
import type { FileSource } from "../file-source.ts";

/** Reads `length` bytes, or fewer at the end of the file. */
export async function readRange(source: FileSource, offset: number, length: number): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let missing = Math.min(length, source.size - offset);
  if (missing <= 0) return new Uint8Array();
  for await (const chunk of chunksOf(source.stream(offset))) {
    parts.push(chunk.subarray(0, missing));
    missing -= chunk.length;
    if (missing <= 0) break;
  }
  return concatBytes(...parts);
}
