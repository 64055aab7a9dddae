export * from "./entity-list.ts";
export * from "./index.ts";
export * from "./output.ts";
export type { ResultKinds } from "./output-kinds.ts";
export * from "./read.ts";
export * from "./read-fields.ts";
export * from "./state-rule.ts";
export { outputsOf } from "./task-result.ts";
