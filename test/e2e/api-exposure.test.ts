/** A node process that serves TLS to other hosts, and its behaviour under connection floods. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { issueCertificate } from "../../packages/node/test/api/certificate.ts";
import {
  openRaw,
  type RawConnection,
  statusOf,
  TLS_RECORD_START,
} from "../../packages/node/test/api/raw-http.ts";
import { TestNetwork } from "../support/network.ts";
import { claimPorts } from "../support/ports.ts";

const CLI = join(import.meta.dirname, "../../scripts/touchmark.ts");
const [ATTACKER, CUSTOMER] = ["127.0.0.2", "127.0.0.3"];
const FLOOD = 5_000;
const CONNECTIONS_PER_ADDRESS = 640;
/** Below the listen backlog, so that the kernel drops no connection attempt. */
const WAVE = 250;
const EVENTUALLY = { timeout: 120_000 };

let network: TestNetwork;
let files: ReturnType<typeof issueCertificate>;
/** Node 0 serves plain HTTP and node 1 serves TLS. */
const urlOf = (i: number) => (i === 0 ? network.urlOf(i) : network.urlOf(i).replace("http:", "https:"));
const customerStatus = (i: number) =>
  statusOf(`${urlOf(i)}/v1/status`, { localAddress: CUSTOMER, ca: readFileSync(files.ca) });

beforeAll(async () => {
  network = new TestNetwork(2, 1, await claimPorts());
  await network.init();
  files = issueCertificate(network.directory);
  network.start(0);
  network.start(1, "--api-host", "0.0.0.0", "--api-tls-cert", files.cert, "--api-tls-key", files.key);
  await network.healthy(0);
  await vi.waitFor(() => customerStatus(1), EVENTUALLY);
});

afterAll(() => network.stop());

test("N-143 a node does not start with plain HTTP on a public address", async () => {
  const started = network.run("start", "--home", network.homeOf(0), "--api-host", "0.0.0.0");
  await expect(started).rejects.toThrow(/API_INSECURE.*api\.tls-cert/);
});

test("N-143 the CLI accepts a node's private CA through NODE_EXTRA_CA_CERTS, and explains the error without it", async () => {
  const status = (variables: Readonly<Record<string, string>>) =>
    new Promise<string>((resolve) => {
      const env = { ...process.env, TOUCHMARK_HOME: join(network.directory, "user"), ...variables };
      execFile(process.execPath, [CLI, "status", "--node", urlOf(1)], { env }, (error, stdout, stderr) =>
        resolve(`exit ${error?.code ?? 0}\n${stdout}${stderr}`),
      );
    });
  const [trusting, other] = await Promise.all([status({ NODE_EXTRA_CA_CERTS: files.ca }), status({})]);
  expect(trusting).toMatch(/^exit 0/);
  expect(trusting).toContain(network.genesis.chainId);
  expect(other).toMatch(/^exit 4.*TLS_CERTIFICATE.*NODE_EXTRA_CA_CERTS/s);
});

test.each([
  ["silent connections", 0, ""],
  ["byte-by-byte connections", 0, "GET /v1/status HTTP/1.1\r\nx:"],
  ["byte-by-byte TLS handshakes", 1, TLS_RECORD_START],
])("N-141 with 5,000 %s from one address, requests from another address succeed", async (_, i, start) => {
  const flood: RawConnection[] = [];
  const open = () => flood.filter((it) => !it.isClosed);
  while (flood.length < FLOOD) {
    const wave = Array.from({ length: WAVE }, () => openRaw(network.portOf(i) + 2, ATTACKER, start));
    flood.push(...(await Promise.all(wave)));
    if (start !== "") for (const { socket } of open()) socket.write("x");
    expect(await customerStatus(i)).toBe(200);
  }
  await expect.poll(() => open().length, EVENTUALLY).toBeLessThanOrEqual(CONNECTIONS_PER_ADDRESS);
  expect(await customerStatus(i)).toBe(200);
  expect(network.errorsOf(i)).toEqual([]);
});
