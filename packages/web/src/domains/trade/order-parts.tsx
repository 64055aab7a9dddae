/** The parts that an order needs, and the sub-orders that supply them. */
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  type OrderPart,
  type SubOrderRow,
  subOrderRows,
  unorderedParts,
} from "@touchmark/tasks/internal/trade";
import { DesignLink, ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { Badge, StateBadge } from "../../ui/badge.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";

function pathOf({ order, rfq }: SubOrderRow): string {
  return order === undefined ? `/rfqs/${rfq && idToText("rfq", rfq)}` : `/orders/${idToText("ordr", order)}`;
}

function SubOrderStatus({ details }: Pick<SubOrderRow, "details">) {
  return details ? <StateBadge state={details.state} /> : <Badge>Private</Badge>;
}

const SUB_ORDER_COLUMNS: readonly Column<SubOrderRow>[] = [
  {
    header: "Sub-order",
    cell: (it) => (it.details ? <a href={pathOf(it)}>{`${it.details.quantity} × ${it.title}`}</a> : it.title),
  },
  { header: "Status", cell: ({ details }) => <SubOrderStatus details={details} /> },
  {
    header: "Supplier",
    wideOnly: true,
    cell: ({ details }) => details?.maker && <ParticipantName id={details.maker} />,
  },
  {
    header: "Price per unit incl. VAT",
    number: true,
    cell: ({ details }) => details?.maker && <Money amount={details.unitPrice} currency={details.currency} />,
  },
];

interface OrderPartsProps {
  readonly order: Id<"ordr">;
  readonly parts: readonly OrderPart[];
  /** The viewer is the maker, and the order is in production. */
  readonly canSource: boolean;
}

export function OrderParts({ order, parts, canSource }: OrderPartsProps) {
  const sourcing: Column<OrderPart> = {
    header: "Sourcing",
    cell(part) {
      const quantity = unorderedParts(part);
      if (quantity === 0) return <span class="muted">Covered</span>;
      const query = {
        design: idToText("vers", part.version),
        quantity: `${quantity}`,
        parent: idToText("ordr", order),
      };
      return (
        <ButtonLink small href={`/rfqs/new?${new URLSearchParams(query)}`}>
          Request quotes for {quantity}
        </ButtonLink>
      );
    },
  };
  const columns: readonly Column<OrderPart>[] = [
    { header: "Part", cell: (it) => <DesignLink version={it.version} /> },
    ...(canSource ? [sourcing] : []),
    { header: "Installed", number: true, cell: (it) => `${it.installed} of ${it.needed}` },
  ];
  const subOrders = subOrderRows(parts);
  const name = shortId("ordr", order);
  return (
    <>
      <Table
        label={`Parts of ${name}`}
        columns={columns}
        rows={parts}
        keyOf={(it) => idToText("vers", it.version)}
      />
      <Table label={`Sub-orders of ${name}`} columns={SUB_ORDER_COLUMNS} rows={subOrders} keyOf={pathOf} />
    </>
  );
}
