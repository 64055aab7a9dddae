export { checkSeal } from "./chips/seal-scans.ts";
export { checkTap } from "./chips/submit-tap.ts";
export { field } from "./fields/field.ts";
export { task } from "./reads/task.ts";
export { type Performed, performTask, type TaskResult } from "./reads/task-result.ts";
export { resolveVersion } from "./records/design-lookup.ts";
export { type Found, type Preference, resolve, resolveParticipant } from "./records/names.ts";
export { resolveUnit } from "./records/production-names.ts";
export {
  type Deadline,
  type LockedKey,
  type Progress,
  type Prompt,
  type StepToSign,
  type Summary,
  type SummaryLine,
  TaskClient,
  type TaskClientOptions,
} from "./runtime/client.ts";
export { ALREADY_SIGNED, DryRunStop } from "./runtime/dry-run.ts";
export type { Field, Fields, Input, Values } from "./runtime/field.ts";
export type { Entries } from "./runtime/input.ts";
export {
  APPROVAL_ENDED,
  APPROVAL_PENDING,
  type BuildStep,
  type Run,
  type StepOptions,
} from "./runtime/run.ts";
export { memoryStore } from "./runtime/store.ts";
export { moneyLine } from "./runtime/summary.ts";
export { type AnyTask, suggest, type Task, type TaskReport } from "./runtime/task.ts";
export { acceptAnyTerms, termsDigest } from "./runtime/terms.ts";
