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
export {
  acct,
  addAmounts,
  addDependent,
  balanceOf,
  type Context,
  type CustomModule,
  check,
  choice,
  closeObject,
  codesOf,
  currencies,
  currencyCode,
  customModule,
  customOperation as operation,
  DEBIT_CODES,
  either,
  entity,
  event,
  isAmong,
  isSameId,
  keyParties,
  keyspace,
  type Manifest,
  MONEY_EVENTS,
  machines,
  multiplyAmount,
  named,
  openObject,
  participants,
  pay,
  payFromEscrow,
  postponeUntil,
  readersOf,
  recordParties,
  refundEscrow,
  refuse,
  removeDependent,
  requireActing,
  requireIndependent,
  requireRole,
  requireVerified,
  requireWithin,
  split,
  takeEscrow,
  timer,
} from "@touchmark/engine";
export type { ManufacturingNames } from "./manifests.ts";
export { designVersions } from "./records/designs.ts";
export { lots } from "./records/materials.ts";
export { orders } from "./records/orders.ts";
export { units } from "./records/units.ts";
