/** N-372: a binary stops instead of working on a state or a block of a ledger version that it does not know. */
import { assert } from "@touchmark/core";
import {
  type BlockTiming,
  LEDGER_VERSION,
  type Reader,
  type Upgrade,
  versionsIn,
  versionsOf,
  viewOf,
} from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import type { NodeLedger } from "../runtime/ledger.ts";

export function upgradeRequired(at: string, need: string): NodeError {
  const detail = `${need}, but this binary supports up to version ${LEDGER_VERSION}`;
  return new NodeError("UPGRADE_REQUIRED", { at, detail });
}

/**
 * L-18, N-1020: prepares this thread for the store's state, or for the block that follows it. Throws if the binary
 * lacks the ledger version, or the home lacks a custom module.
 */
export function loadRules(
  ledger: NodeLedger,
  store: Pick<Reader, "get">,
  at: string,
  block?: BlockTiming,
): void {
  const view = viewOf(store);
  const { active, modules, from } = block === undefined ? versionsOf(view) : versionsIn(view, block);
  if (active > LEDGER_VERSION) throw upgradeRequired(at, `height ${from} requires version ${active}`);
  // N-474: without its modules, this thread would compute another state root.
  assert(
    ledger.customModules !== undefined || modules.length === 0,
    "the ledger must support custom modules",
  );
  ledger.customModules?.load(modules);
}

/** L-1002: why this node cannot run the upgrade. Undefined if it can. */
export function upgradeObstacle({ customModules }: NodeLedger, upgrade: Upgrade): string | undefined {
  if (upgrade.kind === "module")
    return customModules ? customModules.obstacleTo(upgrade.module) : "this binary runs no custom modules";
  if (upgrade.version <= LEDGER_VERSION) return undefined;
  return `this binary supports up to version ${LEDGER_VERSION}`;
}
