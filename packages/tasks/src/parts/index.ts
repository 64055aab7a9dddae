export * from "./bill.ts";
export * from "./part-page.ts";
export * from "./reads.ts";
export * from "./registration.ts";
export * from "./sharing.ts";
