/** SC-12: a unit under a service contract stays whole, and stays its provider's, until the contract ends. */
import { isSameId } from "../../engine/checks.ts";
import { check } from "../../engine/refusal.ts";
import { contracts } from "../contracts/records.ts";
import type { Unit } from "../../records/units.ts";
import type { StateView } from "../../store/keyspace.ts";

export function requireNoContract({ contract }: Unit): void {
  check(contract === undefined, "UNIT_UNDER_CONTRACT");
}

/** Parts can be exchanged only for a repair: the customer has reported an outage and handed the unit over. */
export function requireContractAllowsRepair(state: StateView, { contract: id, custodian }: Unit): void {
  const contract = id === undefined ? undefined : state.get(contracts, id);
  if (contract === undefined) return;
  const isInRepair =
    contract.account?.outageSince !== undefined && !isSameId(custodian, contract.terms.customer);
  check(isInRepair, "UNIT_UNDER_CONTRACT");
}
