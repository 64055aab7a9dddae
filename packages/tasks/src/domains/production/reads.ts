import { listStock, type Period, SEARCH_PAGE_MAX, STOCK_STATUSES, type StockLot } from "@touchmark/api";
import { decimalQuantity, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import {
  deviations,
  MACHINE_CONDITIONS_MAX,
  type Machine,
  machineConditions,
  machines,
} from "@touchmark/state";
import { read } from "../../declarations/read.ts";
import { PERIOD_FIELDS, pageFields, subjectField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { batchField } from "../../fields/production.ts";
import { resolveVersion } from "../../records/design-lookup.ts";
import { withItemNames } from "../../records/lot-items.ts";
import { resolvePreferred } from "../../records/names.ts";
import { revisionsOf } from "../../records/part-lookup.ts";
import { describeWarning, readWarnings, warningsOf } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { BATCH_STATUSES, totalsOf } from "./lists.ts";

export * from "./lists.ts";
export * from "./lot-page.ts";
export * from "./serial-reads.ts";

const STOCK_ROWS = { default: 100, max: 100_000 };

interface StockQuery extends Period {
  readonly owner: Id<"acct">;
  readonly part: Id<"vers"> | undefined;
  readonly revisions: "one" | "all";
  readonly batchNumber: string | undefined;
  readonly status: (typeof STOCK_STATUSES)[number] | undefined;
}

/** Reads on until a further batch starts, so that a page never has only some of a batch's lots. */
async function readStock(client: TaskClient, query: StockQuery, limit: number, cursor: string | undefined) {
  const found = new Map<string, StockLot[]>();
  let after = cursor;
  do {
    const page = await client.api.call(listStock, { ...query, after, limit: SEARCH_PAGE_MAX });
    for (const it of page.items) found.set(it.batchKey, [...(found.get(it.batchKey) ?? []), it]);
    after = page.next;
  } while (after !== undefined && found.size <= limit);
  const next = found.size > limit ? [...found.keys()][limit - 1] : undefined;
  return { batches: [...found.values()].slice(0, limit), next };
}

export const showStock = read({
  name: "production.stock",
  summary: "List your stock, with one row for each part and batch",
  examples: ["--as mia", "--part SPACER-8 --status QUARANTINED --as mia"],
  input: {
    part: field
      .text(
        "Part",
        "Only this part or design, and the suppliers' parts mapped to it. A number alone covers all revisions",
      )
      .optional(),
    batchNumber: field.text("Batch", "Only this batch number, or this raw material").optional().flag("batch"),
    status: field.choice("Status", "Only the goods with this status", STOCK_STATUSES).optional(),
    ...PERIOD_FIELDS,
    ...pageFields("batches", STOCK_ROWS.default, STOCK_ROWS.max),
  },
  async load(client, { part, batchNumber, status, since, until, limit, cursor }) {
    const version = part === undefined ? undefined : await resolveVersion(client, part);
    const revisions = revisionsOf(part ?? "");
    const query = { owner: await client.me(), part: version?.id, revisions, batchNumber, status } as const;
    const { batches, next } = await readStock(client, { ...query, since, until }, limit, cursor);

    const idsOf = (all: readonly StockLot[]) => all.map((it) => idToText("lot", it.id));
    const warnings = await readWarnings(client.api, idsOf(batches.flat()));
    const rows = batches.map((all) => {
      const stock = all.toSorted((a, b) => Number(a.record.registeredAt - b.record.registeredAt));
      const { id, number, record } = must(stock[0], "a batch's oldest lot");
      const { version: ofPart, class: material, unit } = record;
      return {
        id,
        number,
        version: ofPart,
        material,
        unit,
        lots: stock.map((it) => it.id),
        ...totalsOf(stock.map((it) => ({ ...it.record, unaccounted: it.unaccounted }))),
        warnings: warningsOf(warnings, idsOf(stock)),
        isUnchecked: stock.some((it) => it.isUnchecked),
      };
    });

    const order = new Intl.Collator("en", { numeric: true });
    const items = (await withItemNames(client, rows)).toSorted(
      (a, b) => order.compare(a.item, b.item) || order.compare(a.number ?? "", b.number ?? ""),
    );
    return { items, next };
  },
  isProven: false,
  output: (out) => ({
    items: out.table(
      "Stock",
      (it) => it.items,
      (row) => {
        const ifAny = (label: string, name: "reserved" | "held" | "inTransit" | "unaccounted") =>
          row.quantity(label, (it) => (it[name] === 0 ? undefined : [it[name], it.unit]));
        return {
          item: row.text("Item", (it) => it.item),
          batchNumber: row.text("Batch", (it) => it.number),
          left: row.quantity("Left", (it) => [it.left, it.unit]),
          reserved: ifAny("Reserved", "reserved"),
          leftAmount: row
            .text("Left amount", (it) => decimalQuantity(it.left, it.unit).amount)
            .only("csv", "json"),
          reservedAmount: row
            .text("Reserved amount", (it) => decimalQuantity(it.reserved, it.unit).amount)
            .only("csv", "json"),
          unit: row.text("Unit", (it) => decimalQuantity(it.left, it.unit).unit).only("csv", "json"),
          status: row.status(BATCH_STATUSES, (it) => it.status),
          onHold: ifAny("On hold", "held").optional(),
          inTransit: ifAny("In transit", "inTransit").optional(),
          unaccounted: ifAny("Unaccounted for", "unaccounted").optional(),
          lot: row.reference(
            "First lot",
            "lot",
            (it) => it.id,
            (it) => shortId("lot", it.id),
          ),
          lots: row.ids("Lots", "lot", (it) => it.lots).only("json"),
          warnings: row
            .texts("Warnings", ({ warnings, isUnchecked }) => [
              ...warnings.map(describeWarning),
              ...(isUnchecked ? ["Possibly missing"] : []),
            ])
            .optional(),
        };
      },
      "No stock matches.",
    ),
    ...out.page((it) => it),
  }),
});

export const showDeviation = read({
  name: "production.deviation.show",
  summary: "Show why a batch differs from its bill, as its maker or the part's owner",
  examples: ["LOT-3600 --as max"],
  input: { batch: batchField().positional() },
  load: async (client, { batch: id }) => ({ latest: await client.get(deviations, { kind: "batch", id }) }),
  isProven: true,
  output: (out) => ({
    reason: out.text("Reason", (it) => it.latest?.reason),
    by: out.participant("Recorded by", (it) => it.latest?.by),
    recordedAt: out.time("Recorded", (it) => it.latest?.at),
    notes: out.notes("", (it) => [
      it.latest === undefined && "No deviation was recorded for this batch itself.",
    ]),
  }),
});

/** Among machines with the same serial number, the caller's current one is preferred. */
export async function resolveOwnMachine(client: TaskClient, text: string) {
  const me = await client.me();
  const isMine = (it: Machine) => it.status !== "RETIRED" && equalBytes(it.owner, me);
  return await resolvePreferred(client, machines, text, isMine);
}

const OLDER_CONDITIONS = `The ledger keeps the last ${MACHINE_CONDITIONS_MAX} reports. The chain's events have the older ones.`;

export const listMachineConditions = read({
  name: "production.machine.conditions",
  summary: "Show the latest warnings and faults that your machine reported",
  details: `${OLDER_CONDITIONS} The report that was recorded last comes first, whatever its time of observation.`,
  examples: ["mia-printer --as mia"],
  input: { machine: subjectField(machines, "The machine's serial number or id", resolveOwnMachine) },
  async load(client, { machine }) {
    const { owner } = await client.require(machines, machine);
    return (await client.get(machineConditions, { machine, owner })) ?? [];
  },
  isProven: true,
  output: (out) => ({
    items: out.table(
      "Conditions",
      (reports) => reports.toReversed(),
      (row) => ({
        observedAt: row.time("Observed", (it) => it.observedAt),
        level: row.text("Level", (it) => it.level),
        code: row.text("Code", (it) => it.code),
        text: row.text("Text", (it) => it.text),
      }),
      "The machine has reported no conditions.",
    ),
    notes: out.notes("", (reports) => [reports.length === MACHINE_CONDITIONS_MAX && OLDER_CONDITIONS]),
  }),
});
