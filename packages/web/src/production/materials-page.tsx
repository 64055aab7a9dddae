import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { lots } from "@touchmark/state";
import {
  acceptLot,
  cancelLotTransfer,
  createBatch,
  createLot,
  importLot,
  mergeLots,
  rejectLot,
  releaseLot,
  transferLot,
} from "@touchmark/tasks/production";
import { Layers, Plus } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { DesignTitle, ParticipantLink } from "../records/links.tsx";
import { isMe, useProven } from "../records/own-records.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { RecordTasks, TaskButton } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { actionsColumn, TwoLines } from "../ui/tables/table.tsx";
import { dateOf } from "../ui/time.tsx";
import { OfferPrice, quantityText } from "../units/labels.tsx";
import { PrintLabels } from "../units/print-labels.tsx";
import { RowTasks } from "./row-tasks.tsx";
import { type StockRow as Row, StockList } from "./stock-list.tsx";
import { Workshop } from "./workshop.tsx";

export function MaterialsPage() {
  return <Workshop>{(me) => <Materials me={me} />}</Workshop>;
}

const LOT_COLUMN: Column<Row> = {
  header: "Item",
  cell: ({ id, record, number }) => (
    <TwoLines
      first={
        <>
          {quantityText(record.left, record.unit)} of{" "}
          {record.version ? <DesignTitle version={record.version} /> : record.class}
        </>
      }
      second={
        <a href={`/explorer/records/${idToText("lot", id)}`}>
          {number ? `Batch ${number}` : shortId("lot", id)}
        </a>
      }
    />
  ),
};

const STOCK_COLUMNS: readonly Column<Row>[] = [
  LOT_COLUMN,
  {
    header: "Origin",
    wideOnly: true,
    cell: ({ record }) => (record.programme === undefined ? "No programme" : "Certified programme"),
  },
  { header: "Status", cell: (row) => <LotStatus {...row} /> },
  {
    header: "Actions",
    number: true,
    cell: (row) => <RowTasks {...row} entity={lots} main={[transferLot, cancelLotTransfer, releaseLot]} />,
  },
];

const OFFERED_COLUMNS: readonly Column<Row>[] = [
  LOT_COLUMN,
  {
    header: "From",
    cell: ({ record }) => (
      <TwoLines
        first={<ParticipantLink id={record.owner} />}
        second={<OfferPrice price={record.offer?.price} />}
      />
    ),
  },
  { header: "Warnings", cell: ({ id }) => <WarningBadges of={idToText("lot", id)}>None</WarningBadges> },
  actionsColumn((row) => <RecordTasks {...row} small entity={lots} tasks={[acceptLot, rejectLot]} />),
];

const keyOf = ({ id }: Row) => idToText("lot", id);

function Materials({ me }: { readonly me: Me }) {
  const isSupplier = me.roles.includes("supplier");
  const empty = (
    <Empty icon={Layers} title="No stock found">
      {isSupplier
        ? "Register a lot, then transfer it to a maker."
        : "When a supplier offers you a lot, you can accept it here."}
    </Empty>
  );
  return (
    <>
      <Loaded load={useProven(lots, me, (it) => isMe(me, it.offer?.to))}>
        {(offered) =>
          offered.length > 0 && (
            <Card title="Offered to you">
              <PagedTable label="Offered lots" columns={OFFERED_COLUMNS} rows={offered} keyOf={keyOf} />
            </Card>
          )
        }
      </Loaded>
      <Card
        title="Stock"
        description="Your lots of material and batches of parts."
        actions={
          <>
            <PrintLabels />
            <TaskButton task={importLot} />
            {me.roles.includes("maker") && <TaskButton task={createBatch} />}
            {isSupplier && <TaskButton task={createLot} icon={Plus} variant="primary" />}
          </>
        }
      >
        <StockList me={me}>
          {(rows) => (
            <>
              <PagedTable label="Your lots" columns={STOCK_COLUMNS} rows={rows} keyOf={keyOf} empty={empty} />
              {rows.length > 1 && <TaskButton task={mergeLots} />}
            </>
          )}
        </StockList>
      </Card>
    </>
  );
}

function LotStatus({ id, record: { offer, bestBefore, reserved, unit, status } }: Row) {
  if (status === "QUARANTINED" || status === "IN_TRANSIT")
    return (
      <>
        {status === "QUARANTINED" ? (
          <Badge tone="warning">In quarantine</Badge>
        ) : (
          <Badge tone="info">In transit</Badge>
        )}
        <WarningBadges of={idToText("lot", id)} />
      </>
    );
  const isExpired = bestBefore !== undefined && dateOf(bestBefore) <= new Date();
  const stock = isExpired ? <Badge tone="warning">Expired</Badge> : <Badge tone="success">In stock</Badge>;
  return (
    <TwoLines
      first={
        <WarningBadges of={idToText("lot", id)}>
          {offer ? <Badge tone="info">Offered</Badge> : stock}
        </WarningBadges>
      }
      second={
        offer ? <ParticipantLink id={offer.to} /> : reserved > 0 && `${quantityText(reserved, unit)} reserved`
      }
    />
  );
}
