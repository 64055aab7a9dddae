import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { type Contract, contracts } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { unitSerial } from "@touchmark/tasks";
import { KeyRound, Plus } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";
import { ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { useLinked } from "../records/own-records.tsx";
import { RecordList } from "../trade/record-list.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { ContractBadge } from "./contract-badge.tsx";

type Row = Found<"ctrt", Contract>;

function Serial({ unit }: { readonly unit: Id<"unit"> }) {
  const serial = useCached(`contract unit ${idToText("unit", unit)}`, (client) => unitSerial(client, unit));
  return <bdi>{valueOfLoad(serial) ?? shortId("unit", unit)}</bdi>;
}

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Unit",
    cell: ({ id, record }) => (
      <a href={`/contracts/${idToText("ctrt", id)}`}>
        <Serial unit={record.terms.unit} />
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
  {
    header: "Paid",
    number: true,
    cell: ({ record: { account, outcome, terms } }) => (
      <Money amount={(account?.paid ?? 0) + (outcome?.toProvider ?? 0)} currency={terms.currency} />
    ),
  },
];

/** Open contracts come first, and then the newest. */
function byRelevance({ record: a }: Row, { record: b }: Row): number {
  return Number(a.until === undefined) - Number(b.until === undefined) || Number(b.offeredAt - a.offeredAt);
}

function OwnContracts({ me }: { readonly me: Me }) {
  const listing = useLinked(contracts, me);
  return (
    <Card>
      <Loaded load={listing}>
        {({ rows, isComplete }) => (
          <RecordList
            label="Contracts"
            columns={COLUMNS}
            rows={rows.toSorted(byRelevance)}
            isComplete={isComplete}
            keyOf={(it) => idToText("ctrt", it.id)}
            empty={
              <Empty icon={KeyRound} title="You have no contracts">
                Rent out one of your products, or charge for the hours that it runs.
              </Empty>
            }
          />
        )}
      </Loaded>
    </Card>
  );
}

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
      <SignedIn to="see your contracts">{(me) => <OwnContracts me={me} />}</SignedIn>
    </Page>
  );
}
