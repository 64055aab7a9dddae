import * as chain from "../../../../engine/test/modules/identity/world.ts";
import { identityViolations } from "../../invariants/identity.ts";
import type { Ledger } from "../../support/ledger.ts";
import { keyOf } from "../../support/parties.ts";

export * from "../../../../engine/test/modules/identity/world.ts";

export function machineRegistration(ledger: Ledger, owner: string, key: string, serial = key) {
  return {
    kind: "machine.register",
    type: "instrument",
    model: "CMM 7",
    serial,
    site: "Hall 2",
    region: "DE-BY",
    tags: [],
    key: keyOf(key),
    proof: chain.proofOf(ledger, "machine", key, ledger.id(owner)),
    parent: undefined,
  } as const;
}

/** Also checks the machines. */
export function expectInvariants(ledger: Ledger): void {
  chain.expectInvariants(ledger, identityViolations);
}
