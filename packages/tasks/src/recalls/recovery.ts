/** How much of the recalled goods each of the caller's own customers has sent back. */
import { listRecalledSales } from "@touchmark/api";
import { withinRateLimit } from "@touchmark/client";
import { quantityText } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import { PartnerList } from "../files/partner-list.ts";
import { tableColumns } from "../reads/output-kinds.ts";
import { withItemNames } from "../records/lot-items.ts";
import { collectPages } from "../records/pages.ts";
import type { TaskClient } from "../runtime/client.ts";
import { counted } from "../runtime/summary.ts";

/** One row for each customer and product. A customer that has returned everything keeps its row. */
export async function readRecovery(client: TaskClient, id: Id<"rcll">) {
  const { api, signal } = client;
  const seller = await client.me();
  const { items } = await collectPages((page) =>
    withinRateLimit(() => api.call(listRecalledSales, { id, seller, signal, ...page })),
  );
  const partners = items.some((it) => it.outsideCustomer) ? await PartnerList.read(client) : undefined;
  const groups = Map.groupBy(items, (it) =>
    JSON.stringify([
      (it.customer ?? it.outsideCustomer)?.join(),
      it.isAtSubcontractor,
      it.version?.join() ?? it.material,
      it.unit,
    ]),
  );
  const rows = Array.from(groups.values(), (all) => {
    const { customer, outsideCustomer, ...goods } = must(all[0], "a sale");
    const sum = (name: "sent" | "returned") => all.reduce((total, it) => total + it[name], 0);
    return {
      ...goods,
      customer: outsideCustomer ? partners?.describe(outsideCustomer) : customer,
      sent: sum("sent"),
      returned: sum("returned"),
    };
  });
  return await withItemNames(client, rows);
}

type Recovery = Awaited<ReturnType<typeof readRecovery>>[number];

/** For example "30 of 97 pieces recovered", or "2 kg of 5 kg recovered". */
export function describeRecovery({
  sent,
  returned,
  unit,
  isAtSubcontractor,
}: Omit<Recovery, "customer">): string {
  if (isAtSubcontractor) return `${quantityText(sent, unit)} still at this subcontractor`;
  if (unit === "pcs") return `${returned} of ${counted(sent, "piece")} recovered`;
  return `${returned === 0 ? 0 : quantityText(returned, unit)} of ${quantityText(sent, unit)} recovered`;
}

export const RECOVERY_COLUMNS = tableColumns<Recovery>((out) => ({
  customer: out.participant("Customer", (it) => it.customer),
  item: out.text("Item", (it) => it.item),
  progress: out.text("Progress", describeRecovery),
  sent: out.quantity("Sent", (it) => [it.sent, it.unit]).only("csv", "json"),
  returned: out.quantity("Returned", (it) => [it.returned, it.unit]).only("csv", "json"),
  outstanding: out.quantity("Still out", (it) => [it.sent - it.returned, it.unit]),
}));
