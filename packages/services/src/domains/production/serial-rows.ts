/** PC-10: the rows that lead from a company's serial numbers to lots and units. A lot has one, whatever its size. */
import type { Id } from "@touchmark/core";
import {
  initialPositions,
  lotDepths,
  lots,
  PATTERN_MAX,
  patternSerial,
  pieceSeeds,
  type ShipmentItem,
  type StateView,
  units,
} from "@touchmark/state";
import { eventRows } from "../../indexer/event-rule.ts";
import { accountText, idText, versionText } from "../../indexer/ids.ts";
import { type NewRow, type RowRule, rowRule } from "../../indexer/row-rule.ts";
import type { Table } from "../../indexer/table.ts";
import { nameKey } from "../../indexer/terms.ts";

type Goods = ShipmentItem["goods"];

/** The series of the batches whose serial numbers are in a file. */
export const LISTED_SERIES = "";
const NUMBERED = new RegExp(`^(.*?)(\\d{1,${PATTERN_MAX.digits}})(\\D*)$`, "s");

/** Separates the last number of a serial number from the text around it, as PC-7 does. */
export function splitSerial(serial: string) {
  const [, prefix = serial, number = "0", suffix = ""] = NUMBERED.exec(serial) ?? [];
  return { series: nameKey(`${prefix}#${suffix}`), number: Number(number) };
}

/** Reads only what never changes. Undefined for a lot without serial numbers. */
function rangeOf(state: StateView, { kind, id }: Goods) {
  if (kind === "unit") {
    const { series, number } = splitSerial(state.get(units, id)?.serial ?? "");
    return { record: idText(kind, id), batch: "", depth: 0, series, low: number, high: number };
  }
  const { batch, positions } = state.get(lots, id) ?? {};
  const serials = batch && positions && state.get(pieceSeeds, batch)?.serials;
  if (batch === undefined || serials === undefined) return undefined;
  const ranges = state.get(initialPositions, id) ?? [];
  const { series, number } =
    serials.kind === "pattern"
      ? splitSerial(patternSerial(serials, 0))
      : { series: LISTED_SERIES, number: 0 };
  return {
    record: idText(kind, id),
    batch: idText(kind, batch),
    depth: state.get(lotDepths, id) ?? 0,
    series,
    low: number + (ranges[0]?.first ?? 0),
    high: number + (ranges.at(-1)?.last ?? 0),
  };
}

function ownedRows(
  state: StateView,
  goods: Goods,
  version: Id<"vers">,
  company: Id<"acct">,
  isStock: boolean,
): readonly NewRow[] {
  const range = rangeOf(state, goods);
  if (range === undefined) return [];
  const { series, batch, low, record } = range;
  const key = `${series || batch} ${`${low}`.padStart(PATTERN_MAX.digits, "0")} ${record}`;
  return [
    {
      ...range,
      company: accountText(company),
      version: versionText(version),
      stock_key: isStock ? key : undefined,
    },
  ];
}

export const SERIAL_ROWS: readonly RowRule[] = [
  rowRule("lot", lots, ({ owner, version, positions }, { state, id }) =>
    version && positions
      ? { details: { serials: ownedRows(state, { kind: "lot", id }, version, owner, positions.length > 0) } }
      : {},
  ),
  rowRule("unit", units, ({ owner, maker, version, status }, { state, id }) => {
    const rowsFor = (company: Id<"acct">, isStock: boolean) =>
      ownedRows(state, { kind: "unit", id }, version, company, isStock);
    const owned = owner ? rowsFor(owner, status === "MADE" || status === "LIVE") : [];
    const isWithMaker = owner !== undefined && accountText(owner) === accountText(maker);
    return { details: { serials: isWithMaker ? owned : [...owned, ...rowsFor(maker, false)] } };
  }),
];

const exitRows = eventRows(
  ["shipment.itemReceived", "unit.accepted", "unit.installed"],
  (event, { state, ...when }) => {
    const exit = (goods: Goods, company: Id<"acct">, customer?: Id<"acct">, target?: string) => {
      const range = rangeOf(state, goods);
      return range
        ? [
            {
              ...when,
              ...range,
              company: accountText(company),
              customer: customer && accountText(customer),
              target,
            },
          ]
        : [];
    };
    if (event.kind === "shipment.itemReceived") {
      const goods: Goods = event.lot ? { kind: "lot", id: event.lot } : event.goods;
      return event.accepted === 0
        ? []
        : exit(goods, event.sender, event.receiver, idText("ship", event.shipment));
    }
    const unit: Goods = { kind: "unit", id: event.unit };
    if (event.kind === "unit.installed") {
      return exit(unit, event.owner, undefined, idText("unit", event.into));
    }
    return event.what === "custody" ? [] : exit(unit, event.from, event.to);
  },
);

const RANGE_COLUMNS = `record TEXT NOT NULL, company TEXT NOT NULL, batch TEXT NOT NULL, depth INTEGER NOT NULL,
  series TEXT NOT NULL, low INTEGER NOT NULL, high INTEGER NOT NULL`;

function rangeIndexes(table: string) {
  return {
    [`${table}_by_number`]: "(company, series, low, high)",
    [`${table}_by_list`]: `(company, batch) WHERE series = '${LISTED_SERIES}'`,
  };
}

export const SERIAL_TABLES: readonly Table[] = [
  {
    name: "serials",
    columns: `${RANGE_COLUMNS}, version TEXT NOT NULL, stock_key TEXT, PRIMARY KEY (record, company)`,
    indexes: {
      ...rangeIndexes("serials"),
      serials_in_stock: "(company, stock_key) WHERE stock_key IS NOT NULL",
    },
    recordColumn: "record",
  },
  {
    name: "serial_exits",
    columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, ${RANGE_COLUMNS},
      customer TEXT, target TEXT, PRIMARY KEY (height, position)`,
    indexes: { ...rangeIndexes("serial_exits"), serial_exits_by_record: "(record, company, height)" },
    isHistory: true,
    rowsOf: exitRows,
    withoutRowid: true,
  },
];
