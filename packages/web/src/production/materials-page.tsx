import { parseMeasurement, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Lot, lots } from "@touchmark/state";
import type { Found, WorkflowClient } from "@touchmark/tasks";
import { acceptLot, changeLot, offerLot, registerLot } from "@touchmark/tasks/production";
import { Layers, Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Me } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { isMe, useProven } from "../records/own-records.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { dateOf } from "../ui/time.tsx";
import { familiarUnit, OfferPrice, quantityText, TwoLines } from "../units/labels.tsx";
import { useTransferFields } from "./transfer-fields.tsx";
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
  { header: "Status", cell: ({ record }) => <LotStatus lot={record} /> },
  { header: "Actions", number: true, cell: (row) => <LotActions {...row} /> },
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
  {
    header: "Actions",
    number: true,
    cell: ({ id: lot }) => (
      <div class="row">
        <ActionButton
          small
          title="Accept the lot"
          success="The lot is in your stock."
          run={(it) => acceptLot(it, { lot })}
        >
          Accept
        </ActionButton>
        <ActionButton
          small
          variant="quiet"
          title="Decline the lot"
          success="You declined the lot."
          run={(it) => changeLot(it, { lot, action: "rescind" })}
        >
          Decline
        </ActionButton>
      </div>
    ),
  },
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
              actions={isSupplier && <RegisterLot />}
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

function LotStatus({ lot: { isBlocked, offer, bestBefore, reserved, unit } }: { readonly lot: Lot }) {
  if (isBlocked) return <Badge tone="danger">Blocked</Badge>;
  if (offer !== undefined)
    return <TwoLines first={<Badge tone="info">Offered</Badge>} second={<ParticipantLink id={offer.to} />} />;
  if (bestBefore !== undefined && dateOf(bestBefore) <= new Date())
    return <Badge tone="warning">Expired</Badge>;
  return (
    <TwoLines
      first={<Badge tone="success">In stock</Badge>}
      second={reserved > 0 && `${quantityText(reserved, unit)} reserved`}
    />
  );
}

function LotActions({ id: lot, record }: Row) {
  const transfer = useTransferFields();
  const [quantity, setQuantity] = useState("");
  const unit = familiarUnit(record.left, record.unit);
  if (record.status === "OFFERED")
    return (
      <ActionButton
        small
        title="Cancel the transfer"
        success="You cancelled the transfer."
        run={(it) => changeLot(it, { lot, action: "rescind" })}
      >
        Cancel
      </ActionButton>
    );
  if (record.status !== "OPEN") return null;
  const run = async (client: WorkflowClient) =>
    offerLot(client, {
      lot,
      quantity: quantity.trim() === "" ? undefined : parseMeasurement(quantity.trim() + unit),
      ...(await transfer.parse(client)),
    });
  return (
    <ActionPrompt
      small
      buttonLabel="Transfer"
      title={`Transfer ${record.class}`}
      success="You offered the material."
      run={run}
    >
      {transfer.fields}
      <TextField
        label="Quantity (optional)"
        hint="Leave this empty to transfer the whole lot."
        inputMode="decimal"
        unit={unit}
        value={quantity}
        onChange={setQuantity}
      />
    </ActionPrompt>
  );
}

function RegisterLot() {
  const [material, setMaterial] = useState("");
  const [quantity, setQuantity] = useState("");
  return (
    <ActionPrompt
      icon={Plus}
      variant="primary"
      buttonLabel="Register a lot"
      title="Register a lot"
      success="You registered the lot."
      run={(client) =>
        registerLot(client, { material: material.trim(), quantity: parseMeasurement(quantity) })
      }
    >
      <TextField
        label="Material"
        example="PLA"
        hint="If you have a certified programme for this material, the lot counts against it."
        required
        value={material}
        onChange={setMaterial}
      />
      <TextField
        label="Quantity"
        example="25 kg"
        hint="A number and its unit."
        required
        value={quantity}
        onChange={setQuantity}
      />
    </ActionPrompt>
  );
}
