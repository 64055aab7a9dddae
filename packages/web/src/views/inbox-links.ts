import type { InboxAction, InboxItem } from "@touchmark/api";
import { type Id, type IdKind, idToText } from "@touchmark/core";
import { advances, type Entity, fileRequests, receivables, units } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { cached } from "../records/cache.ts";
import { parseId } from "../records/ids.ts";
import { rewardClaims } from "@touchmark/state/rewards";

/** `ID` stands for the record's id. An action that is not listed links to its record's page. */
const PAGES: Readonly<Partial<Record<InboxAction, string>>> = {
  "job.start": "/workshop/jobs",
  "job.finish": "/workshop/jobs",
  "lot.accept": "/workshop/materials",
  "machine.accept": "/workshop",
  "unit.accept": "/units",
  "unit.replace": "/units",
  "unit.service": "/maintenance/ID",
  "unit.lifeLimit": "/maintenance/ID",
  "unit.inspectDamage": "/maintenance/ID",
  "unit.certifyUsage": "/maintenance/ID",
  "core.return": "/warranties/cores",
  "core.review": "/warranties/cores",
  "core.rule": "/warranties/cores",
  "warranty.answer": "/warranties",
  "warranty.review": "/warranties",
  "warranty.rule": "/warranties",
  "shop.checkout": "/checkout/saved",
  "file.rekey": "/files",
  "staff.accept": "/account/staff",
  "auditor.accept": "/account/staff",
  "approval.decide": "/account/staff",
  "participant.object": "/account",
  "shipment.receive": "/shipments/ID/receive",
  "application.decide": "/registrar",
  "participant.verify": "/registrar",
};

/** By the kind of the record whose arbiter is drawn. */
const CASE_PAGES: Readonly<Record<string, string>> = {
  core: "/warranties/cores",
  wclm: "/warranties",
};

/** The page on which an item can be resolved. Undefined if that is the record's own page. */
export async function inboxLink(
  client: TaskClient,
  { action, record }: InboxItem,
): Promise<string | undefined> {
  const read = <Kind extends IdKind, V>(kind: Kind, entity: Entity<Id<Kind>, V>) =>
    cached(client, `inbox ${record}`, () => client.require(entity, parseId(kind, record)));
  if (action === "file.release" || (action === "arbiter.reject" && record.startsWith("freq1")))
    return `/files/${idToText("file", (await read("freq", fileRequests)).file)}`;
  if (action === "arbiter.reject") return CASE_PAGES[record.slice(0, record.indexOf("1"))];
  if (action === "reward.decide")
    return `/rewards/${idToText("rwrd", (await read("rwcl", rewardClaims)).reward)}`;
  if (action.startsWith("receivable."))
    return `/invoices/${idToText("inv", (await read("rcv", receivables)).invoice)}`;
  if (action.startsWith("advance."))
    return `/orders/${idToText("ordr", (await read("advn", advances)).order)}`;
  if (action !== "unit.replace") return PAGES[action]?.replace("ID", record);
  const unit = await cached(client, `unit of order ${record}`, () =>
    client.get(units, parseId("unit", record)),
  );
  return unit?.order && `/orders/${idToText("ordr", unit.order)}`;
}
