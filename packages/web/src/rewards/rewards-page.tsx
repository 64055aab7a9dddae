import { rewards } from "@touchmark/state/rewards";
import { REWARD_ACTIVITY_NAMES } from "@touchmark/tasks/rewards";
import { Gift, Plus } from "lucide-preact";
import { columnsOf } from "../lists/columns.tsx";
import { ANY, EVERYONE } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { RewardBadge } from "./reward-badge.tsx";

const { link, status, party, detail, time, money } = columnsOf(rewards);

export const RewardsPage = listPage({
  entity: rewards,
  title: "Rewards",
  description: "Programmes that pay for repair, remanufacture, recycling, local production and tested kits.",
  actions: () => (
    <>
      <ButtonLink href="/lists/reward-claims">Your claims</ButtonLink>
      <ButtonLink variant="primary" icon={Plus} href="/rewards/new">
        Fund a programme
      </ButtonLink>
    </>
  ),
  roles: { [EVERYONE]: "All", [ANY]: "Yours" },
  statuses: { OPEN: "Open", ENDED: "Ended", [ANY]: "Any status" },
  columns: [
    link("Programme", (it) => it.name),
    status((it) => <RewardBadge status={it.status} />),
    detail("Rewards", ({ rates }) => rates.map((it) => REWARD_ACTIVITY_NAMES[it.activity]).join(", ")),
    party("Funder", (it) => it.funder),
    time("Ends", (it) => it.until, { relative: true }),
    money("Available", ({ record }) => [record.available, record.currency]),
  ],
  empty: {
    icon: Gift,
    title: "No programme is open",
    text: "Any verified participant can fund one, in any currency.",
  },
});
