import { ID_BYTES, idToText, toId } from "@touchmark/core";
import { importParts } from "@touchmark/importer";
import { bids } from "@touchmark/state";
import { setBill } from "@touchmark/tasks/parts";
import { createPurchase } from "@touchmark/tasks/purchasing";
import { expect, test } from "vitest";
import { offlineClient } from "../../../test/support/offline-client.ts";
import { DOMAINS_WITH_READS } from "../src/tasks/domains.ts";
import { inputOf } from "../src/tasks/input.ts";
import { outputOf } from "../src/tasks/output.ts";
import { readOperations } from "../src/tasks/reads.ts";

const line = { part: "PIN-8", quantity: "500" };
const order = { reference: "P1", supplier: "sue", lines: [line] };

test("objects become the texts that the fields parse, whatever the order of their members", () => {
  const lines = [{ due: "2027-02-01", price: "0.12", ...line }];
  expect(inputOf(createPurchase).read({ ...order, lines, currency: null }, "")).toMatchObject({
    lines: ["PIN-8=500 at 0.12 by 2027-02-01"],
    currency: [],
  });
  const bill = { part: "A", lines: [{ ...line, substitutes: ["B", "C"], maxQuantity: "510" }], optional: [] };
  expect(inputOf(setBill).read(bill, "")).toMatchObject({ lines: ["PIN-8|B|C=500..510"], optional: [] });
});

test.each([
  ["body", []],
  ["constructor", { ...order, constructor: "x" }],
  ["supplier", { ...order, supplier: "" }],
  ["reference", { ...order, reference: "\ud800" }],
  ["payment", { ...order, payment: "cash" }],
  ["hidesPrices", { ...order, hidesPrices: "yes" }],
  ["lines", { ...order, lines: [] }],
  ["lines[0].price", { ...order, lines: [{ ...line, price: 0.1 }] }],
  ["lines[1].quantity", { ...order, lines: [line, { ...line, quantity: "5 at 0" }] }],
])("invalid input names the field %s", (field, body) => {
  expect(() => inputOf(createPurchase).read(body, "")).toThrow(
    expect.objectContaining({ status: 400, field }),
  );
});

test.each(["/etc/passwd", { name: "/etc/passwd" }, { preset: "/etc/passwd" }, { url: "http://localhost" }])(
  "the file %j is refused",
  (file) => expect(() => inputOf(importParts).read({ file }, "")).toThrow(/^file/),
);

test("every kind of record has the read scope of a domain", () => {
  const general = readOperations(DOMAINS_WITH_READS, []).filter((it) => it.scopes[0] === "tasks:read");
  expect(general.map((it) => it.path)).toEqual([]);
});

test("a bid has decimal amounts in the currency of its RFQ", async () => {
  const rfq = idToText("rfq", toId("rfq", new Uint8Array(ID_BYTES)));
  const reads = new Map<unknown, Promise<unknown>>([
    [rfq, Promise.resolve({ agreement: { currency: "EUR" } })],
    ["EUR", Promise.resolve({ decimals: 2 })],
  ]);
  const context = { client: offlineClient(), reads };
  const bid = await outputOf(bids.value.shape, "").write({ rfq, fee: 5, quote: { unitPrice: 250 } }, context);
  expect(bid).toEqual({ rfq, fee: "0.05", quote: { unitPrice: "2.50" } });
});
