/** The bytes and the key shares of files. `getFileContent` is in light.ts. */

import { VALIDATORS_MAX } from "@touchmark/consensus";
import {
  binary,
  boolean,
  concatBytes,
  DIGEST_BYTES,
  type Digest,
  type Hasher,
  type Id,
  integer,
  list,
  optional,
  SIGNATURE_BYTES,
  tuple,
  u64ToBytes,
  type ValueOf,
} from "@touchmark/core";
import {
  chainDigest,
  countSchema,
  ENCRYPTED_SHARE_BYTES_MAX,
  FILE_BYTES_MAX,
  fileRequests,
} from "@touchmark/state";
import { bytesBody } from "../declaration/body.ts";
import { get, jsonResponse, post, visibilityOf } from "../declaration/endpoint.ts";
import { INDEX_PROBLEMS } from "../declaration/pages.ts";
import { hexParameter, idParameter, integerParameter } from "../declaration/parameters.ts";

const KEY_BYTES = 32;
/** Small enough to arrive within the API's 30 second limit at 300 kbit/s. */
export const UPLOAD_CHUNK_BYTES = 1_048_576;

/** N-181: an empty chunk only asks how many bytes the node has. */
const uploadChunkRequest = tuple({ bytes: binary(0, UPLOAD_CHUNK_BYTES) });

const uploadResponse = tuple({
  /** The offset of the next chunk. */
  received: integer(0, Number.MAX_SAFE_INTEGER),
  /** True once the node has verified and stored the whole file. */
  isStored: boolean,
});
export type UploadResponse = ValueOf<typeof uploadResponse>;

export interface UploadChunk {
  readonly file: Id<"file">;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** N-181: the signature covers the bytes, so a replay to another node can only repeat the owner's upload. */
export function uploadChunkDigest(
  chain: { readonly hasher: Hasher; readonly chainId: string },
  { file, offset, bytes }: UploadChunk,
): Digest {
  const fields = concatBytes(file, u64ToBytes(BigInt(offset)), chain.hasher.sha256(bytes));
  return chainDigest(chain, "file-chunk", fields);
}

export const uploadChunk = post("/v1/files/{id}/content", {
  visibility: "public",
  description:
    "Appends one signed chunk to the upload of a registered file (N-181). A chunk is ignored unless `offset` is the number of bytes that the node has. After the last chunk the node verifies and stores the file. If `isStored` is still false then, repeat the request with an empty chunk.",
  parameters: { id: idParameter("file") },
  query: {
    offset: integerParameter("The position of the chunk in the file.", {
      max: FILE_BYTES_MAX,
      defaultValue: 0,
    }),
    key: hexParameter("An Ed25519 key that acts for the file's owner, in hex.", KEY_BYTES, KEY_BYTES),
    signature: hexParameter("The key's signature of the chunk, in hex.", SIGNATURE_BYTES, SIGNATURE_BYTES),
  },
  body: bytesBody(
    "Up to 1 MiB of the file. An empty chunk only asks how many bytes the node has.",
    UPLOAD_CHUNK_BYTES,
    uploadChunkRequest,
    (it) => it.bytes,
  ),
  response: jsonResponse("The progress of the upload.", uploadResponse),
  problems: [
    "UPLOAD_DENIED",
    "UPLOAD_EXPIRED",
    "UPLOAD_MISMATCH",
    "FILE_NOT_FINAL",
    "FILE_BLOCKED",
    "FILE_STORE_FAILED",
  ],
  sendsToken: "ifRequired",
});

const copiesResponse = tuple({
  /** The validators that report a copy, among this node and its peers. */
  copies: integer(0, VALIDATORS_MAX),
  /** f + 1, so that at least one copy is on an honest validator. */
  required: integer(1, VALIDATORS_MAX),
});
export type CopiesResponse = ValueOf<typeof copiesResponse>;

export const getFileCopies = get("/v1/files/{id}/copies", {
  visibility: "filtered",
  description: "Counts the validators that hold a file, by asking this node's peers.",
  parameters: { id: idParameter("file") },
  response: jsonResponse("The number of copies.", copiesResponse),
  problems: ["RECORD_NOT_FOUND", "SIGN_IN_REQUIRED"],
  // The node sends a request to every peer.
});

/** While a validator moves to a new host, its operator runs two nodes, and either may hold the key. */
export const CUSTODIAN_NODES_MAX = 2;

export const shareResponse = tuple({
  /** The share, encrypted to the recipient. Absent if the record holds no valid share for this custodian. */
  share: optional(binary(1, ENCRYPTED_SHARE_BYTES_MAX)),
  /** Proves to the recipient that the custodian wrote this response. */
  tag: binary(DIGEST_BYTES),
});
export type ShareResponse = ValueOf<typeof shareResponse>;

/** One item for each of the custodian's nodes that responded. */
export const sharesResponse = tuple({ items: list(shareResponse, 0, CUSTODIAN_NODES_MAX) });
export type SharesResponse = ValueOf<typeof sharesResponse>;

/** N-195: a client knows only one node, so every node relays to the custodians. */
export const listShares = get("/v1/requests/{id}/shares/{custodian}", {
  visibility: visibilityOf(fileRequests),
  description:
    "Asks a custodian for its share of a file's key, encrypted to the request's recipient. The list is empty if the request has expired, or the custodian is offline, busy or behind.",
  parameters: { id: idParameter("freq"), custodian: idParameter("acct") },
  response: jsonResponse("The custodian's responses.", sharesResponse),
  problems: ["RECORD_NOT_FOUND"],
});

const custodyOutlook = tuple({
  /** All live encrypted files. */
  files: countSchema,
  /** Those with fewer than k + f shares among the validators, including the unreadable ones. */
  atRisk: countSchema,
  /** Those with fewer than k shares. */
  unreadable: countSchema,
});
export type CustodyOutlook = ValueOf<typeof custodyOutlook>;

/** F-8: the key shares that would remain if the validator of `without` left. */
export const getCustodyOutlook = get("/v1/custody", {
  visibility: "members",
  description:
    "Counts the encrypted files that would have too few key shares among the validators if one validator left.",
  query: { without: idParameter("acct") },
  response: jsonResponse("The numbers of files.", custodyOutlook),
  problems: INDEX_PROBLEMS,
});
