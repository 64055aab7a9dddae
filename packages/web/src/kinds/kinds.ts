/** The declaration of each kind of record. A kind without one gets the default page. */
import type { Id, IdKind } from "@touchmark/core";
import {
  accreditations,
  audits,
  certificates,
  jobs,
  type ListedEntity,
  lots,
  programmes,
  shipments,
  units,
} from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import type { DomainName } from "@touchmark/tasks/domains";
import type { Me } from "../account/account.ts";
import { parseId } from "../records/ids.ts";
import type { Describe } from "../declarations/record-view.ts";

interface KindOptions {
  /** The list that the page leads back to. */
  readonly list?: readonly [href: string, label: string];
  /** The tasks of these domains become buttons if they fit the record. */
  readonly domains?: readonly DomainName[];
  readonly related?: readonly ListedEntity<Id<IdKind>>[];
}

function kind<Kind extends IdKind>(
  prefix: Kind,
  options: KindOptions,
  load?: () => Promise<{ readonly describe: Describe<Kind> }>,
) {
  const describe = async (client: TaskClient, id: string, me: Me | undefined) =>
    (await load?.())?.describe(client, parseId(prefix, id), me);
  return { prefix, ...options, describe };
}

export const KINDS = [
  kind("accr", { domains: ["certification"] }),
  kind("acct", { list: ["/makers", "Makers"], domains: ["identity"] }, () => import("../identity/participant.tsx")),
  kind("advn", { list: ["/invoices", "Invoices"], domains: ["finance"] }),
  kind("audt", {}, () => import("../certification/audit.tsx")),
  kind("cert", { domains: ["certification"] }, () => import("../certification/certificate.tsx")),
  kind("core", { list: ["/warranties/cores", "Cores"], domains: ["service"] }),
  kind("cred", { domains: ["identity"] }),
  kind("ctrt", { list: ["/contracts", "Contracts"] }, () => import("../contracts/contract.tsx")),
  kind("file", { list: ["/files", "Files"], domains: ["files"] }, () => import("../files/file.tsx")),
  kind("freq", { list: ["/files", "Files"], domains: ["files"] }),
  kind("hold", { list: ["/balances", "Balances"], domains: ["payments"] }),
  kind("inv", { list: ["/invoices", "Invoices"], domains: ["finance"] }, () => import("../invoices/invoice.tsx")),
  kind("job", { domains: ["production", "designs"], related: [lots, units] }, () => import("../production/job.tsx")),
  kind("kit", { domains: ["designs"] }),
  kind("licn", { domains: ["designs"] }),
  kind(
    "lot",
    { domains: ["production", "units", "recalls"], related: [lots, jobs, shipments, units] },
    () => import("../production/lot.tsx"),
  ),
  kind("mach", { list: ["/workshop", "Machines"], domains: ["production"], related: [certificates, jobs] }),
  kind("offr", { list: ["/workshop/offers", "Offers"], domains: ["trade"] }),
  kind("ordr", { list: ["/orders", "Orders"] }, () => import("../trade/order.tsx")),
  kind(
    "pord",
    { list: ["/purchase-orders", "Purchase orders"], domains: ["purchasing"] },
    () => import("../purchasing/purchase-order.tsx"),
  ),
  kind("prog", { domains: ["certification"], related: [audits, lots] }, () => import("../certification/programme.tsx")),
  kind("prop", { list: ["/governance", "Governance"] }, () => import("../governance/proposal.tsx")),
  kind("rcll", { list: ["/recalls", "Recalls"], domains: ["recalls"] }, () => import("../recalls/recall.tsx")),
  kind("rcv", { list: ["/invoices", "Invoices"], domains: ["finance"] }),
  kind("rfq", { list: ["/rfqs", "Requests for quotes"] }, () => import("../trade/rfq.tsx")),
  kind("rwcl", { list: ["/rewards", "Rewards"], domains: ["rewards"] }),
  kind("rwrd", { list: ["/rewards", "Rewards"] }, () => import("../rewards/reward.tsx")),
  kind("seal", { domains: ["units"] }),
  kind(
    "ship",
    { list: ["/shipments", "Shipments"], domains: ["purchasing"], related: [lots] },
    () => import("../purchasing/shipment.tsx"),
  ),
  kind("stnd", { domains: ["certification"], related: [accreditations, programmes] }),
  kind("unit", { list: ["/units", "Products"], domains: ["production"] }, () => import("../units/unit.tsx")),
  kind("vers", { list: ["/parts", "Parts"], domains: ["parts"] }, () => import("../parts/part.tsx")),
  kind("wclm", { list: ["/warranties", "Warranties"], domains: ["service"] }),
];
