import { type Id, type IdKind, idToText } from "@touchmark/core";

/** A URI for a ledger record. Ids are derived from the chain id, so they are unique across chains. */
export function recordUri<Kind extends IdKind>(kind: Kind, id: Id<Kind>): string {
  return `urn:touchmark:${idToText(kind, id)}`;
}
