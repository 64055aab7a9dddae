import type { VariantOf } from "@touchmark/core";
import type { Operation } from "../engine/module.ts";
import { createRegistry, type Registry } from "../engine/registry.ts";
import { certification } from "./certification/module.ts";
import { designing } from "./designs/module.ts";
import { fabrication } from "./fabrication/module.ts";
import { governance } from "./governance/module.ts";
import { identity } from "./identity/module.ts";
import { kitting } from "./kits/module.ts";
import { licensing } from "./licences/module.ts";
import { materials } from "./materials/module.ts";
import { ordering } from "./orders/module.ts";
import { payments } from "./payments/module.ts";
import { quoting } from "./rfqs/module.ts";
import { sealing } from "./seals/module.ts";
import { tracing } from "./units/module.ts";

/** Every machine of the ledger. A new one is added here, and to Operations below. */
export const MODULES = [
  identity,
  certification,
  materials,
  designing,
  kitting,
  licensing,
  payments,
  ordering,
  quoting,
  sealing,
  fabrication,
  tracing,
  governance,
] as const;

/** One `&` for each machine: `(typeof payments)["operations"] & (typeof identity)["operations"]`. */
type Operations = (typeof identity)["operations"] &
  (typeof certification)["operations"] &
  (typeof materials)["operations"] &
  (typeof designing)["operations"] &
  (typeof kitting)["operations"] &
  (typeof licensing)["operations"] &
  (typeof payments)["operations"] &
  (typeof ordering)["operations"] &
  (typeof quoting)["operations"] &
  (typeof sealing)["operations"] &
  (typeof fabrication)["operations"] &
  (typeof tracing)["operations"] &
  (typeof governance)["operations"];

type KindsOf<Ops extends Readonly<Record<string, Operation>>> = {
  readonly [Name in keyof Ops]: readonly [number: number, fields: Ops[Name]["fields"]];
};

/** An operation with its fields, of any machine, as whoever builds a transaction writes it. */
export type Op = VariantOf<KindsOf<Operations>>;

/** The registry of the ledger. */
export const registry: Registry = createRegistry(MODULES);
