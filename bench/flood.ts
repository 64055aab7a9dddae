/** Floods each route of a node and of the integration server, and measures another client of the same server. */
import { execFile } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { Agent, request as httpRequest } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { STREAM_TYPE } from "@touchmark/api";
import { Api, op, Submitter, TransactionBuilder } from "@touchmark/client";
import { Amount, must } from "@touchmark/core";
import { Actors, existingDevnet, metricsUrl } from "@touchmark/devnet";
import { median } from "@touchmark/report";
import { loadRoutes } from "@touchmark/services/api/routes/table";
import { World, type WorldDevnet } from "../test/support/access-world.ts";
import { startDevnetWith, TOUCHMARK } from "../test/support/devnet-process.ts";
import { addServerData, INTEGRATION_FLOODS } from "../test/support/flood-integration-requests.ts";
import {
  addListedBatches,
  candidatesOf,
  type FloodRequest,
  type ListedBatch,
  nameOf,
} from "../test/support/flood-requests.ts";
import { startFloodServers } from "../test/support/flood-servers.ts";
import { atTurn, type Bench, type Context, type FigureKind, type Measured, SKIPPED } from "./figure.ts";
import { viewChangesKind, withViewChanges } from "./net/view-changes.ts";
import { until } from "./until.ts";

const ROUTES = await loadRoutes();
const [ATTACKER_ADDRESS, HONEST_ADDRESS] = ["192.0.2.1", "192.0.2.2"];
/** The nodes take the client's address from X-Forwarded-For, so their limits apply. */
const NODE_ENV = { TOUCHMARK_API_TRUSTED_PROXIES: "127.0.0.1", TOUCHMARK_API_HOSTS: "127.0.0.1" };
/** Requests that bypass a cache use more connections, because each one may hold its own copy of the data. */
const CONNECTIONS = { usual: 32, rotating: 200, tiny: 2 };
/** One participant would use up its storage budget. */
const PAYERS = ["alice", "carol", "dave", "max", "moe"];
const HONEST_INTERVAL_MS = 50;
/** The latency of an honest request that fails. */
const FAILED_MS = 60_000;
const QUIET_MS = { first: 2_000, between: 100 };
/** The baseline is the median of this many of the latest requests without a flood. */
const BASELINE_SAMPLES = 20;
/** A flood lasts as long as this many requests take one after another, up to a multiple of `--flood-ms`. */
const FLOOD = { requests: 10, factorMax: 10 };
/** An event stream never ends, so the attacker starts its replay again after this time. */
const STREAM_MS = 1_000;
const RATIO_MAX = 3;
const RESTARTS = /^touchmark_service_restarts_total\b.* (\d+)$/gm;

interface Server {
  readonly url: string;
  /** The attacker's X-Forwarded-For header. Without one, no limit for each address applies. */
  readonly attacker?: string;
  /** One request of the other client. Resolves to whether it succeeded. */
  serveHonest(): Promise<boolean>;
  deaths(): Promise<number>;
}

interface Flood {
  readonly figure: string;
  readonly server: Server;
  candidates(): Promise<readonly FloodRequest[]>;
}

interface Result extends Measured {
  readonly figure: string;
  readonly deaths: number;
  /** The status of the request without a flood. */
  readonly status: number;
}

const agent = new Agent({ keepAlive: true });

function figureOf(server: "node" | "integrations", route: string): string {
  return `flood.${server}.${route
    .toLowerCase()
    .replace(/ (\/v1)?/, "")
    .replaceAll("/", ".")}`;
}

const NODE_FIGURES = ROUTES.map((it) => figureOf("node", nameOf(it)));
const INTEGRATION_FIGURES = INTEGRATION_FLOODS.map((it) => figureOf("integrations", it.name));

/** Discards the response, and returns its status. Returns 0 if the node closes the connection first. */
function send(url: string, { method, path, headers, body }: FloodRequest, address?: string): Promise<number> {
  const options = {
    agent,
    method: method ?? (body ? "POST" : "GET"),
    headers: { ...headers, ...(address && { "x-forwarded-for": address }) },
  };
  return new Promise((resolve) => {
    const request = httpRequest(url + path, options, (response) => {
      if (response.headers["content-type"] === STREAM_TYPE) setTimeout(() => response.destroy(), STREAM_MS);
      response.resume().once("close", () => resolve(response.statusCode ?? 0));
    });
    request.on("error", () => resolve(0)).end(body);
  });
}

/** Sends each candidate as a local client, which is never queued. */
async function slowestOf(url: string, name: string, candidates: readonly FloodRequest[]) {
  const timed: { request: FloodRequest; status: number; ms: number }[] = [];
  for (const request of candidates) {
    const startedAt = performance.now();
    timed.push({ request, status: await send(url, request), ms: performance.now() - startedAt });
  }
  const [slowest] = timed
    .filter((it) => it.status === (it.request.status ?? it.status))
    .sort((a, b) => b.ms - a.ms);
  if (slowest !== undefined) return slowest;
  throw new Error(`${name} returned ${timed.map((it) => it.status)}, expected ${candidates[0]?.status}`);
}

