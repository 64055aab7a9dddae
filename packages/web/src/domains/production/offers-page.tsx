import { idToText } from "@touchmark/core";
import { designVersions, type Offer, offerSales } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { cancelOffer, offerList } from "@touchmark/tasks/internal/trade";
import { Plus, Tag } from "lucide-preact";
import { useClient } from "../../account/account.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { DesignLink } from "../../records/links.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { actionsColumn, TwoLines } from "../../ui/tables/table.tsx";
import { WORKSHOP_TABS } from "./workshop.ts";

export const OffersPage = listPage({
  ...declaredList(offerList, {
    cells: {
      design: ({ record }) => (
        <TwoLines
          first={<DesignLink version={record.agreement.version} />}
          second={record.status === "OPEN" ? <OfferNote offer={record} /> : "Closed"}
        />
      ),
    },
    inserted: [{ header: "Units left", wideOnly: true, cell: (row) => <UnitsLeft {...row} /> }],
    appended: [
      actionsColumn(
        ({ id, record }) =>
          record.status === "OPEN" && (
            <TaskButton
              small
              task={cancelOffer}
              fixed={{ offer: idToText("offr", id) }}
              label={cancelOffer.title}
            >
              Cancel
            </TaskButton>
          ),
      ),
    ],
  }),
  tabs: () => WORKSHOP_TABS,
  actions: ({ roles }) =>
    roles.includes("maker") && (
      <ButtonLink variant="primary" icon={Plus} href="/workshop/offers/new">
        Publish an offer
      </ButtonLink>
    ),
  searchHint: "Design title",
  isProven: true,
  bulkTasks: [cancelOffer],
  empty: {
    icon: Tag,
    title: "No open offers",
    text: "When a maker publishes its price for a design, buyers can order it.",
  },
});

function UnitsLeft({ id, record }: Found<"offr", Offer>) {
  const sold = useLiveRead((client) => client.get(offerSales, id), [idToText("offr", id)]);
  return <>{sold.status === "done" && record.quantity - (sold.value ?? 0)}</>;
}

/** an offer stays OPEN after the design's royalty changes, but nobody can take it. */
function OfferNote({ offer: { agreement, priceSeq, firm } }: { readonly offer: Offer }) {
  const client = useClient();
  const inputs = [client, idToText("vers", agreement.version)];
  const version = valueOfLoad(useLoad(() => client.require(designVersions, agreement.version), inputs));
  if (version !== undefined && version.priceSeq !== priceSeq) {
    return <Badge tone="warning">Void: the royalty changed</Badge>;
  }
  return <>{firm ? "Orders are accepted automatically" : "You accept each order"}</>;
}
