/** Floods each endpoint from one address, and measures the payments of another address on the same node. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, request as httpRequest } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { STREAM_TYPE } from "@touchmark/api";
import { Api, op, Submitter, TransactionBuilder } from "@touchmark/client";
import { Amount, must } from "@touchmark/core";
import { Actors, existingDevnet, metricsUrl } from "@touchmark/devnet";
import { loadRoutes } from "@touchmark/services/api/routes/table";
import { World, type WorldDevnet } from "../test/support/access-world.ts";
import { startDevnetWith, TOUCHMARK } from "../test/support/devnet-process.ts";
import { candidatesOf, type FloodRequest, nameOf } from "../test/support/flood-requests.ts";
import type { Bench, Context, FigureKind, Measured } from "./figure.ts";
import { median } from "./harness.ts";
import { viewChangesKind, withViewChanges } from "./net/view-changes.ts";
import { until } from "./until.ts";

const ROUTES = await loadRoutes();
const [ATTACKER_ADDRESS, HONEST_ADDRESS] = ["192.0.2.1", "192.0.2.2"];
/** The nodes take the client's address from X-Forwarded-For, so their limits apply. */
const NODE_ENV = { TOUCHMARK_API_TRUSTED_PROXIES: "127.0.0.1", TOUCHMARK_API_HOSTS: "127.0.0.1" };
const [CONNECTIONS, CONNECTIONS_TINY] = [32, 2];
/** One participant would use up its storage budget. */
const PAYERS = ["alice", "carol", "dave", "max", "moe"];
const PAYMENT_INTERVAL_MS = 50;
const QUIET_MS = 200;
/** A flood lasts as long as this many requests take one after another, within the bounds. */
const FLOOD = { requests: 40, minMs: 600, maxMs: 4_000 };
/** An event stream never ends, so the attacker starts its replay again after this time. */
const STREAM_MS = 1_000;

const agent = new Agent({ keepAlive: true });

/** Discards the response, and returns its status. Returns 0 if the node closes the connection first. */
function send(url: string, { path, headers, body }: FloodRequest, address?: string): Promise<number> {
  const options = {
    agent,
    method: body ? "POST" : "GET",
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
  const [slowest] = timed.filter((it) => it.status === it.request.status).sort((a, b) => b.ms - a.ms);
  if (slowest !== undefined) return slowest;
  throw new Error(`${name} returned ${timed.map((it) => it.status)}, expected ${candidates[0]?.status}`);
}

/** Returns a function that pays for some time. It pays at a fixed rate, so a stall cannot hide samples. */
async function honestPayer({ url, actors }: WorldDevnet, chainId: string) {
  const signers = await Promise.all(PAYERS.map((it) => actors.signer(it)));
  const builders = signers.map((signer) => new TransactionBuilder({ chainId, signer }));
  let sent = 0;
  const transfer = op("pay.transfer", { to: actors.account("bob"), currency: "EUR", amount: Amount.of(1) });
  const api = new Api({
    url,
    fetch: (to, init) =>
      fetch(to, { ...init, headers: { ...init.headers, "x-forwarded-for": HONEST_ADDRESS } }),
  });
  const payAt = async (dueAt: number): Promise<number> => {
    await until(dueAt);
    const builder = must(builders[sent++ % builders.length], "a payer");
    const outcome = await new Submitter({ apis: [api] }).submit(builder.build(transfer));
    if (outcome.kind !== "ok") throw new Error(`an honest payment failed: ${JSON.stringify(outcome)}`);
    return performance.now() - dueAt;
  };
  return (ms: number): Promise<number[]> => {
    const [now, length] = [performance.now(), Math.ceil(ms / PAYMENT_INTERVAL_MS)];
    return Promise.all(Array.from({ length }, (_, at) => payAt(now + (at + 0.5) * PAYMENT_INTERVAL_MS)));
  };
}

async function measure(devnet: WorldDevnet, isTiny: boolean): Promise<readonly Measured[]> {
  const world = new World(devnet);
  await world.prepare();
  const endpoints = await candidatesOf(ROUTES, devnet, world);
  const payFor = await honestPayer(devnet, world.chainId);
  const pay = (ms: number) => payFor(isTiny ? PAYMENT_INTERVAL_MS : ms);
  const results: Measured[] = [];
  let before = await pay(FLOOD.maxMs);
  for (const [name, candidates] of endpoints) {
    const { request, ms } = await slowestOf(devnet.url, name, await candidates());
    const statuses = new Map<number, number>();
    const done = new AbortController();
    const connections = Array.from({ length: isTiny ? CONNECTIONS_TINY : CONNECTIONS }, async () => {
      while (!done.signal.aborted) {
        const status = await send(devnet.url, request, ATTACKER_ADDRESS);
        statuses.set(status, (statuses.get(status) ?? 0) + 1);
      }
    });
    const floodMs = Math.min(FLOOD.maxMs, Math.max(FLOOD.minMs, FLOOD.requests * ms));
    const value = median(await pay(floodMs).finally(() => done.abort()));
    await Promise.all(connections);
    const after = await pay(QUIET_MS);
    const baseline = median([...before, ...after]);
    results.push({ value, baseline });
    before = after;
    const counts = [...statuses].map(([status, count]) => `${count} × ${status}`).join(", ");
    process.stderr.write(
      `${name}: ${ms.toFixed(1)} ms alone, ${counts}, ratio ${(value / baseline).toFixed(1)}\n`,
    );
  }
  return results;
}

function metricsOf(home: string): Promise<readonly string[]> {
  const devnet = existingDevnet(home);
  const urls = Array.from({ length: devnet.validators }, (_, node) => metricsUrl(devnet, node));
  return Promise.all(urls.map(async (url) => (await fetch(url)).text()));
}

async function run({ isTiny, validators }: Context): Promise<readonly Measured[]> {
  const directory = mkdtempSync(join(tmpdir(), "flood-"));
  const home = join(directory, "net");
  const flags = [
    "--demo",
    "--no-servers",
    "--access",
    "members",
    "--validators",
    `${isTiny ? 1 : validators}`,
  ];
  try {
    const { url, stop } = await startDevnetWith(TOUCHMARK, home, flags, NODE_ENV);
    const env = { ...process.env, TOUCHMARK_HOME: home, TOUCHMARK_NODE: url };
    const attempt = async (line: string) => ({
      out: (await promisify(execFile)(process.execPath, [TOUCHMARK, ...line.split(" ")], { env })).stdout,
    });
    const actors = new Actors(existingDevnet(home), new AbortController().signal);
    return await withViewChanges(
      () => metricsOf(home),
      () => measure({ home, url, actors, attempt }, isTiny),
    ).finally(stop);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

export const floodBench: Bench = {
  isOnce: true,
  kinds: [
    ...ROUTES.map(
      (route): FigureKind => ({
        bench: `flood.${nameOf(route).toLowerCase().replace(" /v1", "").replaceAll("/", ".")}`,
        unit: "ms",
        baselineLabel: "a payment without the flood",
        isRelative: true,
        target: { of: "ratio", max: 3 },
      }),
    ),
    viewChangesKind("flood"),
  ],
  run,
};
