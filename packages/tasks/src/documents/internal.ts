/** Receipts and packing slips. Load this entry point on demand, because its libraries are large. */
export { type Parties, parseParties } from "@touchmark/standards/parties";
export * from "./contents.ts";
export * from "./deliveries.ts";
export { canvasFont, trueTypeFont } from "./fallback-font.ts";
export { documentToPdf, type PrintedDocument } from "./pdf.ts";
export { purchaseOrderDocument } from "./purchase-order.ts";
