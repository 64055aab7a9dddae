import type { Json } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { epcisEventsOf, validateEpcisDocument } from "../../src/epcis/document.ts";
import { isJsonArray, isJsonObject, type JsonObject } from "../../src/epcis/json.ts";
import { usesTouchmarkNamespace } from "../../src/epcis/namespaces.ts";
import { examples, isAbsent, schemaErrors } from "./conformance-data.ts";

const TIME = { eventTime: "2027-01-31T12:00:00Z", eventTimeZoneOffset: "+00:00" };
const EVENT = { type: "ObjectEvent", ...TIME, action: "ADD", epcList: ["urn:example:1"] };

function documentOf(event: Json, context: Json = "https://example.com/context"): JsonObject {
  const head = {
    "@context": context,
    type: "EPCISDocument",
    schemaVersion: "2.0",
    creationDate: TIME.eventTime,
  };
  return { ...head, epcisBody: { eventList: [event] } };
}

const REPLACEMENTS: readonly Json[] = [
  ...[null, 7, true, "", "not a URI", "urn:example:x", "urn:example:%zz", "urn:epcglobal:cbv:disp:active"],
  ...["https://gs1.org/voc/Mass", "2027-02-29T12:00:00Z", "2028-02-29T12:00:00Z", "2027-01-31T12:00:00"],
  ...["+14:01", "ADD", "DELETE", "AggregationEvent", "TransactionEvent", "shipping", "KGM"],
  [],
  {},
  ["urn:example:x", "urn:example:x"],
];

/** Yields copies with one value removed, replaced or added. The value at a path is replaced only once. */
function* mutations(value: Json, path: string, seen: Set<string>): Generator<Json> {
  if (isJsonArray(value))
    for (const [index, item] of value.entries())
      for (const changed of mutationsAt(item, `${path}[]`, seen)) yield value.with(index, changed);
  if (!isJsonObject(value)) return;
  const parent = `${path}${"eventTime" in value ? value["type"] : ""}`;
  for (const [name, child] of Object.entries(value).filter((it) => !it[0].includes(":"))) {
    const { [name]: _, ...others } = value;
    // Whether a field is required depends on the fields next to it.
    yield others;
    // Sensor data has the same rules in every event type.
    const childPath = name === "sensorElementList" ? name : `${parent}.${name}`;
    for (const changed of mutationsAt(child, childPath, seen)) yield { ...others, [name]: changed };
  }
}

function* mutationsAt(value: Json, path: string, seen: Set<string>): Generator<Json> {
  if (!seen.has(path)) {
    seen.add(path);
    yield* REPLACEMENTS;
    if (isJsonObject(value))
      yield* [
        { ...value, unknown: 1 },
        { ...value, "example:unknown": 1 },
      ];
  }
  yield* mutations(value, path, seen);
}

describe.skipIf(isAbsent)("third-party documents", () => {
  test("all 24 valid documents are accepted and all 10 invalid ones are rejected", () => {
    const accepted = (directory: "valid" | "invalid") =>
      examples(directory).map((it) => validateEpcisDocument(it.json).length === 0);
    expect(accepted("valid")).toEqual(Array(24).fill(true));
    expect(accepted("invalid")).toEqual(Array(10).fill(false));
  });

  test("on mutated documents the validator agrees with GS1's schema, but also requires namespaces", () => {
    const seen = new Set<string>();
    const stride = sampleSize({ quick: 7, full: 1 });
    let index = 0;
    const counts = { valid: 0, invalid: 0 };
    const sources = [
      ...examples("valid"),
      ...examples("event-hash").filter((it) => it.name.includes("Query")),
    ];
    for (const { name, json } of sources)
      for (const mutant of mutations(json, "", seen)) {
        if (index++ % stride !== 0) continue;
        const problems = validateEpcisDocument(mutant);
        const errors = schemaErrors("EPCIS-Document", mutant);
        const isOnlyStricter =
          errors.length === 0 && problems.every((it) => it.includes("needs a namespace"));
        if (!isOnlyStricter && (errors.length === 0 || problems.length === 0))
          expect.fail(`${name}: the validator found [${problems}], and the schema [${errors}]`);
        counts[errors.length === 0 ? "valid" : "invalid"]++;
      }
    expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan(1_000 / stride);
  });
});

test.each<[string, Json, string]>([
  [
    "an ilmd field without a namespace",
    { ...EVENT, ilmd: { lot: "A" } },
    'ilmd has the field "lot", which needs',
  ],
  ["a misspelt field", { ...EVENT, bizstep: "shipping" }, 'has the field "bizstep", which needs a namespace'],
  ["a CBV URN", { ...EVENT, bizStep: "urn:epcglobal:cbv:bizstep:shipping" }, 'must be written as "shipping"'],
  [
    "a date that does not exist",
    { ...EVENT, eventTime: "2027-02-30T00:00:00Z" },
    "eventList[0].eventTime must",
  ],
  ["deep nesting", JSON.parse(`${"[".repeat(50_000)}${"]".repeat(50_000)}`), "more than 32 levels"],
  ["a bad field in a custom event", { ...EVENT, type: "example:Event", bizStep: "x" }, "bizStep must be"],
  ["a number out of range", { ...EVENT, "a:b": JSON.parse("1e999") }, "out of range"],
  ["a very long name", { ...EVENT, [`a:${"b".repeat(300)}`]: 1 }, "field name of more than 256"],
  ["a very long namespace", { ...EVENT, "@context": { a: `urn:${"b".repeat(300)}` } }, "namespace of more"],
  ["a very large context", { ...EVENT, "@context": Array(1_000).fill("urn:example:x") }, "@context of more"],
  ["too many values", { ...EVENT, "a:b": Array(100_000).fill(0) }, "more than 100000 values"],
])("%s is rejected with its reason", (_, event, problem) => {
  expect(validateEpcisDocument(documentOf(event))).toEqual([expect.stringContaining(problem)]);
});

test("an event cannot use the ledger's namespace under any prefix", () => {
  const uses = (fields: JsonObject, context?: Json) =>
    epcisEventsOf(documentOf({ ...EVENT, ...fields }, context)).some(usesTouchmarkNamespace);
  expect(uses({ "touchmark:height": 1 })).toBe(true);
  expect(uses({ "urn:touchmark:epcis:height": 1 })).toBe(true);
  expect(uses({ ilmd: { "t:serial": "1" } }, { t: "urn:touchmark:epcis:" })).toBe(true);
  expect(uses({ "t:epcis:height": 1 }, { t: { "@id": "urn:touchmark:" } })).toBe(true);
  expect(uses({}, { touchmark: "urn:example:" })).toBe(true);
  expect(uses({ epcList: ["urn:touchmark:unit1abc"], "t:height": 1 }, { t: "urn:example:" })).toBe(false);
});
