import { randomFillSync } from "node:crypto";
import { join } from "node:path";
import { nativeHasher } from "@touchmark/core/native";
import { type Content, nameOf } from "../../src/files/content.ts";

export function randomFile(size: number): Uint8Array {
  return randomFillSync(new Uint8Array(size));
}

/** Also a fast way to compare large byte arrays. */
export function contentOf(bytes: Uint8Array): Content {
  return { digest: nativeHasher.sha256(bytes), size: bytes.length };
}

export function storedPath({ directory }: { readonly directory: string }, content: Content): string {
  const name = nameOf(content);
  return join(directory, "store", name.slice(0, 2), name);
}
