/** N-184: the `file` request between peers. */
import { boolean, digestSchema, Height, integer, list, tuple, variant } from "@touchmark/core";
import { fileSize } from "@touchmark/state";
import { CHUNK_BYTES } from "./content.ts";

export const FILES_PER_QUERY = 64;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const file = tuple({ digest: digestSchema, size: fileSize });

export const fileRequest = variant({
  /**
   * The response has one byte per file: 1 if the peer holds it. With `isOffer`, the sender holds the files,
   * and their records are final at `height`.
   */
  has: [1, { files: list(file, 1, FILES_PER_QUERY), isOffer: boolean, height: Height.schema }],
  /** The response is exactly the requested bytes. */
  read: [2, { file, offset: count, length: integer(1, CHUNK_BYTES) }],
});
