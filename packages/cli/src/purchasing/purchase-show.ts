import { equalBytes, idToText } from "@touchmark/core";
import { isPurchaseOpen, purchaseOrders, shipments } from "@touchmark/state";
import { findRelated, resolvePreferred } from "@touchmark/tasks";
import { hasDifferences, readPurchasePage } from "@touchmark/tasks/purchasing";
import { command } from "../session/command.ts";
import { recordJson } from "../terminal/output.ts";

const COLUMNS = ["line", "part", "quantity", "price", "amount", "due"];

export const addPurchaseShow = command("purchase show <purchase>", {
  summary: "Show a purchase order, and what has been delivered",
  examples: ["purchase show PO1001 --as mia"],
  argument: "The buyer's reference, or the order's id",
  csv: ["lines", "proposal"],
}).onRead(async ({ client, out, session }, name: string) => {
  const { id } = await resolvePreferred(client, purchaseOrders, name, isPurchaseOpen);
  const { order, buyer, supplier, payment, rows, total, proposal } = await readPurchasePage(client, id);
  if (session.isJson)
    return out.record({ ...recordJson(purchaseOrders, { id, record: order }), isProven: true });
  const { reference, status } = order;
  const prices = order.hiddenPrices && "hidden from validators";
  out.record({ purchase: idToText("pord", id), reference, status, buyer, supplier, total, prices });
  out.note("");
  out.list([...COLUMNS, "in transit", "received"], rows, "", { table: "lines" });
  for (const { record } of await findRelated(client, shipments, idToText("pord", id), hasDifferences))
    if (record.order !== undefined && equalBytes(record.order, id))
      out.note(`Shipment ${record.reference} was received with differences.`);
  if (proposal !== undefined) out.note("", `${proposal.by} proposes these lines (total: ${proposal.total}):`);
  if (proposal !== undefined || session.isCsv)
    out.list(COLUMNS, proposal?.rows ?? [], "", { table: "proposal" });
  out.note("", payment, "");
  out.verification(true);
});
