export * from "./design-contests.ts";
export { type DesignOptions, REMIX_BPS_DEFAULT } from "./design-options.ts";
export * from "./design-page.ts";
export * from "./design-publish.ts";
export { mayRemix, type RemixParent, type Royalty } from "./design-royalties.ts";
export * from "./designs.ts";
export { createKit, repriceKit, retireKit } from "./kits.ts";
export * from "./licences.ts";

export * from "./sales.ts";
export * from "./unlisted-part.ts";
