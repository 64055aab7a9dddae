import { bytesToHex, type Nanos } from "@touchmark/core";
import type { AppliedBlock, BlockInput, Chain } from "@touchmark/engine";
import { cachedInitialState, chainOf } from "../support/ledger.ts";
import { record, SELF_REGISTRATION, SMALL_QUOTAS } from "./walk.ts";

const GENESIS = { parameters: [SELF_REGISTRATION, ...SMALL_QUOTAS] };
/** The genesis state of every history. */
export const START = cachedInitialState(GENESIS);
export const CHAIN: Chain = chainOf(START.chainId);

export interface History {
  readonly blocks: readonly BlockInput[];
  readonly applied: readonly AppliedBlock[];
  /** The state root after each block, computed on an in-memory store. */
  readonly roots: readonly string[];
  /** The kind and result ("ok" or a refusal code) of every receipt. */
  readonly outcomes: readonly string[];
  /** The kinds of all emitted events. */
  readonly events: ReadonlySet<string>;
}

/**
 * Records `length` blocks of a random walk, for other tests to replay. A walk normally spans days of ledger
 * time. Set `maxStep` to limit the gap between transactions.
 */
export function makeHistory(seed: number, length: number, maxStep?: Nanos): History {
  const blocks: BlockInput[] = [];
  const applied: AppliedBlock[] = [];
  const roots: string[] = [];
  const outcomes: string[] = [];
  const events = new Set<string>();
  record(seed, {
    genesis: GENESIS,
    blocks: length,
    maxStep,
    onBlock(block, result) {
      const { receipts, stateRoot } = result;
      applied.push(result);
      blocks.push(block);
      roots.push(bytesToHex(stateRoot));
      outcomes.push(...receipts.map((it) => `${it.kind} ${it.refusal?.code ?? "ok"}`));
      for (const { kind } of receipts.flatMap((it) => it.events)) events.add(kind);
    },
  });
  return { blocks, applied, roots, outcomes, events };
}
