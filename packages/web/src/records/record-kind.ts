import { entityOfId } from "@touchmark/client/text";

/** The ledger's nouns are command names, and these are unclear on their own. */
const NOUNS: Readonly<Record<string, string>> = {
  version: "design version",
  request: "file request",
  rfq: "request for quotes",
  lot: "material lot",
};

/** What a record id or a currency code refers to, in lowercase. */
export function recordKindOf(id: string): string {
  const noun = entityOfId(id)?.entity.noun ?? "currency";
  return NOUNS[noun] ?? noun;
}