/** Sends at a fixed rate, so a stall cannot hide samples. Returns the latencies. */
function sample(server: Server, ms: number): Promise<number[]> {
  const now = performance.now();
  const latencies = Array.from({ length: Math.ceil(ms / HONEST_INTERVAL_MS) }, async (_, at) => {
    const dueAt = now + (at + 0.5) * HONEST_INTERVAL_MS;
    await until(dueAt);
    return (await server.serveHonest().catch(() => false)) ? performance.now() - dueAt : FAILED_MS;
  });
  return Promise.all(latencies);
}

/** `quiet` has the server's latencies without a flood, and receives more. */
async function measure(
  { figure, server, candidates }: Flood,
  quiet: number[],
  { isTiny, floodMs }: Context,
): Promise<Result> {
  const deathsBefore = await server.deaths();
  const { request, status, ms } = await slowestOf(server.url, figure, await candidates());
  const paths = request.rotation ?? [request.path];
  const statuses = new Map<number, number>();
  const done = new AbortController();
  let sent = 0;
  const length = isTiny ? CONNECTIONS.tiny : CONNECTIONS[paths.length > 1 ? "rotating" : "usual"];
  const connections = Array.from({ length }, async () => {
    while (!done.signal.aborted) {
      const answer = await send(server.url, { ...request, path: atTurn(paths, sent++) }, server.attacker);
      statuses.set(answer, (statuses.get(answer) ?? 0) + 1);
    }
  });
  const duration = Math.min(FLOOD.factorMax * floodMs, Math.max(floodMs, FLOOD.requests * ms));
  const value = median(await sample(server, duration).finally(() => done.abort()));
  await Promise.all(connections);
  quiet.push(...(await sample(server, Math.min(floodMs, QUIET_MS.between))));
  const baseline = median(quiet.slice(-BASELINE_SAMPLES));
  const counts = [...statuses].map(([code, count]) => `${count} × ${code}`).join(", ");
  process.stderr.write(
    `${figure}: ${ms.toFixed(1)} ms alone, ${counts}, ratio ${(value / baseline).toFixed(1)}\n`,
  );
  return { figure, value, baseline, status, deaths: (await server.deaths()) - deathsBefore };
}

function printSummary(results: readonly Result[]): void {
  const list = (title: string, detailOf: (result: Result) => string | false): void => {
    const lines = results.flatMap((it) =>
      detailOf(it) === false ? [] : [`\n  ${it.figure}: ${detailOf(it)}`],
    );
    process.stderr.write(`\n${title}: ${lines.length} of ${results.length}${lines.join("")}\n`);
  };
  list(
    "Routes whose request was refused, and so may not show their cost",
    (it) => (it.status === 0 || it.status >= 400) && `status ${it.status}`,
  );
  list(
    `Routes that slowed the other client by more than ${RATIO_MAX} times`,
    ({ value, baseline }) => value > RATIO_MAX * baseline && `${(value / baseline).toFixed(1)} times`,
  );
  list("Routes during whose flood a thread or a server died", (it) => it.deaths > 0 && `${it.deaths} died`);
}

async function measureAll(floods: readonly Flood[], context: Context): Promise<readonly Result[]> {
  const results: Result[] = [];
  const wanted = floods.filter((it) => context.isWanted(it.figure));
  for (const [server, ofServer] of Map.groupBy(wanted, (it) => it.server)) {
    const quiet = await sample(server, context.isTiny ? HONEST_INTERVAL_MS : QUIET_MS.first);
    if (median(quiet) === FAILED_MS)
      throw new Error(`${server.url} does not serve the other client even without a flood`);
    for (const flood of ofServer) results.push(await measure(flood, quiet, context));
  }
  return results;
}

function metricsOf(home: string): Promise<readonly string[]> {
  const devnet = existingDevnet(home);
  const urls = Array.from({ length: devnet.validators }, (_, node) => metricsUrl(devnet, node));
  return Promise.all(urls.map(async (url) => (await fetch(url)).text()));
}

async function nodeDeaths(home: string): Promise<number> {
  // The metrics port is closed for a moment while the API thread restarts.
  for (let waitedMs = 0; ; waitedMs += STREAM_MS) {
    const text = await fetch(metricsUrl(existingDevnet(home), 0)).then(
      (it) => (it.ok ? it.text() : undefined),
      () => undefined,
    );
    if (text !== undefined) return [...text.matchAll(RESTARTS)].reduce((sum, it) => sum + Number(it[1]), 0);
    if (waitedMs >= FAILED_MS) throw new Error("the flooded node has stopped");
    await until(performance.now() + STREAM_MS);
  }
}

