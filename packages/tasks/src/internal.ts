export * from "./chips/seal-scans.ts";
export * from "./chips/submit-tap.ts";
export * from "./fields/field.ts";
export { parseRole } from "./fields/roles.ts";
export { despiteWarningsField } from "./fields/warnings.ts";
export * from "./index.ts";
export * from "./reads/bulk.ts";
export * from "./reads/task.ts";
export * from "./records/channel-nodes.ts";
export { requireOwnRole } from "./records/checks.ts";
export * from "./records/design-lookup.ts";
export * from "./records/design-metadata.ts";
export * from "./records/names.ts";
export { type PeerList, peerList } from "./records/node-access.ts";
export * from "./records/pages.ts";
export * from "./records/part-lookup.ts";
export * from "./records/process.ts";
export * from "./records/production-names.ts";
export * from "./records/quality.ts";
export * from "./records/record-names.ts";
export * from "./records/related.ts";
export * from "./records/serial-lookup.ts";
export * from "./records/servers.ts";
export * from "./records/unit-usage.ts";
export { operationsOf } from "./records/used-goods.ts";
export * from "./records/warnings.ts";
export { batchesOf } from "./runtime/batches.ts";
export * from "./runtime/client.ts";
export * from "./runtime/disabled-domains.ts";
export type {
  AnyField,
  Control,
  ControlOption,
  Entry,
  FieldContext,
  RecordControl,
  Structure,
  Viewer,
} from "./runtime/field.ts";
export * from "./runtime/ids.ts";
export { applies, currencyOfRecord, readEntries, TaskInput, viewerOf } from "./runtime/input.ts";
export { getIfReadable } from "./runtime/ledger-reads.ts";
export * from "./runtime/preview.ts";
export { withProvenState } from "./runtime/proven-state.ts";
export * from "./runtime/receipt.ts";
export { explainRefusal } from "./runtime/refusals.ts";
export { isStepKey, storageName } from "./runtime/run.ts";
export * from "./runtime/summary.ts";
export * from "./runtime/task.ts";
export * from "./runtime/terms.ts";
