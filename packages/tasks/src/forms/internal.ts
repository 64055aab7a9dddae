export type { Column, Editor, RowEditor } from "../runtime/field.ts";
export * from "./audience.ts";
export * from "./common-tasks.ts";
export * from "./editors.ts";
export * from "./everyday-words.ts";
export * from "./field-errors.ts";
export * from "./matching.ts";
export * from "./plain-values.ts";
export * from "./record-options.ts";
