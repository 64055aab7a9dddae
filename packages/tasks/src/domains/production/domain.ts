import { ignoreDenial } from "@touchmark/client";
import { formatQuantity } from "@touchmark/client/text";
import { type Id, toId } from "@touchmark/core";
import { batches, deliveredLots, lots, publicLots } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import type { Domain, InboxTexts } from "../../runtime/domain.ts";

async function lotTitle(client: TaskClient, id: Id<"lot">): Promise<string | undefined> {
  const stock = await client.get(lots, id).catch(ignoreDenial);
  const batch = await client.get(batches, stock?.batch ?? id);
  const size = stock && formatQuantity(stock.registered, stock.unit);
  const number = batch && (batch.number || "without a number");
  const isDelivered =
    stock?.status === "EXHAUSTED" &&
    (await client.get(deliveredLots, { company: stock.owner, lot: id }).catch(ignoreDenial));
  if (isDelivered) return `Outside delivery of ${size} of ${number ? `batch ${number}` : stock.class}`;
  if (number) return stock?.parents.length ? `Lot of batch ${number}` : `Batch ${number}`;
  const lot = stock ?? (await client.get(publicLots, id));
  return lot && `Lot of ${size ? `${size} ` : ""}${lot.class}`;
}

export const productionDomain: Domain = {
  name: "production",
  title: "Production",
  prefixes: ["production", "unit"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["machines", "lots", "jobs"],
  records: {
    mach: { isSearched: true },
    lot: { title: (client, id) => lotTitle(client, toId("lot", id)), isSearched: true },
    job: { titlePrefix: "Job for" },
  },
  events: {
    "batch.made": "Batch recorded",
    "job.inspected": "Unit inspected",
    "job.produced": "Output recorded",
    "lot.consumed": "Used in production",
    "lot.counted": "Counted",
    "lot.found": "Stock found",
    "lot.decided": "Decision about a failure",
    "lot.resolved": "Failure resolved",
    "lot.lost": "Written off",
    "lot.writeOffReversed": "Write-off reversed",
    "lot.movedInto": "Moved to another lot",
    "lot.quarantined": "Put in quarantine",
    "lot.quarantineEnded": "Released from quarantine",
    "lot.released": "Reservation ended",
    "lot.reserved": "Reserved for production",
    "job.amended": "Inputs corrected",
    "lot.restored": "Returned to stock",
    "machine.rescinded": "Transfer cancelled",
    "part.deviated": "Deviation from the bill",
    "machine.rotated": "Key replaced",
  },
  inbox: {
    "job.start": { summary: "Start a job", risk: "work" },
    "job.finish": { summary: "Finish a job", risk: "work" },
    "lot.decide": { summary: "Use, rework, return or scrap a failed lot", departments: ["quality"] },
    "lot.inspect": { summary: "Inspect a reworked lot", departments: ["quality"], risk: "none" },
    "lot.resolve": {
      summary: "Confirm the use or rework of a lot that you failed",
      departments: ["quality"],
      risk: "none",
    },
    "machine.accept": { summary: "Accept a machine", risk: "none" },
  } satisfies InboxTexts<"production">,
};
