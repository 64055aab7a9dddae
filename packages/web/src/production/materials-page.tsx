import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Lot, lots } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import {
  acceptLot,
  cancelLotTransfer,
  createLot,
  mergeLots,
  rejectLot,
  transferLot,
} from "@touchmark/tasks/production";
import { Layers, Plus } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { ParticipantLink } from "../records/links.tsx";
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
import { RowTasks } from "./row-tasks.tsx";
import { Workshop } from "./workshop.tsx";

type Row = Found<"lot", Lot>;

export function MaterialsPage() {
  return <Workshop>{(me) => <Materials me={me} />}</Workshop>;
}

const LOT_COLUMN: Column<Row> = {
  header: "Material",
  cell: ({ id, record }) => (
    <TwoLines
      first={`${quantityText(record.left, record.unit)} of ${record.class}`}
      second={<a href={`/explorer/records/${idToText("lot", id)}`}>{shortId("lot", id)}</a>}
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
    cell: (row) => <RowTasks {...row} entity={lots} main={[transferLot, cancelLotTransfer]} />,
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
    <Empty icon={Layers} title="No material in stock">
      {isSupplier
        ? "Register a lot, then transfer it to a maker."
        : "When a supplier offers you a lot, you can accept it here."}
    </Empty>
  );
  const fits = (it: Lot) =>
    (isMe(me, it.owner) || isMe(me, it.offer?.to)) && it.left > 0 && it.status !== "WITHDRAWN";
  return (
    <Loaded load={useProven(lots, me, fits)}>
      {(rows) => {
        const offered = rows.filter(({ record }) => isMe(me, record.offer?.to));
        const stock = rows
          .filter(({ record }) => isMe(me, record.owner))
          .sort((a, b) => Number(b.record.registeredAt - a.record.registeredAt));
        return (
          <>
            {offered.length > 0 && (
              <Card title="Offered to you">
                <PagedTable label="Offered lots" columns={OFFERED_COLUMNS} rows={offered} keyOf={keyOf} />
              </Card>
            )}
            <Card
              title="Material lots"
              description="Each unit's passport names the lots that it was made from."
              actions={
                <>
                  {stock.length > 1 && <TaskButton task={mergeLots} />}
                  {isSupplier && <TaskButton task={createLot} icon={Plus} variant="primary" />}
                </>
              }
            >
              <PagedTable
                label="Your lots"
                columns={STOCK_COLUMNS}
                rows={stock}
                keyOf={keyOf}
                empty={empty}
              />
            </Card>
          </>
        );
      }}
    </Loaded>
  );
}

function LotStatus({ id, record: { offer, bestBefore, reserved, unit } }: Row) {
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
