export * from "./inspections.ts";
export * from "./job-finish.ts";
export { materialKindsOf } from "./job-materials.ts";
export { usableLots } from "./job-plans.ts";
export * from "./jobs.ts";
export * from "./lots.ts";
export * from "./machines.ts";
export * from "./order-production.ts";
export * from "./serials.ts";
