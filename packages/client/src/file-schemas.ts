/** The messages of the routes that transfer files. */
import { VALIDATORS_MAX } from "@touchmark/consensus";
import { binary, boolean, integer, tuple, type ValueOf } from "@touchmark/core";

/** Small enough to arrive within the API's 30 second limit at 300 kbit/s. */
export const UPLOAD_CHUNK_BYTES = 1_048_576;

/** N-181: an empty chunk only asks how many bytes the node has. */
export const uploadChunkRequest = tuple({ bytes: binary(0, UPLOAD_CHUNK_BYTES) });

export const uploadResponse = tuple({
  /** The offset of the next chunk. */
  received: integer(0, Number.MAX_SAFE_INTEGER),
  /** True once the node has verified and stored the whole file. */
  isStored: boolean,
});
export type UploadResponse = ValueOf<typeof uploadResponse>;

export const copiesResponse = tuple({
  /** The validators that report a copy, among this node and its peers. */
  copies: integer(0, VALIDATORS_MAX),
  /** f + 1, so that at least one copy is on an honest validator. */
  required: integer(1, VALIDATORS_MAX),
});
export type CopiesResponse = ValueOf<typeof copiesResponse>;
