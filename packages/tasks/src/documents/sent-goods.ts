import { formatMeasurement } from "@touchmark/client/text";
import type { Table } from "./pdf.ts";

const QUANTITY_WIDTH = 0.14;

interface SentGoods {
  readonly cells: readonly string[];
  readonly sent: number;
  readonly returned: number;
  readonly unit: string;
}

/** A document that is printed again still says what was sent. Any returns are beside it. */
export function sentGoodsTable(columns: Table["columns"], goods: readonly SentGoods[]): Table {
  const hasReturns = goods.some((it) => it.returned > 0);
  const labels = hasReturns ? ["Sent", "Returned"] : ["Quantity"];
  const scale = (1 - labels.length * QUANTITY_WIDTH) / columns.reduce((sum, it) => sum + it.width, 0);
  return {
    columns: [
      ...columns.map((it) => ({ ...it, width: it.width * scale })),
      ...labels.map((label) => ({ label, width: QUANTITY_WIDTH, isNumber: true })),
    ],
    rows: goods.map(({ cells, sent, returned, unit }) => [
      ...cells,
      formatMeasurement(sent, unit),
      ...(hasReturns ? [returned > 0 ? formatMeasurement(returned, unit) : ""] : []),
    ]),
  };
}
