import { Engine, type EngineOptions } from "../../../src/engine/engine.ts";
import type { Registry } from "../../../src/engine/registry.ts";
import { registry as ledgerRegistry } from "../../../src/modules/all.ts";

/** What a walk runs on: the ledger's own machines and engine, or one with a guard left out. */
export interface Flaw {
  readonly registry: Registry;
  readonly createEngine: (options: EngineOptions) => Engine;
}

export const NO_FLAW: Flaw = {
  registry: ledgerRegistry,
  createEngine: (options) => new Engine(options),
};
