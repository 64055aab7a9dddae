import { isRejection } from "@touchmark/core";
import { type Chain, StateStore } from "@touchmark/state";
import { NodeError, type NodeErrorCode } from "../runtime/errors.ts";
import type { LevelStore } from "./level-store.ts";

const CODES = {
  STATE_NONE: "STORE_EMPTY",
  STATE_UNFINISHED: "STORE_UNFINISHED",
  STATE_DAMAGED: "STORE_CORRUPT",
} as const satisfies Readonly<Record<string, NodeErrorCode>>;

/**
 * L-23: the state that a store on disk holds, if it is what was written. Whoever has a certificate of finality for its
 * height holds the root against that one too.
 */
export function openState(chain: Pick<Chain, "hasher" | "chainId">, store: LevelStore): StateStore {
  const state = StateStore.open(chain, store);
  if (!isRejection(state)) return state;
  throw new NodeError(CODES[state.code], { at: store.path, what: state.toString() });
}
