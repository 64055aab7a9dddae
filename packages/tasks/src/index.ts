export { task } from "./declarations/task.ts";
export { type Performed, performTask, type TaskResult } from "./declarations/task-result.ts";
export { field } from "./fields/field.ts";
export { resolveVersion } from "./records/design-lookup.ts";
export { type Found, type Preference, resolve, resolveParticipant } from "./records/names.ts";
export { resolveUnit } from "./records/production-names.ts";
export {
  type Deadline,
  type LockedKey,
  type Prompt,
  type StepToSign,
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
export type { Progress } from "./runtime/step-context.ts";
export { memoryStore } from "./runtime/store.ts";
export type { Summary, SummaryLine } from "./runtime/summary.ts";
export { moneyLine } from "./runtime/summary.ts";
export { type AnyTask, suggest, type Task, type TaskReport } from "./runtime/task-runner.ts";
export { acceptAnyTerms, termsDigest } from "./runtime/terms.ts";
export { checkSeal } from "./shared/chips/seal-scans.ts";
export { checkTap } from "./shared/chips/submit-tap.ts";
