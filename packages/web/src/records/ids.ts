import { InputError } from "@touchmark/client";
import { type Id, type IdKind, idFromText, isRejection } from "@touchmark/core";

/** The kinds of record that have an address of their own. */
const RECORD_PAGES: Readonly<Record<string, string>> = {
  acct: "/participants",
  chan: "/channels",
  ctrt: "/contracts",
  file: "/files",
  inv: "/invoices",
  ordr: "/orders",
  pord: "/purchase-orders",
  prop: "/governance",
  rcll: "/recalls",
  rfq: "/rfqs",
  rwrd: "/rewards",
  ship: "/shipments",
  vers: "/designs",
};

export function recordHref(id: string): string {
  return `${RECORD_PAGES[id.slice(0, id.indexOf("1"))] ?? "/records"}/${encodeURIComponent(id)}`;
}

/** Parses an id from a URL. Call it inside `useLoad`, which shows the error. */
export function parseId<Kind extends IdKind>(kind: Kind, text: string | undefined): Id<Kind> {
  const id = idFromText(kind, text ?? "");
  if (isRejection(id))
    throw new InputError(
      "this address has no valid id",
      "Check that you copied the whole link.",
      "NOT_FOUND",
    );
  return id;
}
