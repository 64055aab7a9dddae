import type { Transferable, Worker } from "node:worker_threads";
import { assert } from "@touchmark/core";
import { type CustomModuleEntry, type Ledger, type StateView, versionsOf } from "@touchmark/engine";
import type { WorkerName } from "./heaps.ts";
import { startWorker } from "./worker-rpc.ts";

/** The rules of the chain that a node runs. */
export interface NodeLedger extends Ledger {
  /** A module that exports this value as `ledger`. Threads cannot share code, so each one imports it. */
  readonly url: string;
  /** Absent if the chain's code never changes while a node runs. */
  readonly customModules?: CustomModules;
}

/** N-1020: keeps this thread's custom modules equal to those that the state lists. */
export interface CustomModules {
  /** Whether the state lists other modules than this thread runs. */
  haveChanged(state: StateView): boolean;
  /** Throws if a module is missing or invalid. */
  load(listed: readonly CustomModuleEntry[]): void;
  /** N-1021: why this node cannot add the module to those that it runs. Undefined if it can. */
  obstacleTo(entry: CustomModuleEntry): string | undefined;
  /** N-376: whether the next release has loaded the modules that this thread runs. */
  areAcceptedByNextRelease(): boolean;
  /** N-474: a file that loads this thread's modules in a new thread, and then runs `entry`. */
  firstFileOf(entry: URL): URL;
}

/** Starts a thread that calls `importLedger` with its data. */
export function startLedgerWorker(
  ledger: NodeLedger,
  url: URL,
  name: WorkerName,
  data: object,
  transferList?: Transferable[],
): Worker {
  const firstFile = ledger.customModules?.firstFileOf(url) ?? url;
  return startWorker(firstFile, name, { ...data, ledgerUrl: ledger.url }, transferList);
}

export async function importLedger({ ledgerUrl }: { readonly ledgerUrl: string }): Promise<NodeLedger> {
  const { ledger }: { readonly ledger?: NodeLedger } = await import(ledgerUrl);
  assert(ledger !== undefined, `${ledgerUrl} must have an export named ledger`);
  return ledger;
}

export function loadModulesOf({ customModules }: NodeLedger, state: StateView): void {
  if (customModules?.haveChanged(state) === true) customModules.load(versionsOf(state).modules);
}
