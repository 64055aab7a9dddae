/**
 * N-472: `@touchmark/state/module`, the only import of a custom module. See docs/guide/custom-modules.md.
 *
 * Its tests import `@touchmark/state/testing`, which is built from the story runner in `test`.
 *
 * Running channels depend on these names and on their exact behaviour. Add exports, but never remove one.
 */
export {
  Amount,
  addNanos,
  binary,
  boolean,
  DAY,
  Duration,
  digestSchema,
  HOUR,
  type Id,
  idSchema,
  integer,
  list,
  MINUTE,
  Nanos,
  optional,
  SECOND,
  text,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
export { isSameId, requireActing, requireWithin } from "./engine/checks.ts";
export { type CustomModule, customModule } from "./engine/custom-module.ts";
export { type Context, event, operation, timer } from "./engine/module.ts";
export { check, refuse } from "./engine/refusal.ts";
export { split } from "./engine/split.ts";
export { postponeUntil } from "./engine/timers/outages.ts";
export type { ManufacturingNames } from "./manifests.ts";
export {
  addDependent,
  closeObject,
  openObject,
  removeDependent,
  requireIndependent,
  requireRole,
  requireVerified,
} from "./modules/identity/guards.ts";
export { MONEY_EVENTS, pay, payFromEscrow, refundEscrow, takeEscrow } from "./modules/payments/escrow.ts";
export { addAmounts, balanceOf, DEBIT_CODES, multiplyAmount } from "./modules/payments/money.ts";
export { codesOf } from "./records/custom.ts";
export { designVersions } from "./records/designs.ts";
export { choice, currencyCode } from "./records/fields.ts";
export { acct, machines, participants } from "./records/identity.ts";
export { entity, type Manifest } from "./records/manifest.ts";
export { lots } from "./records/materials.ts";
export { orders } from "./records/orders.ts";
export { currencies } from "./records/payments.ts";
export { units } from "./records/units.ts";
export { keyspace } from "./store/keyspace.ts";
export { either, isAmong, keyParties, named, readersOf, recordParties } from "./store/visibility.ts";
