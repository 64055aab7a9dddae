/** Operations in plain words, for confirmations and approvals. */
export * from "./describe.ts";
export { operationTitle } from "./titles.ts";
