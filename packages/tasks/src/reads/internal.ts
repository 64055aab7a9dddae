export * from "./entity-list.ts";
export * from "./index.ts";
export * from "./output.ts";
export * from "./read.ts";
export * from "./read-fields.ts";
export { outputsOf } from "./task-result.ts";
