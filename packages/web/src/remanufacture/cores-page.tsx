import { type CoreDeposit, coreDeposits } from "@touchmark/state";
import { type Found, tasksIn } from "@touchmark/tasks";
import * as remanufacture from "@touchmark/tasks/remanufacture";
import { Undo2 } from "lucide-preact";
import { ArbiterDraw } from "../governance/arbiter-draw.tsx";
import { ANY } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { CaseTasks, DocumentLink, laterLifeTabs, UnitLink } from "../service/frame.tsx";
import { statusBadge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

type Row = Found<"core", CoreDeposit>;

const DepositBadge = statusBadge<CoreDeposit["status"]>({
  HELD: ["Waiting for a used unit", "info"],
  RETURNED: ["Returned", "info"],
  DISPUTED: ["With the arbiter", "warning"],
  REFUNDED: ["Refunded", "success"],
  FORFEITED: ["Kept by the seller", "neutral"],
});

const CSV_COLUMNS: readonly Column<Row>[] = [
  { header: "Unit", cell: (it) => <UnitLink id={it.record.sold} /> },
  { header: "Status", cell: (it) => <DepositBadge status={it.record.status} /> },
  { header: "Amount", cell: (it) => <Money {...it.record} /> },
  { header: "Buyer", cell: (it) => <ParticipantLink id={it.record.buyer} /> },
  { header: "Seller", cell: (it) => <ParticipantLink id={it.record.seller} /> },
  { header: "Returned unit", cell: ({ record: { core } }) => core && <UnitLink id={core} /> },
  { header: "Deadline", cell: ({ record: { until } }) => until !== undefined && <Time value={until} /> },
];

export const CoresPage = listPage({
  entity: coreDeposits,
  title: "Core deposits",
  tabs: laterLifeTabs,
  searchHint: "Serial number",
  roles: { [ANY]: "All", buyer: "As buyer", seller: "As seller" },
  badge: DepositBadge,
  columns: CSV_COLUMNS,
  card: (row) => (
    <li>
      <Deposit {...row} />
    </li>
  ),
  isProven: true,
  empty: {
    icon: Undo2,
    title: "No core deposits",
    text: "A seller can ask for a deposit, which the buyer gets back by returning a used unit: the core.",
  },
});

function Deposit({ id: deposit, record }: Row) {
  const { status, sold, core, buyer, seller, dispute, until } = record;

  return (
    <Card
      title={
        <>
          Deposit for <UnitLink id={sold} />
        </>
      }
      actions={<DepositBadge status={status} />}
    >
      <Details
        items={[
          ["Amount", <Money {...record} />],
          ["Buyer", <ParticipantLink id={buyer} />],
          ["Seller", <ParticipantLink id={seller} />],
          ["Returned unit", core && <UnitLink id={core} />],
          ["Arbiter", dispute?.arbiter && <ParticipantLink id={dispute.arbiter} />],
          ["Dispute", dispute && <DocumentLink by={seller} digest={dispute.digest} />],
          [
            status === "HELD" ? "Return by" : status === "DISPUTED" ? "Deadline" : "Automatic refund",
            until === undefined ? undefined : <Time value={until} />,
          ],
        ]}
      />
      {status === "DISPUTED" && <ArbiterDraw of={{ kind: "core", id: deposit }} />}
      {until !== undefined && (
        <CaseTasks
          tasks={tasksIn(remanufacture)}
          entity={coreDeposits}
          id={deposit}
          record={record}
          primary={[remanufacture.returnCore, remanufacture.ruleOnCore]}
        />
      )}
    </Card>
  );
}
