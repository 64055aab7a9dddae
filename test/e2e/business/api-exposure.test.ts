/** A node process that serves TLS to other hosts, and its behaviour under a connection flood. */

import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { open as openFile } from "node:fs/promises";
import { request } from "node:https";
import { join } from "node:path";
import { connect } from "node:tls";
import { sendAdminRequest } from "@touchmark/client/native";
import { setSetting } from "@touchmark/node/config/edit";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { issueCertificate } from "../../../packages/node/test/config/certificate.ts";
import {
  openRaw,
  type RawConnection,
  statusOf,
  TLS_RECORD_START,
} from "../../../packages/services/test/api/http/raw-http.ts";
import { TestNetwork } from "../../support/network.ts";

const CLI = join(import.meta.dirname, "../../../scripts/touchmark.ts");
const [ATTACKER, CUSTOMER] = ["127.0.0.2", "127.0.0.3"];
const FLOOD = 1_000;
const CONNECTIONS_PER_ADDRESS = 640;
/** Below the listen backlog, so that the kernel drops no connection attempt. */
const WAVE = 250;
const SIGNALS = 100;
const BURST = 16;
const EVENTUALLY = { timeout: 120_000 };

let network: TestNetwork;
let files: ReturnType<typeof issueCertificate>;
const url = () => network.urlOf(0).replace("http:", "https:");
const customerStatus = () =>
  statusOf(`${url()}/v1/status`, { localAddress: CUSTOMER, ca: readFileSync(files.ca) });

const hangUpGroup = () => process.kill(-network.pidOf(0), "SIGHUP");

/** Starts the node in its own process group, and through the CLI, which must pass signals on. */
function start(): void {
  const wrapper = ["setsid", "sh", "-c", 'node=$1; shift 2; exec "$node" "$0" node "$@"', CLI];
  const tls = ["--api-tls-cert", files.cert, "--api-tls-key", files.key];
  network.startWith(0, { wrapper }, "--api-host", "0.0.0.0", ...tls);
}

/** Submits malformed transactions, which the limits count too. Returns the HTTP statuses. */
function submitBurst(): Promise<readonly unknown[]> {
  // Without the second header, a loopback client has no limits.
  const headers = { "content-type": "application/octet-stream", "x-forwarded-for": CUSTOMER };
  const options = { method: "POST", headers, ca: readFileSync(files.ca) };
  const submit = async () => {
    const [response] = await once(request(`${url()}/v1/transactions`, options).end("x"), "response");
    return response.resume().statusCode;
  };
  return Promise.all(Array.from({ length: BURST }, submit));
}

beforeAll(async () => {
  network = await TestNetwork.create({ validators: 1, parties: 1 });
  files = issueCertificate(network.directory);
  start();
  await vi.waitFor(customerStatus, EVENTUALLY);
});

afterAll(() => network.stop());

test("a node does not start with plain HTTP on a public address", async () => {
  const started = network.run("start", "--home", network.homeOf(0), "--api-host", "0.0.0.0");
  await expect(started).rejects.toThrow(/API_INSECURE.*api\.tls-cert/);
});

test("the CLI accepts a node's private CA through NODE_EXTRA_CA_CERTS, and explains the error without it", async () => {
  const status = (variables: Readonly<Record<string, string>>) =>
    new Promise<string>((resolve) => {
      const env = { ...process.env, TOUCHMARK_HOME: join(network.directory, "user"), ...variables };
      execFile(
        process.execPath,
        [CLI, "chain", "status", "--node", url()],
        { env },
        (error, stdout, stderr) => resolve(`exit ${error?.code ?? 0}\n${stdout}${stderr}`),
      );
    });
  const [trusting, other] = await Promise.all([status({ NODE_EXTRA_CA_CERTS: files.ca }), status({})]);
  expect(trusting).toMatch(/^exit 0/);
  expect(trusting).toContain(network.genesis.chainId);
  expect(other).toMatch(/^exit 4.*TLS_CERTIFICATE.*NODE_EXTRA_CA_CERTS/s);
});

test("with 1,000 byte-by-byte TLS handshakes from one address, requests from another address succeed", async () => {
  const flood: RawConnection[] = [];
  const open = () => flood.filter((it) => !it.isClosed);
  while (flood.length < FLOOD) {
    const wave = Array.from({ length: WAVE }, () =>
      openRaw(network.portOf(0) + 2, ATTACKER, TLS_RECORD_START),
    );
    flood.push(...(await Promise.all(wave)));
    for (const { socket } of open()) socket.write("x");
    expect(await customerStatus()).toBe(200);
  }
  await expect.poll(() => open().length, EVENTUALLY).toBeLessThanOrEqual(CONNECTIONS_PER_ADDRESS);
  expect(await customerStatus()).toBe(200);
  expect(network.errorsOf(0)).toEqual([]);
});

