export { EXTRA_STOCK } from "./extra-stock.ts";
export { groupFindings } from "./import-file.ts";
export { guessImporter, IMPORTERS, type Importer } from "./importers.ts";
export { describeNeeds } from "./needs.ts";
export { UNIT_MISSING } from "./new-parts.ts";
export { type Proposal, proposeImport } from "./proposal.ts";
export { type Question, withAnswer } from "./questions.ts";
export { UNIT_DIFFERS } from "./unit-corrections.ts";
