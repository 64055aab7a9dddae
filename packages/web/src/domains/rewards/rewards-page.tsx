import { rewardList } from "@touchmark/tasks/internal/rewards";
import { Gift, Plus } from "lucide-preact";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { ButtonLink } from "../../ui/button.tsx";

export const RewardsPage = listPage({
  ...declaredList(rewardList),
  actions: () => (
    <>
      <ButtonLink href="/lists/reward-claims">Your claims</ButtonLink>
      <ButtonLink variant="primary" icon={Plus} href="/rewards/new">
        Fund a programme
      </ButtonLink>
    </>
  ),
  empty: {
    icon: Gift,
    title: "No programme is open",
    text: "Any verified participant can fund one, in any currency.",
  },
});
