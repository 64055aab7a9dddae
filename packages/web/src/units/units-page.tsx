import { idToText } from "@touchmark/core";
import { type Unit, units } from "@touchmark/state";
import { describeQuality } from "@touchmark/tasks/production";
import { Package } from "lucide-preact";
import { DesignTitle } from "../records/links.tsx";
import { isMe } from "../records/own-records.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { UnitCard } from "./unit-card.tsx";
import "./units.css";
import { acceptUnit, rejectUnit } from "@touchmark/tasks/units";
import { columnsOf } from "../lists/columns.tsx";
import { ANY, type List } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { RecordStatus } from "../records/record-status.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { PrintLabels } from "./print-labels.tsx";

const { link, status, party, detail } = columnsOf(units);

const UNITS: List<"unit", Unit> = {
  entity: units,
  title: "Units",
  searchHint: "Serial number or name",
  columns: [
    link("Serial", (it) => it.serial),
    { header: "Design", cell: (it) => <DesignTitle version={it.record.version} /> },
    party("Maker", (it) => it.maker),
    party("Owner", (it) => it.owner),
    status((it, { id }) => (
      <>
        <RecordStatus status={it.status} />
        <WarningBadges of={idToText("unit", id)} />
      </>
    )),
    detail("Quality", (it) => describeQuality(it)),
  ],
  empty: { icon: Package, title: "You hold no units", text: "Search to find a unit that you have sold." },
};

export const UnitTablePage = listPage({
  ...UNITS,
  roles: { [ANY]: "All", maker: "Made by you", owner: "Owned by you", offer: "Offered to you" },
  labelRoles: ["maker"],
  isProven: true,
  bulkTasks: [acceptUnit, rejectUnit],
  selectionActions: (ids) => <PrintLabels selected={ids} />,
});

export const UnitsPage = listPage({
  ...UNITS,
  title: "Products",
  description: "The products that you own or hold. Each one has a passport with its history.",
  actions: ({ roles }) => roles.length > 0 && <ButtonLink href="/lists/units">Show as a table</ButtonLink>,
  roles: { "owner,custodian,offer": "All", offer: "Incoming" },
  statuses: { "LIVE,MADE": "Current" },
  // Until its order settles, a unit belongs to its maker. Only one that failed inspection is listed here.
  where: (it, me) =>
    it.status !== "MADE" || !isMe(me, it.maker) || it.quality === "FAIL" || isMe(me, it.offer?.to),
  card: ({ id }, me) => <UnitCard id={id} me={me} />,
  empty: {
    icon: Package,
    title: "No products yet",
    text: "The products that you order appear here when they are shipped.",
  },
});
