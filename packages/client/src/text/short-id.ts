import { type Id, type IdKind, idToText } from "@touchmark/core";

/** 40 bits, which is very probably unique among a million records of one kind. */
const SHORT_ID_CHARACTERS = 8;

/** A prefix of an id, such as `ordr1k3v9x2mq`. Commands accept it wherever they accept the id. */
export function shortId<Kind extends IdKind>(kind: Kind, id: Id<Kind>): string {
  return shortIdText(idToText(kind, id));
}

/** Like `shortId`, for an id in its text form. */
export function shortIdText(id: string): string {
  // In Bech32m, the last "1" separates the prefix from the data, whose alphabet has no "1".
  return id.slice(0, id.lastIndexOf("1") + 1 + SHORT_ID_CHARACTERS);
}
