import { rewards } from "@touchmark/state/rewards";
import { readRewardPage } from "@touchmark/tasks/rewards";
import type { Describe } from "../declarations/record-view.ts";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { Notes } from "../records/payouts.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Time } from "../ui/time.tsx";
import { RewardBadge } from "./reward-badge.tsx";
import { RewardClaims } from "./reward-claims.tsx";

export const describe: Describe<"rwrd"> = async (client, id) => {
  const reward = { id, record: await client.require(rewards, id) };
  const { claims, rateLines, termNotes } = await readRewardPage(client, reward);
  const { name, status, funder, currency, budget, paid, reserved, available, until } = reward.record;
  const money = (amount: number) => <Money amount={amount} currency={currency} />;
  const isOpen = status === "OPEN";
  return {
    name,
    status: <RewardBadge status={status} />,
    description: "Reward programme",
    facts: [
      ["Funder", <ParticipantLink id={funder} />],
      ["Budget", money(budget)],
      ["Paid", money(paid)],
      ["Pending", money(reserved)],
      isOpen ? ["Available", money(available)] : ["Returned", money(budget - paid - reserved)],
      [isOpen ? "Ends" : "Ended", <Time value={until} />],
    ],
    main: (
      <>
        <RewardClaims reward={reward} claims={claims} />
        <Card title="Terms">
          <Details items={rateLines.map(({ label, value }) => [label, value])} />
          <Notes notes={termNotes} />
        </Card>
      </>
    ),
  };
};
