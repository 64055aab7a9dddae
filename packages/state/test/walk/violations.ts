import type { Registry } from "../../src/engine/registry.ts";
import { certificationViolations } from "../invariants/certification.ts";
import { designViolations } from "../invariants/designs.ts";
import { fabricationViolations } from "../invariants/fabrication.ts";
import { governanceViolations } from "../invariants/governance.ts";
import { identityViolations } from "../invariants/identity.ts";
import { materialViolations } from "../invariants/materials.ts";
import { orderViolations } from "../invariants/orders.ts";
import { moneyViolations } from "../invariants/payments.ts";
import { rfqViolations } from "../invariants/rfqs.ts";
import { sealViolations } from "../invariants/seals.ts";
import { unitViolations } from "../invariants/units.ts";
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
