import { idToText } from "@touchmark/core";
import type { Unit } from "@touchmark/state";
import { acceptUnit, rejectUnit, unitList } from "@touchmark/tasks/internal/units";
import { Package } from "lucide-preact";
import { useMe } from "../../account/account.ts";
import { declaredList } from "../../lists/declared-list.ts";
import type { List } from "../../lists/list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { DesignTitle } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { WarningBadges } from "../../records/warnings.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { PrintLabels } from "./print-labels.tsx";
import { SerialStockPage } from "./serials-page.tsx";
import { UnitCard } from "./unit-card.tsx";
import "./units.css";

const UNITS: List<"unit", Unit> = {
  ...declaredList(unitList, {
    cells: {
      design: (it) => <DesignTitle version={it.record.version} />,
      status: ({ id }, badge) => (
        <>
          {badge}
          <WarningBadges of={idToText("unit", id)} />
        </>
      ),
    },
  }),
  searchHint: "Serial number or name",
  empty: { icon: Package, title: "You hold no units", text: "Search to find a unit that you have sold." },
};

export const UnitTablePage = listPage({
  ...UNITS,
  labelRoles: ["maker"],
  isProven: true,
  bulkTasks: [acceptUnit, rejectUnit],
  selectionActions: (ids) => <PrintLabels selected={ids} />,
});

export const UnitCardsPage = listPage({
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

/** A business can have millions of items, and a customer has a few. */
export function ProductsPage() {
  return useMe()?.roles.length ? <SerialStockPage /> : <UnitCardsPage />;
}
