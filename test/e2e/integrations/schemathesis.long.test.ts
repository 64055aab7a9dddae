/** Schemathesis generates valid and invalid requests for every operation of an integration server. */
import { randomUUID } from "node:crypto";
import type { JsonSchema } from "@touchmark/api";
import { taskAndReadRoutes } from "@touchmark/integrations";
import { catalog, hasColumns } from "@touchmark/state";
import type { Control } from "@touchmark/tasks/internal";
import { loadAllTasks } from "@touchmark/tasks/internal/domains";
import { afterAll, expect, test } from "vitest";
import { privateDevnet } from "../../support/devnet.ts";
import { Company } from "./support/company.ts";
import { type Generated, installSchemathesis, runSchemathesis, type Seed } from "./support/schemathesis.ts";

const { EXAMPLES = "10", PATHS = "." } = process.env;

const devnet = await privateDevnet("manufacturing");
const mia = await Company.start(devnet, "mia", { init: "--limit 500", ending: "kill" });

afterAll(async () => {
  await mia.server.close();
  await devnet.stop();
});

const SAMPLES: Partial<Record<Control["kind"], unknown>> = {
  participant: "sue",
  money: "1.50",
  currency: "EUR",
  duration: "2d",
  number: 1,
  file: { name: "a.csv", text: "number,quantity\nA,1\n" },
};

/** Valid values, by path and field. */
async function knownValues() {
  await mia.task("part/create", { number: "NUT" });
  const { lot } = await mia.task("production/lot/import", { part: "NUT", quantity: "90" });
  const lines = [{ part: "NUT", quantity: "5" }];
  await mia.task("purchase/create", { reference: "P1", supplier: "Acme", lines });
  await mia.task("shipment/despatch", { reference: "D1", to: "sue", lots: [{ lot, quantity: "5" }] });
  const byArgument: Record<string, unknown> = { part: "NUT", lot, quantity: "2", "part=quantity": lines[0] };
  const known: Record<string, object> = {};
  const ids = new Map<string, string | undefined>();
  for (const { path } of catalog.entities.filter(hasColumns)) {
    const { status, body } = await mia.get(`/v1/records/${path}`);
    expect(status, path).toBe(200);
    ids.set(path, body.items[0]?.id);
    known[`/v1/records/${path}/{reference}`] = { reference: ids.get(path) };
  }
  for (const { name, input } of await loadAllTasks()) {
    const values = Object.entries(input).map(([field, { kind, options }]) => {
      const { control } = kind;
      const sample = control.kind === "record" ? ids.get(control.entity.path) : SAMPLES[control.kind];
      const value = byArgument[kind.argument] ?? sample;
      return [field, value && options.isList ? [value] : value];
    });
    known[`/v1/tasks/${name.replaceAll(".", "/")}`] = Object.fromEntries(values);
  }
  const byName: Record<string, unknown> = { ...byArgument, participant: "mia" };
  for (const { path, query } of await taskAndReadRoutes())
    if (path.startsWith("/v1/reads/"))
      known[path] = Object.fromEntries(Object.keys(query).map((it) => [it, byName[it] ?? ids.get(`${it}s`)]));
  return known;
}

/** A value with only the required fields, which takes as many of them as it can from `known`. */
function smallest(
  { type, enum: names, minimum = 1, items, properties, required = [] }: JsonSchema,
  known: object = {},
): unknown {
  if (Array.isArray(names)) return names[0];
  if (type === "array") return [smallest(Object(items))];
  if (type === "integer" || type === "number") return Math.max(1, Number(minimum));
  if (type !== "object") return type === "boolean" ? true : "1";
  const fields: readonly string[] = Object(required);
  return Object.fromEntries(fields.map((it) => [it, Object(known)[it] ?? smallest(Object(properties)[it])]));
}

test("generated tasks and reads cause no 5xx response, and every response fits the document", async () => {
  await installSchemathesis();
  const known = await knownValues();
  const routes = new Map((await taskAndReadRoutes()).map((it) => [`${it.method} ${it.path}`, it]));
  // Random text names no record, so nine of ten requests get existing ones, and reach the task's own code.
  const seedOf = ({ operation, number }: Generated): Seed => {
    const values = number % 10 === 9 ? undefined : known[operation.replace(/^\w+ /, "")];
    const { body, query = {} } = routes.get(operation) ?? {};
    if (body !== undefined)
      return {
        values,
        headers: { "Idempotency-Key": randomUUID() },
        query: { wait: 60, dryRun: `${number % 5 === 1}` },
        json: number === 0 ? smallest(body.schema, values) : undefined,
      };
    if (number > 0) return { values };
    const required = Object.entries(query).filter(([, it]) => it.isRequired);
    return {
      values,
      query: Object.fromEntries(
        required.map(([name, it]) => [name, Object(values)[name] ?? smallest(it.schema)]),
      ),
    };
  };
  await runSchemathesis(
    [
      ...[`${mia.server.url}/v1/openapi.json`, "--header", `authorization:Bearer ${mia.apiKey}`],
      ...["--include-path-regex", PATHS, "--phases", "fuzzing", "--max-examples", EXAMPLES],
    ],
    seedOf,
  ).finally(() => process.stdout.write(mia.server.output));
  // A task that fails after its response, or that is retried, shows only in the log.
  expect(mia.server.output).not.toMatch(/ failed: |Retrying/);
});
