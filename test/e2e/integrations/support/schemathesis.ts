/** Installs Schemathesis from PyPI, and runs it. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect } from "vitest";
import { scratchDirectory, scratchFile } from "../../../support/devnet.ts";
import { listeningPort } from "../../../support/ports.ts";

const { SEED = "1", PYTHON = "python3", VITEST_POOL_ID } = process.env;
/** One for each worker, because two test files can install at the same time. */
const ENVIRONMENT = join(tmpdir(), `touchmark-schemathesis-${VITEST_POOL_ID}`);
const BINARY = join(ENVIRONMENT, "bin/schemathesis");
const OUTPUT_BYTES_MAX = 64 * 2 ** 20;
/** The statuses in a task's 2xx response, the best first. */
const TASK_OUTCOMES = ["succeeded", "running", "awaiting_approval", "requires_signature", "dry_run"];

const execute = promisify(execFile);

export async function installSchemathesis(): Promise<void> {
  if (existsSync(BINARY)) return;
  await execute(PYTHON, ["-m", "venv", ENVIRONMENT]);
  await execute(join(ENVIRONMENT, "bin/pip"), ["install", "--quiet", "schemathesis==4.32.*"]);
}

/** A generated request, before it is sent. */
export interface Generated {
  /** Such as `GET /v1/blocks/{height}`. */
  readonly operation: string;
  /** Counts the requests of this operation, from 0. */
  readonly number: number;
  /** Null unless it is a JSON object. */
  readonly body: object | null;
}

/** Replaces parts of a generated request. An id has a checksum, so a generated one never reaches a handler. */
export interface Seed {
  /** Replaces the path parameters and body fields of these names, if the request has them. */
  readonly values?: object | undefined;
  /** Another server with the same routes. */
  readonly url?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly query?: object;
  readonly json?: unknown;
  /** A binary body, in hex. */
  readonly bytes?: string;
}

const HOOKS = `
import collections, json, os, schemathesis, urllib.request
from schemathesis.transport.prepare import prepare_url

counts = collections.Counter()
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

@schemathesis.hook
def before_call(context, case, kwargs):
    operation = case.operation.label
    body = case.body if isinstance(case.body, dict) else None
    generated = json.dumps({"operation": operation, "number": counts[operation], "body": body}, default=str)
    counts[operation] += 1
    kwargs["allow_redirects"] = False
    seed = json.load(opener.open(os.environ["SEEDS"], generated.encode()))
    for name, value in seed.get("values", {}).items():
        for given in (case.body, case.path_parameters):
            if isinstance(given, dict) and name in given:
                given[name] = value
    if "url" in seed:
        kwargs["url"] = prepare_url(case, seed["url"])
    case.headers = seed.get("headers", case.headers)
    case.query = seed.get("query", case.query)
    if "json" in seed:
        case.body, case.media_type = seed["json"], "application/json"
    if "bytes" in seed:
        case.body, case.media_type = bytes.fromhex(seed["bytes"]), "application/octet-stream"

@schemathesis.hook
def after_call(context, case, response):
    is_task = case.path.startswith("/v1/tasks/") and response.status_code < 300
    outcome = response.json()["status"] if is_task else None
    with open(os.environ["STATUSES"], "a") as file:
        print(json.dumps([str(response.status_code), case.operation.label, outcome]), file=file)
`;

/** Prints how far the requests got, and returns the share of operations that had a 2xx response. */
function report(statuses: string): number {
  const lines = readFileSync(statuses, "utf8").split("\n").filter(Boolean).sort();
  const responses = lines.map((it) => {
    const [status, operation, outcome]: [string, string, string | null] = JSON.parse(it);
    return { status, operation, outcome };
  });
  const print = (line: string) => process.stdout.write(`${line}\n`);
  const operations = Map.groupBy(responses, (it) => it.operation);
  const refused = [...operations].filter(([, all]) => !all.some((it) => it.status.startsWith("2")));
  for (const [operation, all] of refused)
    print(`No 2xx response: ${operation} (${[...new Set(all.map((it) => it.status))]})`);
  for (const [status, { length }] of Map.groupBy(responses, (it) => it.status))
    print(`Status ${status}: ${length} of ${responses.length} requests`);
  const bestOutcomes = [...operations.values()].flatMap(
    (all) => TASK_OUTCOMES.find((outcome) => all.some((it) => it.outcome === outcome)) ?? [],
  );
  for (const [outcome, { length }] of Map.groupBy(bestOutcomes, (it) => it))
    print(`Tasks whose best response was ${outcome}: ${length}`);
  const succeeded = operations.size - refused.length;
  const share = succeeded / operations.size;
  print(`Operations with a 2xx response: ${succeeded} of ${operations.size} (${Math.round(100 * share)} %)`);
  return share;
}

/** Prints the report, and fails if a check has failed. Returns the share of operations that had a 2xx response. */
export async function runSchemathesis(
  args: readonly string[],
  seedOf: (request: Generated) => Seed | Promise<Seed>,
): Promise<number> {
  const seeds = createServer(async (request, response) =>
    response.end(JSON.stringify(await seedOf(JSON.parse(await text(request))))),
  );
  await once(seeds.listen(0, "127.0.0.1"), "listening");
  const statuses = scratchFile("statuses.txt", "");
  const env = {
    ...process.env,
    SCHEMATHESIS_HOOKS: scratchFile("hooks.py", HOOKS),
    SEEDS: `http://127.0.0.1:${listeningPort(seeds)}`,
    STATUSES: statuses,
  };
  const all = [
    ...["run", ...args, "--no-color", "--seed", SEED, "--no-shrink", "--request-timeout", "90"],
    ...["--checks", "not_a_server_error,response_schema_conformance"],
    ...["--suppress-health-check", "all", "--generation-with-security-parameters", "false"],
  ];
  const options = { cwd: scratchDirectory(), env, maxBuffer: OUTPUT_BYTES_MAX };
  const { code = 0, stdout, stderr } = await execute(BINARY, all, options).catch((it) => it);
  seeds.close();
  process.stdout.write(stdout);
  const share = report(statuses);
  expect(code, stderr).toBe(0);
  return share;
}
