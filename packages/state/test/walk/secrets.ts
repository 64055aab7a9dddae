import { equalBytes } from "@touchmark/core";
import { type LedgerSecret, secretRotations } from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";
import { LATER_SECRETS, SECRET } from "../support/genesis.ts";
import { digest } from "../support/threads.ts";

/** L-59: the ledger secret of a height, written from the specification. */
export function secretAt(chainId: string, store: DecodedStore, height: number): LedgerSecret {
  const rotations = store.all(secretRotations).flatMap(([, all]) => all);
  const latest = rotations.findLast((it) => it.from <= height)?.digest ?? new Uint8Array();
  return LATER_SECRETS.find((it) => equalBytes(digest("ledger-secret", chainId, it), latest)) ?? SECRET;
}
