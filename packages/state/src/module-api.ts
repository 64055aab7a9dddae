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
export { isSameId, requireActing, requireWithin, type CustomModule, customModule, type Context, event, operation, timer, check, refuse, split, postponeUntil, addDependent, closeObject, openObject, removeDependent, requireIndependent, requireRole, requireVerified, MONEY_EVENTS, pay, payFromEscrow, refundEscrow, takeEscrow, addAmounts, balanceOf, DEBIT_CODES, multiplyAmount, codesOf, choice, currencyCode, acct, machines, participants, entity, type Manifest, currencies, keyspace, either, isAmong, keyParties, named, readersOf, recordParties } from "@touchmark/engine";
export type { ManufacturingNames } from "./manifests.ts";
export { designVersions } from "./records/designs.ts";
export { lots } from "./records/materials.ts";
export { orders } from "./records/orders.ts";
export { units } from "./records/units.ts";
