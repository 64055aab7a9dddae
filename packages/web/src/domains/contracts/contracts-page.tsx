import { contractList } from "@touchmark/tasks/internal/contracts";
import { KeyRound, Plus } from "lucide-preact";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { ButtonLink } from "../../ui/button.tsx";

export const ContractsPage = listPage({
  ...declaredList(contractList),
  actions: () => (
    <ButtonLink variant="primary" icon={Plus} href="/contracts/new">
      Offer a contract
    </ButtonLink>
  ),
  searchHint: "Serial number",
  empty: {
    icon: KeyRound,
    title: "You have no contracts",
    text: "Rent out one of your products, or charge for the hours that it runs.",
  },
});
