import { idToText } from "@touchmark/core";
import { type Reward, rewards } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { REWARD_ACTIVITY_NAMES } from "@touchmark/tasks/rewards";
import { Gift, Plus } from "lucide-preact";
import { useLocation } from "preact-iso";
import { useClient, useMe } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { ParticipantName } from "../records/links.tsx";
import { readListing } from "../records/listing.ts";
import { Money } from "../records/money.tsx";
import { RecordList } from "../trade/record-list.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Tabs } from "../ui/tabs.tsx";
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
  {
    header: "Available",
    number: true,
    cell: ({ record }) => <Money amount={record.available} currency={record.currency} />,
  },
];

export function RewardsPage() {
  const client = useClient();
  const me = useMe();
  const views = [
    { name: "open", label: "Open", filter: { status: "OPEN" } },
    ...(me ? [{ name: "mine", label: "Yours", filter: { of: me.idText } }] : []),
    { name: "all", label: "All", filter: {} },
  ];
  const { show } = useLocation().query;
  const view = views.find((it) => it.name === show) ?? views[0];
  const listing = useLoad(() => readListing(client.api, rewards, view?.filter ?? {}), [client, show], {
    live: true,
  });
  const tabs = views.map((it) => ({
    href: `/rewards?show=${it.name}`,
    label: it.label,
    isCurrent: it === view,
  }));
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
      <Card>
        <Loaded load={listing}>
          {({ rows, isComplete }) => (
            <RecordList
              label="Reward programmes"
              columns={COLUMNS}
              rows={rows.toSorted((a, b) => Number(b.record.openedAt - a.record.openedAt))}
              isComplete={isComplete}
              keyOf={(it) => idToText("rwrd", it.id)}
              empty={
                <Empty icon={Gift} title="No programmes to show">
                  Any verified participant can fund one, in any currency.
                </Empty>
              }
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
