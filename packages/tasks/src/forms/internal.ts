export type { Column, Editor, RowEditor } from "../runtime/field.ts";
export * from "./audience.ts";
export * from "./editors.ts";
export * from "./field-errors.ts";
export * from "./matching.ts";
export * from "./plain-values.ts";
export * from "./record-options.ts";
