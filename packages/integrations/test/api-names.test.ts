/** A concept has one name and one type in all inputs, results, reads and records. */
import { expect, test } from "vitest";
import { objectAt, textAt, valueAt } from "../../../test/support/unknown-values.ts";
import { taskAndReadRoutes } from "../src/tasks/integration.ts";

interface Use {
  readonly name: string;
  readonly path: string;
  readonly type: string | undefined;
  readonly format: string | undefined;
  readonly description: string | undefined;
  readonly properties?: unknown;
}

/** Words with two meanings, and what the one that is not a string means. */
const HOMONYMS = {
  accept: "the acceptance number of a sampling plan",
  amount: "the usage in a meter's highest rate",
  item: "the position on a delivery note",
  kit: "whether a task applies to a kit's file",
  limit: "the size of a page",
  status: "the HTTP status of a problem (RFC 9457)",
  total: "of a meter",
  value: "a measured value",
  version: "of the ledger's rules or a standard",
  wait: "seconds in a query, and whether a vote waits for the proposal",
  warranty: "the position among a unit's warranties",
};

const SYNONYMS =
  /^(?:qty|count|cost|sku|vendor|serialNumber|purchaseOrder|lotNumber|firm|includeProducts|sentAt|shippedAt|timestamp|date|expiry|expiresAt|expiresIn|validUntil|words|query|pageSize|license|organization)$|Qty$|^(?:part|lot|order|purchase|shipment|unit|participant|designer)Id$/;

function usesIn(schema: unknown, parent: string): readonly Use[] {
  const items = valueAt(schema, "items");
  if (items !== undefined) return usesIn(items, parent);

  return Object.entries(valueAt(schema, "properties") ?? {}).flatMap(
    ([name, property]: [string, unknown]) => {
      const use = {
        ...objectAt(property),
        name,
        path: `${parent}.${name}`,
        type: textAt(property, "type"),
        format: textAt(property, "format"),
        description: textAt(property, "description"),
      };
      return [use, ...usesIn(property, use.path)];
    },
  );
}

const routes = await taskAndReadRoutes();
const uses = routes.flatMap(({ id, query, body, response }) => {
  const parameters = Object.entries(query).map(([name, { schema, description }]) => [
    name,
    { ...schema, description },
  ]);
  return [{ properties: Object.fromEntries(parameters) }, body?.schema, response].flatMap((it) =>
    usesIn(it, id),
  );
});
// An object can expand an id, as `file` does in an upload, so only scalars are compared.
const scalars = uses.filter((it) => ["string", "integer", "number", "boolean"].includes(it.type ?? ""));
const pathsWhere = (isWrong: (use: Use) => boolean) => scalars.filter(isWrong).map((it) => it.path);

test("every task has its own result schema, which requires the results that are always present", () => {
  const results = uses.filter((it) => it.type === "object" && /^\w+\.result$/.test(it.path));
  expect(results.filter((it) => it.properties)).toHaveLength(routes.filter((it) => it.body).length);
  expect(results.find((it) => it.path === "orderAccept.result")).toMatchObject({
    properties: { licence: { type: "string" } },
    required: ["order", "status"],
  });
});

test("a name has one type, unless it is a listed homonym", () => {
  const examples = new Map<string, Record<string, string>>();
  for (const { name, type, path } of scalars)
    examples.set(name, { ...examples.get(name), [type === "integer" ? "number" : `${type}`]: path });
  const mixed = [...examples].filter(([, it]) => Object.keys(it).length > 1);
  expect(mixed.filter(([name]) => !(name in HOMONYMS))).toEqual([]);
  expect(mixed.map(([name]) => name).sort()).toEqual(Object.keys(HOMONYMS));
});

test("quantities and money are decimal strings, and basis points are integers", () => {
  expect(pathsWhere((it) => /(quantity|amount|price|fee)$/i.test(it.name) && it.type !== "string")).toEqual([
    "readServiceShowPlan.plan.meters.maxRate.amount",
  ]);
  expect(pathsWhere((it) => /minor units/.test(it.description ?? ""))).toEqual([]);
  expect(pathsWhere((it) => /bps/i.test(it.name) && it.type !== "integer")).toEqual([]);
});

test("a time is in ISO 8601, and its name says that it is a time", () => {
  const timeName = /^(?:at|since|until|deadline)$|(?:At|Since|Until|Deadline|By|Before)$/;
  expect(pathsWhere((it) => it.format === "date-time" && !timeName.test(it.name))).toEqual([]);
  expect(pathsWhere((it) => /^at$|At$/.test(it.name) && it.format !== "date-time")).toEqual([]);
});

test("names are in camel case, and use no synonym of the vocabulary", () => {
  expect(pathsWhere((it) => SYNONYMS.test(it.name) || !/^[a-z][A-Za-z\d]*$/.test(it.name))).toEqual([]);
});

test.each([
  ["batch", "a batch's id", /\.record\.batch$|^productionBatch(?:Amend|Inspect)\.|^readProductionDeviation/],
  ["number", "a part's, a timer's or a tracking number", /part|Timer|^orderShip/i],
  ["credit", "money", /^payCurrency|Contract|^shipment(?:Return|CorrectReceipt)\.|\.lines\.credit$/],
  ["order", "an order with escrow", /^(?!\w*(?:Shipment|Purchase|CreditNote))/i],
])("`%s` is only %s", (name, _, allowed) => {
  expect(pathsWhere((it) => it.name === name && !allowed.test(it.path))).toEqual([]);
});
