export { type BillRow, setBill } from "./bill.ts";
export * from "./reads.ts";
export { correctPart, createPart, retirePart, revisePart } from "./registration.ts";
export * from "./sharing.ts";
