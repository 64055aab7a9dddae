import { formatQuantity } from "@touchmark/client/text";
import type { Table } from "./pdf.ts";

const QUANTITY_WIDTH = 0.14;

interface SentGoods {
  readonly cells: readonly string[];
  readonly sent: number;
  readonly returned: number;
  readonly reversed?: number;
  readonly scrapped?: number;
  readonly unit: string;
}

const LATER_CHANGES = [
  { name: "returned", label: "Returned" },
  { name: "scrapped", label: "Scrapped" },
  { name: "reversed", label: "Reversed" },
] as const;

/** A document that is printed again still says what was sent. Any later changes are beside it. */
export function sentGoodsTable(columns: Table["columns"], goods: readonly SentGoods[]): Table {
  const changes = LATER_CHANGES.filter(({ name }) => goods.some((it) => it[name]));
  const labels = changes.length > 0 ? ["Sent", ...changes.map((it) => it.label)] : ["Quantity"];
  const scale = (1 - labels.length * QUANTITY_WIDTH) / columns.reduce((sum, it) => sum + it.width, 0);
  return {
    columns: [
      ...columns.map((it) => ({ ...it, width: it.width * scale })),
      ...labels.map((label) => ({ label, width: QUANTITY_WIDTH, isNumber: true })),
    ],
    rows: goods.map((it) => [
      ...it.cells,
      formatQuantity(it.sent, it.unit),
      ...changes.map(({ name }) => (it[name] ? formatQuantity(it[name], it.unit) : "")),
    ]),
  };
}
