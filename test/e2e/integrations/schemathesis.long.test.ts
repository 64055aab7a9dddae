/** Schemathesis generates valid and invalid requests for the task and read routes of integration servers. */
import { randomUUID } from "node:crypto";
import { must } from "@touchmark/core";
import { taskAndReadRoutes } from "@touchmark/integrations";
import { afterAll, expect, test } from "vitest";
import { World } from "../../support/access-world.ts";
import { operatorDevnet } from "../../support/devnet.ts";
import { exampleRequests, type Route, requestOf, type Values } from "../../support/example-requests.ts";
import { Company } from "./support/company.ts";
import { type Generated, installSchemathesis, runSchemathesis, type Seed } from "./support/schemathesis.ts";

const { EXAMPLES = "10", PATHS = "." } = process.env;
/** Each has its own server, because no participant has all roles. */
const CALLERS =
  "mia sue cy ben ada max ivo certifier auditor bureau registrar bank financier operator-0".split(" ");
const ATTEMPTS_MAX = 6;
/** These tasks leave a record or a status that other tasks need. */
const PREPARING = /\/(?:create|invite|grant|appoint|offer|despatch|transfer|propose|change|sell|quarantine)$/;

const devnet = await operatorDevnet("manufacturing");
const companies = new Map<string, Company>();

afterAll(async () => {
  for (const it of companies.values()) await it.server.close();
  await devnet.stop();
});

function companyOf(caller: string): Company {
  return must(companies.get(caller), `the server of ${caller}`);
}

/** The first example that passes a dry run in the chain's current state, or else the first one. */
async function findRequest(route: Route) {
  const refused: { company: Company; values: Values; isAccepted: boolean }[] = [];
  for await (const { caller, values } of exampleRequests(devnet.actors, route, CALLERS)) {
    const [company, { path, json }] = [companyOf(caller), requestOf(route, values)];
    const { status, body } = await (json ? company.post(path, json) : company.get(path));
    expect(status, `${path} ${JSON.stringify(values)}`).toBeLessThan(500);
    if (status === 200)
      return { company, values: { ...values, acceptTerms: json && body.terms }, isAccepted: true };
    if (refused.push({ company, values, isAccepted: false }) === ATTEMPTS_MAX) break;
  }
  return refused[0] ?? { company: companyOf("mia"), values: {}, isAccepted: false };
}

test("generated tasks and reads cause no 5xx response, and every response fits the document", async () => {
  await installSchemathesis();
  await new World(devnet).prepare();
  for (const it of CALLERS) companies.set(it, await Company.start(devnet, it));
  const routes = new Map((await taskAndReadRoutes()).map((it) => [`${it.method} ${it.path}`, it]));
  for (const route of routes.values()) {
    if (route.body === undefined || !PREPARING.test(route.path)) continue;
    const { company, values, isAccepted } = await findRequest(route);
    if (isAccepted) await company.post(route.path, values);
  }
  const found = new Map<string, Awaited<ReturnType<typeof findRequest>>>();
  // The first request is the example. Random text names no record, so most others get the example's values.
  const seedOf = async ({ operation, number }: Generated): Promise<Seed> => {
    const route = routes.get(operation);
    if (route && number === 0) found.set(operation, await findRequest(route));
    const { company = companyOf("mia"), values = {} } = found.get(operation) ?? {};
    const seed = {
      url: company.server.url,
      headers: { authorization: `Bearer ${company.apiKey}`, "Idempotency-Key": randomUUID() },
      values: number % 10 === 9 ? undefined : values,
    };
    if (route?.body !== undefined)
      return {
        ...seed,
        query: { wait: 60, dryRun: `${number % 5 === 1}` },
        json: number === 0 ? values : undefined,
      };
    return number === 0 && !operation.endsWith("}") ? { ...seed, query: values } : seed;
  };
  const output = () => [...companies.values()].map((it) => it.server.output).join("");
  const share = await runSchemathesis(
    [
      ...[`${companyOf("mia").server.url}/v1/openapi.json`, "--include-path-regex", PATHS],
      ...["--phases", "fuzzing", "--max-examples", EXAMPLES],
    ],
    seedOf,
  ).finally(() => process.stdout.write(output()));
  // A task that fails after its response, or that is retried, shows only in the log.
  expect(output()).not.toMatch(/ failed: |Retrying/);
  expect(share).toBeGreaterThan(0.5);
});
