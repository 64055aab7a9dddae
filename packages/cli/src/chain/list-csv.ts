/** `NOUN list --csv`, which prints every field of every record. */

import { PAGE_MAX } from "@touchmark/api";
import { allItems } from "@touchmark/client";
import { type CsvColumn, csvColumns, formatDecimal, shownField, shownJson } from "@touchmark/client/text";
import { Amount } from "@touchmark/core";
import { currencies, type ListedEntity } from "@touchmark/state";
import type { Session } from "../session/session.ts";
import type { JsonObject } from "../terminal/output.ts";

async function readDecimals({ api }: Session): Promise<ReadonlyMap<unknown, number>> {
  const items = await allItems((after) => api.list(currencies, { limit: PAGE_MAX, ...(after && { after }) }));
  return new Map(items.map((it) => [it.id, it.record.decimals]));
}

/** The names that the currency of a field can have, nearest first. */
function currencyNames(field: string): readonly string[] {
  const parents = field.split(".").slice(0, -1);
  const nested = parents.map((_, at) => `${parents.slice(0, at + 1).join(".")}.currency`).reverse();
  return [...nested, "currency", "terms.currency", "agreement.currency"];
}

/** An amount is a decimal number if its record names the currency. Otherwise the header states the unit. */
function amountColumn(
  column: CsvColumn,
  currency: CsvColumn | undefined,
  decimals: ReadonlyMap<unknown, number>,
): CsvColumn {
  if (currency === undefined) return { ...column, name: `${column.name}InMinorUnits` };
  const read = (row: unknown) => {
    const amount = column.read(row);
    const code = currency.read(row);
    if (typeof amount !== "number") return undefined;
    const places = decimals.get(code);
    return places === undefined ? `${amount} minor units` : formatDecimal(amount, places);
  };
  return { ...column, read };
}

/** A column for each field of the record, under the name and in the form that users see. */
function recordColumns({ value: { shape } }: ListedEntity): readonly CsvColumn[] {
  return csvColumns(shape).map(
    (column): CsvColumn => ({
      ...column,
      name: shape.kind === "tuple" ? shownField(shape.fields, column.name) : column.name,
      read: (row) => {
        const cell = column.read(row);
        return column.shape.kind === "list" && Array.isArray(cell) ? shownJson(column.shape, cell) : cell;
      },
    }),
  );
}

/** `leading` names the text fields that each row has in addition to the record's. */
export async function printRecordsAsCsv(
  session: Session,
  entity: ListedEntity,
  leading: readonly string[],
  pages: AsyncIterable<readonly JsonObject[]>,
): Promise<void> {
  const text = { kind: "text", min: 0, max: 0 } as const;
  const all = [...leading.flatMap((it) => csvColumns(text, [it])), ...recordColumns(entity)];

  const isAmount = (it: CsvColumn) => it.shape === Amount.schema.shape;
  const decimals = all.some(isAmount) ? await readDecimals(session) : new Map<unknown, number>();
  const currencyOf = ({ name }: CsvColumn) =>
    (entity.path === currencies.path ? ["id"] : currencyNames(name))
      .map((wanted) => all.find((it) => it.name === wanted))
      .find((it) => it !== undefined);
  const columns = all.map((it) => (isAmount(it) ? amountColumn(it, currencyOf(it), decimals) : it));

  for await (const rows of pages) {
    const cells = rows.map((row) => Object.fromEntries(columns.map((it) => [it.name, it.read(row)])));
    session.out.list(
      columns.map((it) => it.name),
      cells,
      "",
    );
  }
}
