export { groupFindings } from "./import-file.ts";
export { guessImporter, IMPORTERS, type Importer, type Proposal, proposeImport } from "./importers.ts";
export { describeNeeds } from "./needs.ts";
export { type Question, withAnswer } from "./questions.ts";
export { Row } from "./row.ts";
export { readSheets } from "./table.ts";
