/** Finds the transactions that staff could have signed, each with the ledger as it was just before. */
import { type Id, isRejection, MILLISECOND, Nanos } from "@touchmark/core";
import { type Named, type Operation, resolveActor, STAFF_ROLES, staffAccess } from "@touchmark/engine";
import { load } from "../stories/files.ts";
import { playStory } from "../stories/run.ts";
import type { Ledger, Sent } from "../support/ledger.ts";
import { keyOf } from "../support/parties.ts";

export interface Scene {
  /** Every trial works on a copy. */
  readonly ledger: Ledger;
  readonly company: Id<"acct">;
  readonly ops: readonly Named[];
}

export type NamedScene = readonly [name: string, scene: Scene];

export function copyOf(ledger: Ledger): Ledger {
  return ledger.fork(new Map());
}

export function isStaffOperation({ rights, isRetired }: Operation): boolean {
  return isRetired !== true && staffAccess(STAFF_ROLES, rights) !== "denied";
}

/** The accepted transactions of a story, without those of the stories that it continues. */
export function scenesOfStory(file: string): readonly Scene[] {
  const scenes: Scene[] = [];
  playStory(load(file), load, { beforeLast: (ledger) => recordScenes(ledger, scenes) });
  return scenes;
}

function recordScenes(ledger: Ledger, scenes: Scene[]): void {
  const applyBlock = ledger.block.bind(ledger);

  ledger.block = (transactions, ...rest) => {
    const candidates = transactions.map((sent, index) => sceneOf(ledger, transactions.slice(0, index), sent));
    const applied = applyBlock(transactions, ...rest);

    const receipts = applied.receipts.filter((it) => it.kind === "transaction");
    for (const [index, scene] of candidates.entries()) {
      if (scene !== undefined && receipts[index]?.refusal === undefined) scenes.push(scene);
    }
    return applied;
  };
}

/** `earlier` has the transactions that come before this one in its block. */
function sceneOf(original: Ledger, earlier: readonly Sent[], sent: Sent): Scene | undefined {
  const { ops, time } = sent;
  if (!ops.every((it) => isStaffOperation(original.registry.operation(it.kind)))) return undefined;

  const actor = resolveActor(original.view, time, keyOf(sent.by), sent.for);
  if (isRejection(actor) || actor.participant === undefined) return undefined;

  // The staff need a moment to request and give an approval before the story's own deadlines.
  const start = Nanos.of(time - MILLISECOND);
  const ledger = copyOf(original);
  if (start > ledger.now || earlier.length > 0) ledger.block(earlier, start);

  return { ledger, company: actor.participant, ops };
}
