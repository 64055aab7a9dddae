/** Schemathesis generates valid and invalid requests from the OpenAPI document of a node with data. */
import { getOpenApi, streamEvents } from "@touchmark/api";
import { bytesToHex, must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Case, casesOf } from "../../support/access-cases.ts";
import { ANONYMOUS, OPERATOR, World } from "../../support/access-world.ts";
import { privateDevnet } from "../../support/devnet.ts";
import {
  type Generated,
  installSchemathesis,
  runSchemathesis,
  type Seed,
} from "../integrations/support/schemathesis.ts";

const { EXAMPLES = "25", PHASES = "coverage,fuzzing" } = process.env;

const devnet = await privateDevnet("manufacturing");
const world = new World(devnet);
let cases: ReadonlyMap<string, Case>;

beforeAll(async () => {
  await installSchemathesis();
  await world.prepare();
  cases = await casesOf(world);
});

afterAll(() => devnet.stop());

/** The first request of an operation is a valid one. Nine of ten others name an existing record. */
function seedOf({ operation, number }: Generated): Seed {
  const { path, more, init } = must(cases.get(operation), `the access case of ${operation}`);
  const paths = [path, ...more];
  const { pathname, searchParams } = new URL(`${paths[number % paths.length]}`, devnet.url);
  const segments = pathname.split("/");
  const values = Object.fromEntries(
    operation.split("/").flatMap((it, at) => (it.startsWith("{") ? [[it.slice(1, -1), segments[at]]] : [])),
  );
  if (number > 0) return number % 10 === 9 ? {} : { values };
  const body = init.body instanceof Uint8Array && { bytes: bytesToHex(init.body) };
  return { values, query: Object.fromEntries(searchParams), ...body };
}

async function credentialsOf(caller: string): Promise<Record<string, string>> {
  if (caller === ANONYMOUS || caller === OPERATOR) return world.credentials(caller);
  const { api } = await devnet.actors.as(caller);
  const { token } = await api.signIn(await devnet.actors.signer(caller));
  return { authorization: `Bearer ${bytesToHex(token)}` };
}

test.each([
  [OPERATOR, 0.8],
  ["cy", 0.5],
  [ANONYMOUS, 0.1],
])(
  "generated requests from %s cause no 5xx response and no restart, and every response fits the document",
  async (caller, successShareMin) => {
    const headers = await credentialsOf(caller);
    const args = [
      ...[devnet.url + getOpenApi.path, "--url", devnet.url, "--phases", PHASES, "--max-examples", EXAMPLES],
      // The response to a valid subscription never ends.
      ...["--exclude-path", streamEvents.path],
      ...Object.entries(headers).flatMap((it) => ["--header", it.join(":")]),
    ];
    expect(await runSchemathesis(args, seedOf)).toBeGreaterThan(successShareMin);
    const metrics = await (
      await fetch(`http://127.0.0.1:${devnet.actors.devnet.portBase + 3}/metrics`)
    ).text();
    expect(metrics).toContain("touchmark_service_restarts_total");
    expect(metrics).not.toMatch(/^touchmark_service_restarts_total\S* [1-9]/m);
    expect(metrics).not.toContain('touchmark_api_responses_total{status="5');
    const { status } = await fetch(`${devnet.url}/v1/status`, { headers });
    expect(status, "The token must outlast the run. Lower EXAMPLES, and vary SEED.").toBe(200);
  },
);
