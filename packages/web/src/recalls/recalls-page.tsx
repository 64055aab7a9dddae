import { idToText } from "@touchmark/core";
import { type Recall, recalls } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { ShieldCheck } from "lucide-preact";
import { useMe } from "../account/account.ts";
import { ParticipantLink } from "../records/links.tsx";
import { RecordList } from "../records/record-list.tsx";
import { Page } from "../ui/page.tsx";
import { Empty } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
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
  { header: "Status", cell: ({ record }) => <RecallStatus {...record} /> },
];

export function RecallsPage() {
  const me = useMe();

  const empty = <Empty icon={ShieldCheck} title="Nothing has been recalled" />;
  return (
    <Page
      title="Recalls"
      description="Designers, makers, suppliers and certifiers can recall what they made or certified."
      actions={me && <CreateRecall />}
    >
      <RecordList
        label="Recalls"
        kind="rcll"
        entity={recalls}
        columns={COLUMNS}
        compare={(a, b) => Number(b.openedAt - a.openedAt)}
        empty={empty}
      />
      <p class="muted small">A product's passport proves whether it is recalled.</p>
    </Page>
  );
}
