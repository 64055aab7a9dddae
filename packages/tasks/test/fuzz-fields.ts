/** Fuzz targets for the text and the JSON files that tasks take as input. */
import { InputError } from "@touchmark/client";
import { type Prng, utf8ToBytes } from "@touchmark/core";
import { loadAllTasks } from "../../../test/support/all-tasks.ts";
import { jsonFile, parser, randomJson, type Target } from "../../../test/support/fuzz/target.ts";
import { offlineClient } from "../../../test/support/offline-client.ts";
import { networkSchema, parseNetworkFile } from "../src/domains/governance/network-file.ts";
import { founderFile, parseFounderRequest, requestFile } from "../src/domains/governance/operator-request.ts";
import { parseReadings, signedReadingSchema } from "../src/domains/service/meters.ts";
import { keyRequestSchema, parseKeyRequest } from "../src/fields/key-requests.ts";
import type { FieldContext } from "../src/runtime/field.ts";

const client = offlineClient();
const OFFLINE = new InputError("no ledger", "");
const context: FieldContext = {
  client,
  valueOf: () => Promise.reject(OFFLINE),
  currency: () => Promise.resolve({ code: "EUR", decimals: 2 }),
  lookUp: () => Promise.reject(OFFLINE),
  choices: [],
};

const kinds = new Set(
  (await loadAllTasks()).flatMap((task) => Object.values(task.input).map((it) => it.kind)),
);
const fields = [...kinds]
  .filter((it) => !["file", "flag", "choice", "provided"].includes(it.control.kind))
  .map((kind) => parser(kind.argument, [], (text) => kind.parse([text], context)));
const ENTRIES = ["A=5kg at 0.12 by 14d", "hours=10/30d", "t=-2..8.5", "DE=4:3", "a=10%"];
/** Each case goes to every field. */
const FIELDS_WEIGHT = 16;

async function parseInEveryField(bytes: Uint8Array, prng: Prng): Promise<boolean> {
  return (await Promise.all(fields.map((it) => it.accepts(bytes, prng)))).includes(true);
}

export const FIELD_TARGETS: readonly Target[] = [
  {
    name: "task-fields",
    sample: (prng) => utf8ToBytes(prng.pick(ENTRIES)),
    accepts: parseInEveryField,
    weight: FIELDS_WEIGHT,
    // A pattern whose dots stop at the line break would try every combination of separators.
    worstCases: [`${"=1 at 1 by ".repeat(1_000)}\n1`],
  },
  jsonFile("network-file", (prng) => randomJson(prng, networkSchema), parseNetworkFile),
  jsonFile(
    "founder-request",
    (prng) => (prng.chance(0.5) ? randomJson(prng, founderFile) : randomJson(prng, requestFile)),
    (json) => parseFounderRequest(json, "a"),
  ),
  jsonFile(
    "key-request",
    (prng) => randomJson(prng, keyRequestSchema()),
    (json) => parseKeyRequest("registration", json),
  ),
  jsonFile(
    "meter-readings",
    (prng) => randomJson(prng, signedReadingSchema),
    (json) => parseReadings(`${JSON.stringify(json)}\n`),
  ),
];
