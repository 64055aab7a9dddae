export { type EntityList, entityList } from "./entity-list.ts";
export type { DeclareColumns } from "./output-kinds.ts";
export { type Read, read } from "./read.ts";
export { limitField, subjectField } from "./read-fields.ts";
