export * from "./inspections.ts";
export { materialKindsOf } from "./job-materials.ts";
export * from "./job-plans.ts";
export * from "./jobs.ts";
export * from "./lots.ts";
export * from "./machines.ts";
export * from "./order-production.ts";
