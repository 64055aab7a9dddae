import { idToText } from "@touchmark/core";
import { type Contract, contracts } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { KeyRound, Plus } from "lucide-preact";
import { SignedIn } from "../account/signed-in.tsx";
import { ParticipantName, UnitSerial } from "../records/links.tsx";
import { moneyColumn } from "../records/money.tsx";
import { RecordList } from "../records/record-list.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import { Empty } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { ContractBadge } from "./contract-badge.tsx";

type Row = Found<"ctrt", Contract>;

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Unit",
    cell: ({ id, record }) => (
      <a href={`/contracts/${idToText("ctrt", id)}`}>
        <UnitSerial id={record.terms.unit} />
      </a>
    ),
  },
  { header: "Status", cell: ({ record }) => <ContractBadge status={record.status} /> },
  {
    header: "Provider",
    wideOnly: true,
    cell: ({ record }) => <ParticipantName id={record.terms.provider} />,
  },
  {
    header: "Customer",
    wideOnly: true,
    cell: ({ record }) => <ParticipantName id={record.terms.customer} />,
  },
  {
    header: "Periods",
    wideOnly: true,
    cell: ({ record: { account, terms } }) =>
      `${account?.settled ?? 0} of ${account?.periods ?? terms.periods}`,
  },
  moneyColumn("Paid", ({ record: { account, outcome, terms } }) => [
    (account?.paid ?? 0) + (outcome?.toProvider ?? 0),
    terms.currency,
  ]),
];

/** Open contracts come first, and then the newest. */
function byRelevance(a: Contract, b: Contract): number {
  return Number(a.until === undefined) - Number(b.until === undefined) || Number(b.offeredAt - a.offeredAt);
}

const EMPTY = (
  <Empty icon={KeyRound} title="You have no contracts">
    Rent out one of your products, or charge for the hours that it runs.
  </Empty>
);

export function ContractsPage() {
  const offer = (
    <ButtonLink variant="primary" icon={Plus} href="/contracts/new">
      Offer a contract
    </ButtonLink>
  );
  return (
    <Page
      title="Contracts"
      description="Rentals, and products that are paid for by their use."
      actions={offer}
    >
      <SignedIn to="see your contracts">
        {(me) => (
          <RecordList
            label="Contracts"
            kind="ctrt"
            entity={contracts}
            filter={{ of: me.idText }}
            columns={COLUMNS}
            compare={byRelevance}
            empty={EMPTY}
          />
        )}
      </SignedIn>
    </Page>
  );
}
