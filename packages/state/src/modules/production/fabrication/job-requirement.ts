import type { Id } from "@touchmark/core";
import type { StateView } from "@touchmark/engine";
import { bills } from "../../../records/bills.ts";
import { designVersions } from "../../../records/designs.ts";
import { accessTerms } from "../../../records/files.ts";
import { licences } from "../../../records/licences.ts";
import type { Order } from "../../../records/orders.ts";
import { materialsOf } from "../../../shared/bills/matching.ts";

/** Only ASCII letters, because the case of other letters depends on the runtime's version of Unicode. */
function lowerCase(text: string): string {
  return text.replace(/[A-Z]/g, (it) => it.toLowerCase());
}

/** J-7: why the order's units need a job on a registered machine. Undefined if the maker may declare them. */
export function jobRequirement(state: StateView, { purchase, terms, licence }: Order): string | undefined {
  if (purchase === undefined) return "the order was not placed on a rate card";
  if (terms.kit !== undefined) return "the order names machine settings";
  // A job without lots would satisfy every standard for lots.
  if (terms.lotStandards.length > 0) return "the order requires certified material";
  // A client calls this with the entries that it has proven so far.
  const materials = materialsOf(state.get(bills, terms.version)?.lines ?? []);
  const isListed = materials.some((it) => lowerCase(it.class) === lowerCase(purchase.material));
  if (materials.length > 0 && !isListed) return "the design does not list the ordered material";
  return machineRequirement(state, terms.version, licence);
}

/** J-7, BA-3: why only a machine may report that it made this version. */
export function machineRequirement(
  state: StateView,
  version: Id<"vers">,
  licence: Id<"licn"> | undefined,
): string | undefined {
  const { requiredSteps = [] } = state.get(designVersions, version) ?? {};
  if (requiredSteps.length > 0) return "the design requires process steps that a machine records";
  if (licence !== undefined && state.get(licences, licence)?.machine !== undefined) {
    return "the licence is for one machine";
  }
  const isRestricted = state.get(accessTerms, { kind: "version", id: version })?.restriction !== undefined;
  return isRestricted ? "the design is restricted to certified machines" : undefined;
}
