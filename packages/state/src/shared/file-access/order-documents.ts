import { type Digest, equalBytes, type Id } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { type OrderDocument, orderDocuments, PARTY_DOCUMENTS_MAX } from "../../records/orders.ts";

/** Records a document of the acting party. The limit is per party, so no party can displace another's evidence. */
export function addDocument(
  ctx: Context,
  id: Id<"ordr">,
  purpose: OrderDocument["purpose"],
  digest: Digest,
): void {
  const before = ctx.get(orderDocuments, id) ?? [];
  const own = before.filter(({ by }) => equalBytes(by, ctx.acting));
  const dropped = own.length < PARTY_DOCUMENTS_MAX ? undefined : own.find((it) => it.purpose === "note");
  ctx.put(orderDocuments, id, [
    ...before.filter((it) => it !== dropped),
    { by: ctx.acting, purpose, digest },
  ]);
}
