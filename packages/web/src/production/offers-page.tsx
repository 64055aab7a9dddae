import { durationInWords } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions, type Offer, offerSales, offers } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { cancelOffer } from "@touchmark/tasks/trade";
import { Plus, Tag } from "lucide-preact";
import { type Me, useClient } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { DesignLink } from "../records/links.tsx";
import { moneyColumn } from "../records/money.tsx";
import { isMe, ListingNote, useLinked } from "../records/own-records.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { actionsColumn, TwoLines } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { Workshop } from "./workshop.tsx";

type Row = Found<"offr", Offer>;

export function OffersPage() {
  return <Workshop>{(me) => <Offers me={me} />}</Workshop>;
}

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Design",
    cell: ({ record }) => (
      <TwoLines
        first={<DesignLink version={record.agreement.version} />}
        second={<OfferNote offer={record} />}
      />
    ),
  },
  { header: "Lead time", wideOnly: true, cell: ({ record }) => durationInWords(record.leadTime) },
  { header: "Expires", wideOnly: true, cell: ({ record }) => <Time value={record.until} relative /> },
  { header: "Units left", number: true, wideOnly: true, cell: (it) => <UnitsLeft {...it} /> },
  moneyColumn("Unit price", ({ record }) => [record.unitPrice, record.agreement.currency]),
  actionsColumn(({ id: offer }) => (
    <TaskButton small task={cancelOffer} fixed={{ offer: idToText("offr", offer) }} label={cancelOffer.title}>
      Cancel
    </TaskButton>
  )),
];

function UnitsLeft({ id, record }: Row) {
  const sold = useLiveRead((client) => client.get(offerSales, id), [idToText("offr", id)]);
  return <>{sold.status === "done" && record.qty - (sold.value ?? 0)}</>;
}

/** an offer stays OPEN after the design's royalty changes, but nobody can take it. */
function OfferNote({ offer: { agreement, priceSeq, firm } }: { readonly offer: Offer }) {
  const client = useClient();
  const inputs = [client, idToText("vers", agreement.version)];
  const version = valueOfLoad(useLoad(() => client.require(designVersions, agreement.version), inputs));
  if (version !== undefined && version.priceSeq !== priceSeq)
    return <Badge tone="warning">Void: the royalty changed</Badge>;
  return <>{firm ? "Orders are accepted automatically" : "You accept each order"}</>;
}

function Offers({ me }: { readonly me: Me }) {
  const isMaker = me.roles.includes("maker");
  const empty = (
    <Empty icon={Tag} title="No open offers">
      {isMaker
        ? "Publish your price for a design, and buyers can order it from you."
        : "Only makers can publish offers."}
    </Empty>
  );
  return (
    <Loaded load={useLinked(offers, me)}>
      {({ rows, isComplete }) => (
        <>
          <Card
            title="Offers to make designs"
            description="Buyers see these on each design's page."
            actions={
              isMaker && (
                <ButtonLink variant="primary" icon={Plus} href="/workshop/offers/new">
                  Publish an offer
                </ButtonLink>
              )
            }
          >
            <PagedTable
              label="Your offers"
              columns={COLUMNS}
              rows={rows
                .filter(({ record }) => isMe(me, record.maker) && record.status === "OPEN")
                .sort((a, b) => Number(b.record.publishedAt - a.record.publishedAt))}
              keyOf={({ id }) => idToText("offr", id)}
              empty={empty}
            />
          </Card>
          <ListingNote isComplete={isComplete} />
        </>
      )}
    </Loaded>
  );
}
