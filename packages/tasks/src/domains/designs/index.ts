export { appealContest, createContest, ruleOnContest } from "./design-contests.ts";
export * from "./design-publish.ts";
export type { RemixParent } from "./design-royalties.ts";
export * from "./designs.ts";
export { createKit, repriceKit, retireKit } from "./kits.ts";
export * from "./licences.ts";
export { showDesign, showDesignSale } from "./reads.ts";
export * from "./sales.ts";
