import type { Registry } from "../../src/engine/registry.ts";
import { certificationViolations } from "../../src/modules/certification/invariants.ts";
import { designViolations } from "../../src/modules/designs/invariants.ts";
import { fabricationViolations } from "../../src/modules/fabrication/invariants.ts";
import { governanceViolations } from "../../src/modules/governance/invariants.ts";
import { identityViolations } from "../../src/modules/identity/invariants.ts";
import { materialViolations } from "../../src/modules/materials/invariants.ts";
import { orderViolations } from "../../src/modules/orders/invariants.ts";
import { moneyViolations } from "../../src/modules/payments/invariants.ts";
import { rfqViolations } from "../../src/modules/rfqs/invariants.ts";
import { sealViolations } from "../../src/modules/seals/invariants.ts";
import { unitViolations } from "../../src/modules/units/invariants.ts";
import { counterViolations } from "./counters.ts";
import type { WalkStore } from "./store.ts";
import { timerViolations } from "./timers.ts";

export interface Violation {
  /** A word or two that a line begins with: `money`, `timers`. */
  readonly invariant: string;
  readonly detail: string;
}

export function violationsNamed(invariant: string, details: readonly string[]): readonly Violation[] {
  return details.map((detail) => ({ invariant, detail }));
}

/** Everything that must hold of a state, whatever led to it. */
export function violationsOf(store: WalkStore, registry: Registry): readonly Violation[] {
  return [
    ...violationsNamed("money", moneyViolations(store)),
    ...violationsNamed("materials", materialViolations(store)),
    ...violationsNamed("designs", designViolations(store)),
    ...violationsNamed("certification", certificationViolations(store)),
    ...violationsNamed("orders", orderViolations(store)),
    ...violationsNamed("rfqs", rfqViolations(store)),
    ...violationsNamed("seals", sealViolations(store)),
    ...violationsNamed("identity", identityViolations(store, registry)),
    ...violationsNamed("fabrication", fabricationViolations(store)),
    ...violationsNamed("units", unitViolations(store)),
    ...violationsNamed("governance", governanceViolations(store)),
    ...violationsNamed("timers", timerViolations(store, registry)),
    ...violationsNamed("counters", counterViolations(store)),
  ];
}
