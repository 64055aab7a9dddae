import { shownField, shownJson } from "@touchmark/client/text";
import { loadAllTasks, withTaskNames } from "@touchmark/importer/internal/catalog";
import { catalog, orders, registry } from "@touchmark/state";
import { expect, test } from "vitest";
import { namesOperation } from "../support/guides/vocabulary.ts";

const tasks = await loadAllTasks();

test("no refusal, confirmation or approval names an operation", async () => {
  const advice = await Promise.all(
    catalog.refusals.map((it) => withTaskNames(it.advice, (task) => task.name.replaceAll(".", " "))),
  );
  expect(advice).toContain("Write it off with production lot write-off.");
  const texts = [
    ...advice,
    ...catalog.refusals.map((it) => it.message),
    ...registry.operations.flatMap((it) => [it.who, it.description.split(". ")[0] ?? ""]),
  ];
  expect(texts.filter(namesOperation)).toEqual([]);
});

test("no task for parts, stock or purchasing says version in its help or fields", () => {
  const texts = tasks
    .filter((it) => /^(?:part|import|purchase|shipment|production\.(?:batch|lot))\./.test(it.name))
    .flatMap(({ name, title, summary, details, input }) =>
      [
        title,
        summary,
        details,
        ...Object.entries(input).map(([key, it]) => `${key} ${it.options.label} ${it.options.hint}`),
      ].map((it) => `${name}: ${it}`),
    );
  expect(texts.filter((it) => /\bversions?\b/i.test(it))).toEqual([]);
});

test.each([
  [
    { kind: "batch.made", version: "v" },
    { kind: "batch.made", part: "v" },
  ],
  [
    { kind: "credit.issued", credit: "c" },
    { kind: "credit.issued", creditNote: "c" },
  ],
  [
    { kind: "batch.made", number: "B1" },
    { kind: "batch.made", batchNumber: "B1" },
  ],
  [
    { kind: "lot.split", part: "l" },
    { kind: "lot.split", into: "l" },
  ],
  [
    { kind: "recall.marked", subject: { kind: "version" } },
    { kind: "recall.marked", subject: { kind: "part" } },
  ],
  [
    { kind: "design.repriced", version: "v" },
    { kind: "design.repriced", version: "v" },
  ],
  [
    { kind: "upgrade.cancelled", upgrade: { kind: "ledger", version: 2 } },
    { kind: "upgrade.cancelled", upgrade: { kind: "ledger", version: 2 } },
  ],
])("the event %j is shown as %j", (event, shown) => {
  expect(shownJson(registry.eventSchema.shape, event)).toEqual(shown);
});

test("no two fields of an event or an operation are shown under one name", () => {
  for (const { shape } of [registry.eventSchema, registry.operationSchema])
    for (const [kind, fields] of Object.entries(shape.kind === "variant" ? shape.kinds : {})) {
      const names = Object.keys(fields).map((it) => shownField(fields, it));
      expect(names, kind).toEqual([...new Set(names)]);
    }
});

test("an order names a part or design in text, and keeps the ledger's field name for programs", () => {
  const [{ shape }, order] = [orders.value, { terms: { version: "v" } }];
  expect(shownJson(shape, order, "text")).toEqual({ terms: { "part or design": "v" } });
  expect(shownJson(shape, order)).toEqual(order);
});
