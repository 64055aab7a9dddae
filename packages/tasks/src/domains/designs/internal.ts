export * from "./design-contests.ts";
export type { DesignOptions } from "./design-options.ts";
export * from "./design-page.ts";
export { mayRemix } from "./design-royalties.ts";
export * from "./index.ts";
export * from "./reads.ts";
