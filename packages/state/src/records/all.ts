/** Exports the records that domains share, and builds the catalog of the manufacturing ledger. */

import {
  type Catalog,
  CHAIN_PARAMETERS,
  actionSchema as chainActionSchema,
  proposals as chainProposals,
  createCatalog,
  type Parameter,
  type ParameterName,
  perCatalog,
} from "@touchmark/engine";
import { ALL_CONSTRAINTS, ALL_MANIFESTS, ALL_PARAMETERS } from "../manifests.ts";
import { RETIRED } from "./retired.ts";

export * from "./bills.ts";
export * from "./certificates.ts";
export * from "./certification.ts";
export * from "./designs.ts";
export * from "./deviations.ts";
export * from "./fabrication.ts";
export * from "./files.ts";
export * from "./finance.ts";
export * from "./gtins.ts";
export * from "./kits.ts";
export * from "./licences.ts";
export * from "./machines.ts";
export * from "./materials.ts";
export * from "./meters.ts";
export * from "./orders.ts";
export * from "./recalls.ts";
export * from "./remanufacture.ts";
export * from "./seals.ts";
export * from "./units.ts";
export * from "./warranties.ts";

export const catalog: Catalog = createCatalog([
  {
    manifests: ALL_MANIFESTS,
    parameters: ALL_PARAMETERS,
    constraints: ALL_CONSTRAINTS,
    retired: RETIRED,
  },
]);

// `createCatalog` adds the manufacturing actions to these two. A bundler would drop that call with this file, if
// a program imported only the engine's exports.
export const actionSchema: typeof chainActionSchema = chainActionSchema;
export const proposals: typeof chainProposals = chainProposals;

/** A value computed from the catalog or the registry. It is computed again if the custom modules change. */
export function derived<T>(compute: () => T): () => T {
  const cached = perCatalog(compute);
  return () => cached(catalog);
}

export const PARAMETERS = { ...CHAIN_PARAMETERS, ...ALL_PARAMETERS } as const;

export const PARAMETER_NAMES: readonly ParameterName[] = catalog.parameterNames;

export function isParameterName(name: string): name is ParameterName {
  return Object.hasOwn(PARAMETERS, name);
}

export function parameterOf(name: ParameterName): Parameter {
  return PARAMETERS[name];
}
