import { contracts } from "@touchmark/state/contracts";
import { KeyRound, Plus } from "lucide-preact";
import { columnsOf } from "../lists/columns.tsx";
import { ANY } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { UnitSerial } from "../records/links.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { ContractBadge } from "./contract-badge.tsx";

const { link, status, party, detail, money } = columnsOf(contracts);

export const ContractsPage = listPage({
  entity: contracts,
  title: "Contracts",
  description: "Rentals, and products that are paid for by their use.",
  actions: () => (
    <ButtonLink variant="primary" icon={Plus} href="/contracts/new">
      Offer a contract
    </ButtonLink>
  ),
  searchHint: "Serial number",
  roles: { [ANY]: "All", provider: "As provider", customer: "As customer" },
  badge: ContractBadge,
  columns: [
    link("Unit", (it) => <UnitSerial id={it.terms.unit} />),
    status((it) => <ContractBadge status={it.status} />),
    party("Provider", (it) => it.terms.provider),
    party("Customer", (it) => it.terms.customer),
    detail(
      "Periods",
      ({ account, terms }) => `${account?.settled ?? 0} of ${account?.periods ?? terms.periods}`,
    ),
    money("Paid", ({ record: { account, outcome, terms } }) => [
      (account?.paid ?? 0) + (outcome?.toProvider ?? 0),
      terms.currency,
    ]),
  ],
  empty: {
    icon: KeyRound,
    title: "You have no contracts",
    text: "Rent out one of your products, or charge for the hours that it runs.",
  },
});
