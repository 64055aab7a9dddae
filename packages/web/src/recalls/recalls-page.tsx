import { idToText } from "@touchmark/core";
import { type Recall, recalls } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { ShieldCheck } from "lucide-preact";
import { useClient, useMe } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { ParticipantLink } from "../records/links.tsx";
import { readListing } from "../records/listing.ts";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedRows } from "../ui/tables/paged-rows.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { CreateRecall } from "./create-recall.tsx";
import { RecallStatus } from "./recall-status.tsx";

const COLUMNS: readonly Column<Found<"rcll", Recall>>[] = [
  {
    header: "Reason",
    cell: ({ id, record }) => (
      <a href={`/recalls/${idToText("rcll", id)}`}>
        <bdi>{record.reason}</bdi>
      </a>
    ),
  },
  { header: "Issuer", cell: ({ record }) => <ParticipantLink id={record.issuer} /> },
  { header: "Opened", wideOnly: true, cell: ({ record }) => <Time value={record.openedAt} /> },
  { header: "Status", cell: ({ record }) => <RecallStatus status={record.status} /> },
];

export function RecallsPage() {
  const client = useClient();
  const me = useMe();
  const load = useLoad(() => readListing(client.api, recalls, {}), [client], { live: true });
  const empty = <Empty icon={ShieldCheck} title="Nothing has been recalled" />;
  return (
    <Page
      title="Recalls"
      description="Designers, makers, suppliers and certifiers can recall what they made or certified."
      actions={me && <CreateRecall />}
    >
      <Loaded load={load}>
        {({ rows, isComplete }) => (
          <Card>
            <PagedRows items={rows.toSorted((a, b) => Number(b.record.openedAt - a.record.openedAt))}>
              {(shown, every) => (
                <Table
                  label="Recalls"
                  columns={COLUMNS}
                  rows={shown}
                  allRows={every}
                  keyOf={(it) => idToText("rcll", it.id)}
                  empty={empty}
                />
              )}
            </PagedRows>
            <p class="muted small">
              This list comes from the node without proofs{!isComplete && ", and is incomplete"}. A product's
              passport proves whether it is recalled.
            </p>
          </Card>
        )}
      </Loaded>
    </Page>
  );
}
