export * from "./design-contests.ts";
export { type DesignOptions, REMIX_BPS_DEFAULT } from "./design-options.ts";
export * from "./design-page.ts";
export { mayRemix, type Royalty } from "./design-royalties.ts";
export * from "./index.ts";
export * from "./reads.ts";
