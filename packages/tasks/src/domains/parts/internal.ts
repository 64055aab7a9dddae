export * from "./bill.ts";
export * from "./bill-approval.ts";
export * from "./index.ts";
export * from "./part-page.ts";
export * from "./registration.ts";
export * from "./states.ts";
