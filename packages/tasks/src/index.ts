export * from "./chips/seal-scans.ts";
export * from "./chips/submit-tap.ts";
export { field, parseAmount } from "./fields/field.ts";
export { performForEach } from "./records/bulk.ts";
export * from "./records/channel-nodes.ts";
export { requireOwnRole } from "./records/checks.ts";
export * from "./records/design-lookup.ts";
export * from "./records/design-metadata.ts";
export * from "./records/names.ts";
export { type PeerList, peerList } from "./records/node-access.ts";
export * from "./records/pages.ts";
export * from "./records/part-lookup.ts";
export * from "./records/production-names.ts";
export { describeQuality } from "./records/quality.ts";
export * from "./records/record-names.ts";
export * from "./records/related.ts";
export * from "./records/servers.ts";
export { confirmRemoval, readUnitUsage, unitSerial } from "./records/unit-usage.ts";
export * from "./records/warnings.ts";
export { batchesOf } from "./runtime/batches.ts";
export * from "./runtime/client.ts";
export { disabledDomainError, readDisabledDomains } from "./runtime/disabled-domains.ts";
export { ALREADY_SIGNED, DryRunStop } from "./runtime/dry-run.ts";
export type {
  AnyField,
  Control,
  ControlOption,
  Entry,
  Field,
  FieldContext,
  Fields,
  Input,
  RecordControl,
  Structure,
  Values,
  Viewer,
} from "./runtime/field.ts";
export * from "./runtime/ids.ts";
export {
  applies,
  currencyOfRecord,
  type Entries,
  readEntries,
  TaskInput,
  viewerOf,
} from "./runtime/input.ts";
export { getIfReadable } from "./runtime/ledger-reads.ts";
export * from "./runtime/preview.ts";
export * from "./runtime/receipt.ts";
export { explainRefusal } from "./runtime/refusals.ts";
export {
  APPROVAL_ENDED,
  APPROVAL_PENDING,
  type BuildStep,
  isStepKey,
  type Run,
  type StepOptions,
  storageName,
} from "./runtime/run.ts";
export { memoryStore } from "./runtime/store.ts";
export * from "./runtime/summary.ts";
export {
  type AnyTask,
  performTask,
  recordFieldOf,
  suggest,
  suggestedEntries,
  type Task,
  type TaskReport,
  task,
  tasksIn,
} from "./runtime/task.ts";
export { acceptAnyTerms, requireAcceptedTerms, summaryLines } from "./runtime/terms.ts";
