import {
  acceptLot,
  changeLot,
  type Found,
  idToText,
  type Lot,
  lots,
  offerLot,
  parseMeasurement,
  registerLot,
  shortId,
  type WorkflowClient,
} from "@touchmark/client";
import { Layers, Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Me } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { TextField } from "../ui/fields.tsx";
import { PagedTable } from "../ui/paged.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import type { Column } from "../ui/table.tsx";
import { dateOf } from "../ui/time.tsx";
import { familiarUnit, OfferPrice, quantityText, TwoLines } from "./labels.tsx";
import { isMe, ListingNote, useLinked } from "./own-records.tsx";
import { useTransferFields } from "./transfer-fields.tsx";
import { Workshop } from "./workshop.tsx";

type Row = Found<"lot", Lot>;

export function MaterialsPage() {
  return <Workshop>{(me) => <Materials me={me} />}</Workshop>;
}

const LOT_COLUMNS: readonly Column<Row>[] = [
  {
    header: "Material",
    cell: ({ id, record }) => (
      <TwoLines
        first={record.class}
        second={<a href={`/explorer/records/${idToText("lot", id)}`}>{shortId("lot", id)}</a>}
      />
    ),
  },
  {
    header: "Quantity",
    cell: ({ record: { left, reserved, unit } }) => (
      <TwoLines
        first={quantityText(left, unit)}
        second={reserved > 0 && `${quantityText(reserved, unit)} reserved`}
      />
    ),
  },
];

const STOCK_COLUMNS: readonly Column<Row>[] = [
  ...LOT_COLUMNS,
  {
    header: "Origin",
    wideOnly: true,
    cell: ({ record }) => (record.programme === undefined ? "No programme" : "Certified programme"),
  },
  { header: "Status", cell: ({ record }) => <LotStatus lot={record} /> },
  { header: "Actions", number: true, cell: (row) => <LotActions {...row} /> },
];

const OFFERED_COLUMNS: readonly Column<Row>[] = [
  ...LOT_COLUMNS,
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
  return (
    <Loaded load={useLinked(lots, me)}>
      {({ rows, isComplete }) => {
        const offered = rows.filter(({ record }) => isMe(me, record.offer?.to));
        const stock = rows
          .filter(({ record }) => isMe(me, record.owner) && record.left > 0 && record.status !== "WITHDRAWN")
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
            <ListingNote isComplete={isComplete} />
          </>
        );
      }}
    </Loaded>
  );
}

function LotStatus({ lot: { isBlocked, offer, bestBefore } }: { readonly lot: Lot }) {
  if (isBlocked) return <Badge tone="danger">Blocked</Badge>;
  if (offer !== undefined)
    return <TwoLines first={<Badge tone="info">Offered</Badge>} second={<ParticipantLink id={offer.to} />} />;
  if (bestBefore !== undefined && dateOf(bestBefore) <= new Date())
    return <Badge tone="warning">Expired</Badge>;
  return <Badge tone="success">In stock</Badge>;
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
