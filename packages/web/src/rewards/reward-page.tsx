import type { Id } from "@touchmark/core";
import { rewards } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { readRewardPage } from "@touchmark/tasks/rewards";
import { useRoute } from "preact-iso";
import { useLiveRead } from "../account/reads.tsx";
import { parseId } from "../records/ids.ts";
import { CopyableId, ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { Notes } from "../records/payouts.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { Time } from "../ui/time.tsx";
import { RewardBadge } from "./reward-badge.tsx";
import { RewardClaims } from "./reward-claims.tsx";

const BACK = { href: "/rewards", label: "Rewards" };

async function readView(client: TaskClient, id: Id<"rwrd">) {
  const reward = { id, record: await client.require(rewards, id) };
  return { reward, ...(await readRewardPage(client, reward)) };
}

function LoadedReward({ reward, claims, rateLines, termNotes }: Awaited<ReturnType<typeof readView>>) {
  const { id, record } = reward;
  const { name, status, funder, currency, budget, paid, reserved, available, until } = record;
  const money = (amount: number) => <Money amount={amount} currency={currency} />;
  const isOpen = status === "OPEN";
  return (
    <Page title={name} badge={<RewardBadge status={status} />} description="Reward programme" back={BACK}>
      <div class="with-aside">
        <div class="stack">
          <RewardClaims reward={reward} claims={claims} />
          <Card title="Terms">
            <Details items={rateLines.map(({ label, value }) => [label, value])} />
            <Notes notes={termNotes} />
          </Card>
        </div>
        <Card
          title="Details"
          details={[
            ["Funder", <ParticipantLink id={funder} />],
            ["Budget", money(budget)],
            ["Paid", money(paid)],
            ["Pending", money(reserved)],
            isOpen ? ["Available", money(available)] : ["Returned", money(budget - paid - reserved)],
            [isOpen ? "Ends" : "Ended", <Time value={until} />],
            ["Id", <CopyableId kind="rwrd" id={id} />],
          ]}
        />
      </div>
    </Page>
  );
}

export function RewardPage() {
  const { params } = useRoute();
  const view = useLiveRead((client) => readView(client, parseId("rwrd", params["reward"])));
  if (view.status === "done") return <LoadedReward {...view.value} />;
  return <PendingPage title="Reward programme" back={BACK} load={view} />;
}
