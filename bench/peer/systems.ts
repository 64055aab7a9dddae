import { buildCommit, buildTree, SHORT_HASH_LENGTH } from "../commits/build.ts";
import { BARE_COMETBFT, COSMOS_SDK } from "./applications.ts";
import { peerOf } from "./cometbft.ts";
import type { NetworkSize, System } from "./run.ts";
import { touchmark } from "./touchmark.ts";

/** Plain data, so that another process can start the same system. */
export type SystemId = "touchmark" | "cosmos" | "bare" | { readonly hash: string };

export function systemOf(id: SystemId, size: NetworkSize): System {
  if (id === "touchmark") return touchmark("Touchmark", buildTree(), size);
  if (id === "cosmos") return peerOf(COSMOS_SDK, size);
  if (id === "bare") return peerOf(BARE_COMETBFT, size);
  return touchmark(id.hash.slice(0, SHORT_HASH_LENGTH), buildCommit(id.hash), size);
}
