import { getReceiptProof, getTransaction, proofResponse, threadResponse } from "@touchmark/api";
import type { Schema } from "@touchmark/core";
import { expect, test } from "vitest";
import { fromResponseJson } from "../src/http/response-json.ts";

/** Parses a response of only one field, with an unknown field beside it. */
function parseField(schema: Schema<unknown>, name: string, json: unknown): string {
  const field =
    (schema.shape.kind === "tuple" && schema.shape.fields[name]) || expect.fail(`no field ${name}`);
  const shape = { kind: "tuple", fields: { [name]: field } } as const;
  return `${fromResponseJson({ ...schema, shape }, { added: 1, [name]: json })}`;
}

test.each<[string, Schema<unknown>, unknown]>([
  ["finality", proofResponse, { more: 1 }],
  ["transaction", getTransaction.response.schema, { more: 1 }],
  ["events", getTransaction.response.schema, [{ kind: "currency.paused", more: 1 }]],
  ["header", getReceiptProof.response.schema, { more: 1 }],
  ["receipt", getReceiptProof.response.schema, { more: 1 }],
  ["items", threadResponse, [{ more: 1 }]],
])("N-81 an unknown field is ignored beside the hashed value %s, but not in it", (name, schema, json) => {
  expect(parseField(schema, name, json)).toMatch(/^JSON_UNKNOWN_FIELD path=\S+\.more/);
});
