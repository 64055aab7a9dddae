import { idToText } from "@touchmark/core";
import { type Reward, rewards } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { REWARD_ACTIVITY_NAMES } from "@touchmark/tasks/rewards";
import { Gift, Plus } from "lucide-preact";
import { useMe } from "../account/account.ts";
import { ParticipantName } from "../records/links.tsx";
import { moneyColumn } from "../records/money.tsx";
import { RecordList } from "../records/record-list.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import { Empty } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Tabs, useViews } from "../ui/tabs.tsx";
import { Time } from "../ui/time.tsx";
import { RewardBadge } from "./reward-badge.tsx";

const COLUMNS: readonly Column<Found<"rwrd", Reward>>[] = [
  {
    header: "Programme",
    cell: ({ id, record }) => (
      <a href={`/rewards/${idToText("rwrd", id)}`}>
        <bdi>{record.name}</bdi>
      </a>
    ),
  },
  { header: "Status", cell: ({ record }) => <RewardBadge status={record.status} /> },
  {
    header: "Rewards",
    wideOnly: true,
    cell: ({ record }) => record.rates.map((it) => REWARD_ACTIVITY_NAMES[it.activity]).join(", "),
  },
  { header: "Funder", wideOnly: true, cell: ({ record }) => <ParticipantName id={record.funder} /> },
  { header: "Ends", wideOnly: true, cell: ({ record }) => <Time relative value={record.until} /> },
  moneyColumn("Available", ({ record }) => [record.available, record.currency]),
];

export function RewardsPage() {
  const me = useMe();
  const [view, tabs] = useViews([
    { name: "open", label: "Open", filter: { status: "OPEN" } },
    ...(me ? [{ name: "mine", label: "Yours", filter: { of: me.idText } }] : []),
    { name: "all", label: "All", filter: {} },
  ]);
  return (
    <Page
      title="Rewards"
      description="Programmes that pay for repair, remanufacture, recycling, local production and tested kits."
      actions={
        <ButtonLink variant="primary" icon={Plus} href="/rewards/new">
          Fund a programme
        </ButtonLink>
      }
    >
      <Tabs label="Programmes" tabs={tabs} />
      <RecordList
        label="Reward programmes"
        kind="rwrd"
        entity={rewards}
        filter={view.filter}
        columns={COLUMNS}
        compare={(a, b) => Number(b.openedAt - a.openedAt)}
        empty={
          <Empty icon={Gift} title="No programmes to show">
            Any verified participant can fund one, in any currency.
          </Empty>
        }
      />
    </Page>
  );
}
