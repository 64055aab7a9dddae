/** The messages that carry a custodian's response. */
import { binary, DIGEST_BYTES, list, optional, tuple, type ValueOf } from "@touchmark/core";
import { ENCRYPTED_SHARE_BYTES_MAX } from "@touchmark/state";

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
