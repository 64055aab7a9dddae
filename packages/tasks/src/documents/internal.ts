/** Receipts and packing slips. Load this entry point on demand, because its libraries are large. */
export * from "./contents.ts";
export { canvasFont, trueTypeFont } from "./fallback-font.ts";
export { documentToPdf, type PrintedDocument } from "./pdf.ts";
