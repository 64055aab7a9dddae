export { guessImporter, IMPORTERS, type Importer, type Proposal, proposeImport } from "./importers.ts";
export { groupFindings } from "./planning/import-file.ts";
export { describeNeeds } from "./planning/needs.ts";
export { type Question, withAnswer } from "./reading/questions.ts";
export { Row } from "./reading/row.ts";
export { readSheets } from "./reading/table.ts";