test("N-1004 N-1005 a reload applies all changes or none, and keeps flags and open connections", async () => {
  const home = network.homeOf(0);
  const reload = () => network.run("reload", "--home", home);
  const oldCa = readFileSync(files.ca);
  issueCertificate(network.directory);
  const key = readFileSync(files.key);
  setSetting(home, "api.hosts", "api.example.com");
  setSetting(home, "api.tls-cert", "overridden-by-the-flag.pem");
  setSetting(home, "threads.verifiers", "2");
  const address = `/ip4/127.0.0.1/tcp/${network.portOf(0) + 9}`;
  appendFileSync(
    join(home, "config", "config.toml"),
    `[[peer]]\nkey = "${"ab".repeat(32)}"\naddresses = ["/ip4/999.0.0.1/tcp/99999", "${address}"]\n`,
  );
  const byName = () =>
    statusOf(`http://127.0.0.1:${network.portOf(0) + 3}/health`, { headers: { host: "api.example.com" } });

  writeFileSync(files.key, readFileSync(files.caKey));
  await expect(reload()).rejects.toThrow(/keeps its previous settings.*does not match/);
  expect([await network.metric(0, /reload_failed/), await byName()]).toEqual([1, 421]);
  const feed = connect({ host: "127.0.0.1", port: network.portOf(0) + 2, ca: oldCa });
  feed.write("GET /v1/events HTTP/1.1\r\nhost: 127.0.0.1\r\naccept: text/event-stream\r\n\r\n");
  expect(`${await once(feed, "data")}`).toContain("text/event-stream");

  writeFileSync(files.key, key);
  network.signal(0, "SIGHUP");
  await network.untilLogged(0, "api.hosts, TLS certificate, peer abab");
  expect([await network.metric(0, /reload_failed/), await byName(), await customerStatus()]).toEqual([
    0, 200, 200,
  ]);
  await network.untilLogged(0, "peer unreachable");
  expect(await reload()).toContain("Changed: nothing. Restart the node to apply: threads.verifiers.");
  expect(feed.readyState).toBe("open");
  feed.destroy();
});

test("N-1005 SIGHUP to the process group is deferred during a start, and ignored during a stop", async () => {
  const home = network.homeOf(0);
  network.signal(0, "SIGTERM");
  hangUpGroup();
  expect(await network.exitCodeOf(0)).toBe(0);

  // A named pipe holds the starting node after it has read config.toml.
  setSetting(home, "api.client-time-percent", "100");
  const saved = `${files.cert}.saved`;
  renameSync(files.cert, saved);
  execFileSync("mkfifo", [files.cert]);
  start();
  const pipe = await openFile(files.cert, "w");
  renameSync(saved, files.cert);
  setSetting(home, "api.transactions-per-second", "1");
  for (let i = 0; i < SIGNALS; i++) hangUpGroup();
  await pipe.writeFile(readFileSync(files.cert));
  await pipe.close();
  await vi.waitFor(customerStatus, EVENTUALLY);
  await expect.poll(submitBurst, EVENTUALLY).toContain(429);
});

test("N-1004 a reload changes the trusted proxies and the allow-list", async () => {
  const home = network.homeOf(0);
  const headers = { "x-forwarded-for": "192.0.2.7" };
  // N-140: the client of a trusted proxy cannot name the node by its loopback address.
  for (const [list, status] of [
    [CUSTOMER, 421],
    ["", 200],
  ] as const) {
    const changed = ["p2p.allow-list", "api.trusted-proxies"];
    for (const name of changed) setSetting(home, name, list);
    expect(await sendAdminRequest(home, { kind: "reload" })).toMatchObject({ result: { changed } });
    const options = { localAddress: CUSTOMER, ca: readFileSync(files.ca), headers };
    expect(await statusOf(`${url()}/v1/status`, options)).toBe(status);
  }
});

test("N-1004 a reload changes the API limits and the log level", async () => {
  const home = network.homeOf(0);
  const change = (name: string, value: string) => {
    setSetting(home, name, value);
    return sendAdminRequest(home, { kind: "reload" });
  };
  await change("api.transactions-per-second", "0");
  expect(await submitBurst()).not.toContain(429);

  const throttled = () => network.metric(0, /api_throttled/);
  const before = await throttled();
  await change("api.client-time-percent", "1");
  await expect
    .poll(() => submitBurst().then(throttled), { ...EVENTUALLY, interval: 1 })
    .toBeGreaterThan(before);

  await change("log.level", "warn");
  await change("threads.verifiers", "1");
  await network.untilLogged(0, "need a restart");
  expect(network.outputOf(0)).not.toContain('"changed":"log.level"');
  await change("log.level", "info");
  await network.untilLogged(0, '"changed":"log.level"');
});
