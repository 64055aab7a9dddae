import {
  choiceParameter,
  integerParameter,
  listStock,
  requiredText,
  TRACE_DIRECTIONS,
  tracedQuantity,
  traceNode,
} from "@touchmark/api";
import { optional, text, toJson, tuple } from "@touchmark/core";
import { lots, unitName } from "@touchmark/state";
import { revisionsOf, TaskClient } from "@touchmark/tasks/internal";
import { CHAIN_GAPS, CHAIN_MOVEMENTS, traceGoods } from "@touchmark/tasks/internal/production";
import { arrayOf, LINE, type Operation, objectOf, operation, TEXT } from "../operation.ts";
import { outputOf } from "../output.ts";
import { companyList, type Domain, provenIn, reading } from "../reads.ts";

const TEXT_BYTES_MAX = 1_024;
const line = text(0, TEXT_BYTES_MAX);

const customerGoods = tuple({
  /** Absent for a customer outside the network. */
  customer: optional(line),
  name: line,
  product: line,
  quantity: optional(tracedQuantity),
  unit: optional(unitName),
});

function traceOperation(): Operation {
  const node = outputOf(traceNode.shape, "TracedRecord");
  const row = outputOf(customerGoods.shape, "CustomerGoods");
  const properties = {
    roots: arrayOf(TEXT),
    items: arrayOf(node.schema),
    customers: arrayOf(row.schema),
    isComplete: { type: "boolean" },
    warnings: arrayOf(TEXT),
  };
  return operation({
    ...reading("production", "trace", "getTrace", "Trace a batch to its customers or its suppliers"),
    description:
      "`items` has the records, with the edges between them. If `isComplete` is false, `warnings` says why, and `customers` has no quantities. The trace is not verified.",
    query: {
      goods: requiredText("A batch, serial, order or delivery-note number, or an id.", LINE),
      direction: choiceParameter("forward, to the customers, or backward.", TRACE_DIRECTIONS, "forward"),
      scope: choiceParameter("batch, or lot for only the named lot.", ["batch", "lot"], "batch"),
      limit: integerParameter("The most movements to follow.", {
        min: 1,
        max: CHAIN_MOVEMENTS.default,
        defaultValue: CHAIN_MOVEMENTS.default,
      }),
    },
    response: objectOf("Trace", properties, ["roots", "items", "isComplete", "warnings"]),
    async handle(call, { goods, scope, ...options }) {
      // Concurrent reads must not share an entry of the spool on disk.
      const client = new TaskClient({ ...call.client.options, spool: undefined, localKey: undefined });
      const found = await traceGoods(client, goods, { ...options, isSingleLot: scope === "lot" });
      const context = { client, reads: new Map() };
      const [items, customers]: [unknown[], unknown[]] = [[], []];
      for (const it of found.nodes.values()) items.push(await node.write(toJson(traceNode, it), context));
      for (const { customer, product, quantity, unit } of found.customers ?? []) {
        const value = {
          customer: customer.id,
          name: customer.name,
          product,
          quantity,
          unit: unit || undefined,
        };
        customers.push(await row.write(toJson(customerGoods, value), context));
      }
      return {
        roots: found.roots,
        items,
        customers: found.customers && customers,
        isComplete: found.gaps.length === 0,
        warnings: found.gaps.map((it) => CHAIN_GAPS[it]),
      };
    },
  });
}

export const productionDomain: Domain = {
  name: "production",
  reads: () => [
    companyList("production", "stock", "stock", listStock, {
      company: "owner",
      prove: provenIn(lots),
      omit: ["revisions"],
      resolve: (_, query) => Promise.resolve({ revisions: revisionsOf(query.get("part") ?? "") }),
    }),
    traceOperation(),
  ],
};
