import { bytesToHex, type Nanos } from "@touchmark/core";
import type { BlockInput } from "../../src/engine/engine.ts";
import type { Chain } from "../../src/engine/module.ts";
import { initialOf, PORTS } from "./ledger.ts";
import { record, SELF_REGISTRATION, SMALL_QUOTAS } from "./walk.ts";

const GENESIS = { parameters: [SELF_REGISTRATION, ...SMALL_QUOTAS] };
/** What every history begins with. */
export const START = initialOf(GENESIS);
export const CHAIN: Chain = { ...PORTS, chainId: START.chainId };

export interface History {
  readonly blocks: readonly BlockInput[];
  /** The root after each of them, from memory. */
  readonly roots: readonly string[];
  /** What became of all its transactions and timers: "ok" or the code. */
  readonly outcomes: readonly string[];
  /** The names of all events that came of it. */
  readonly events: ReadonlySet<string>;
}

/**
 * What a walk of this seed does in so many blocks: everybody whatever the state allows, and much of what it doesn't. At
 * the walk's pace days go by; with steps of its own it can be made to stay within minutes.
 */
export function makeHistory(seed: number, length: number, longestStep?: Nanos): History {
  const blocks: BlockInput[] = [];
  const roots: string[] = [];
  const outcomes: string[] = [];
  const events = new Set<string>();
  record(seed, {
    genesis: GENESIS,
    blocks: length,
    longestStep,
    note(block, { receipts, stateRoot }) {
      blocks.push(block);
      roots.push(bytesToHex(stateRoot));
      outcomes.push(...receipts.map((it) => `${it.kind} ${it.refusal?.code ?? "ok"}`));
      for (const { kind } of receipts.flatMap((it) => it.events)) events.add(kind);
    },
  });
  return { blocks, roots, outcomes, events };
}