/** The other client pays. */
async function floodNode(
  devnet: WorldDevnet,
  world: World,
  batches: readonly ListedBatch[],
  context: Context,
) {
  const { url, home, actors } = devnet;
  const signers = await Promise.all(PAYERS.map((it) => actors.signer(it)));
  const builders = signers.map((signer) => new TransactionBuilder({ chainId: world.chainId, signer }));
  const transfer = op("pay.transfer", { to: actors.account("bob"), currency: "EUR", amount: Amount.of(1) });
  const api = new Api({
    url,
    fetch: (to, init) =>
      fetch(to, { ...init, headers: { ...init.headers, "x-forwarded-for": HONEST_ADDRESS } }),
  });
  let sent = 0;
  const server: Server = {
    url,
    attacker: ATTACKER_ADDRESS,
    serveHonest: async () =>
      (await new Submitter({ apis: [api] }).submit(atTurn(builders, sent++).build(transfer))).kind === "ok",
    deaths: () => nodeDeaths(home),
  };
  const routes = await candidatesOf(ROUTES, devnet, world, batches);
  const floods = [...routes].map(([name, candidates]) => ({
    figure: figureOf("node", name),
    server,
    candidates,
  }));
  return await measureAll(floods, context);
}

/** The other client reads a verified record with its own API key. */
async function floodIntegrations(devnet: WorldDevnet, world: World, batch: ListedBatch, context: Context) {
  const { running, stop } = await startFloodServers(devnet);
  try {
    const scene = {
      devnet,
      world,
      batch,
      stored: await addServerData(running.company.url, running.company.attackerKey),
    };
    const groups = [...Map.groupBy(INTEGRATION_FLOODS, (it) => running[it.server])];
    const floods = groups.flatMap(([{ url, attackerKey, honestKey, hasExited }, routes]) => {
      const read = { path: "/v1/records/currencies/EUR", headers: { authorization: honestKey } };
      const server: Server = {
        url,
        serveHonest: async () => (await send(url, read)) === 200,
        deaths: async () => Number(hasExited()) + (await nodeDeaths(devnet.home)),
      };
      const headers = { authorization: attackerKey, "content-type": "application/json" };
      return routes.map(({ name, build }) => ({
        figure: figureOf("integrations", name),
        server,
        candidates: async () => [{ headers, ...(await build(scene)) }],
      }));
    });
    return await measureAll(floods, context);
  } finally {
    await stop();
  }
}

async function floodBoth(devnet: WorldDevnet, context: Context): Promise<readonly Measured[]> {
  const world = new World(devnet);
  await world.prepare();
  const batches = await addListedBatches(devnet);
  const results: Result[] = [];
  if (NODE_FIGURES.some(context.isWanted))
    results.push(...(await floodNode(devnet, world, batches, context)));
  if (INTEGRATION_FIGURES.some(context.isWanted))
    results.push(...(await floodIntegrations(devnet, world, must(batches[0], "a batch"), context)));
  printSummary(results);
  return [...NODE_FIGURES, ...INTEGRATION_FIGURES].map(
    (name) => results.find((it) => it.figure === name) ?? SKIPPED,
  );
}

async function run(context: Context): Promise<readonly Measured[]> {
  const { isTiny, validators, isWanted } = context;
  using directory = mkdtempDisposableSync(join(tmpdir(), "flood-"));
  const home = join(directory.path, "net");
  const flags = [
    "--demo",
    ...(INTEGRATION_FIGURES.some(isWanted) ? [] : ["--no-servers"]),
    "--access",
    "members",
    "--validators",
    `${isTiny ? 1 : validators}`,
  ];
  const { url, stop } = await startDevnetWith(TOUCHMARK, home, flags, NODE_ENV);
  const env = { ...process.env, TOUCHMARK_HOME: home, TOUCHMARK_NODE: url };
  const attempt = async (line: string) => ({
    out: (await promisify(execFile)(process.execPath, [TOUCHMARK, ...line.split(" ")], { env })).stdout,
  });
  const actors = new Actors(existingDevnet(home), new AbortController().signal);
  return await withViewChanges(
    () => metricsOf(home),
    () => floodBoth({ home, url, actors, attempt }, context),
  ).finally(stop);
}

function kindOf(bench: string, baselineLabel: string): FigureKind {
  return { bench, unit: "ms", baselineLabel, isRelative: true, target: { of: "ratio", max: RATIO_MAX } };
}

export const floodBench: Bench = {
  isOnce: true,
  kinds: [
    ...NODE_FIGURES.map((it) => kindOf(it, "a payment without the flood")),
    ...INTEGRATION_FIGURES.map((it) => kindOf(it, "a read without the flood")),
    viewChangesKind("flood"),
  ],
  run,
};
