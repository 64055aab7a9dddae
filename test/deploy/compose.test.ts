/** "Start a test network" in docs/guide/containers.md. Each test continues from the previous one. */
import { beforeAll, expect, inject, test } from "vitest";
import { eurosIn } from "./support/consortium.ts";
import { openFilesOverride, startDocker, untilContainerVotes } from "./support/docker.ts";
import { guideCommand } from "./support/guides.ts";
import type { Shell } from "./support/shell.ts";
import { RELEASE, Site } from "./support/site.ts";

const GUIDE = "docs/guide/containers.md";
const NODES = ["node-0", "node-1", "node-2", "node-3"];
const OVERRIDE_FILE = "/etc/open-files.yaml";
const UP = guideCommand(GUIDE, "up --build").replace(" up ", ` --file ${OVERRIDE_FILE} up `);
const FUND_100 = guideCommand(GUIDE, "devnet fund mia 100");

const site = await Site.create("compose");
/** In the archive's directory `deploy`. */
let deploy: Shell;

async function startNetwork(): Promise<void> {
  await deploy.in(RELEASE).run(UP);
  for (const node of NODES) await untilContainerVotes(deploy, `touchmark-${node}-1`);
}

async function balanceOfMia(): Promise<number> {
  const command = "touchmark pay balance --as mia --home /var/lib/touchmark/network";
  return eurosIn(await deploy.run(`docker compose exec node-0 ${command}`));
}

async function expectPayment(): Promise<void> {
  const before = await balanceOfMia();
  await deploy.run(FUND_100);
  expect(await balanceOfMia()).toBe(before + 100);
}

/** The nodes for which Prometheus has a result. */
function nodesWith(query: string): Promise<readonly string[]> {
  const request = `curl --silent --fail localhost:9090/api/v1/query --data-urlencode 'query=${query}'`;
  return deploy.json(`${request} | jq '[.data.result[].metric.instance | rtrimstr(":7703")] | sort'`);
}

beforeAll(async () => {
  const host = await site.addHost("laptop", "engine");
  await startDocker(host, ["prom/prometheus:v3.5.0", "grafana/grafana:12.1.0"]);
  await host.root.write(OVERRIDE_FILE, openFilesOverride(NODES));
  deploy = host.root.in(`${RELEASE}/deploy`);

  await deploy.in(RELEASE).run(guideCommand(GUIDE, "DOMAINS=factory"));
  await startNetwork();
});

test("in Prometheus, every node reports that all four validators vote", async () => {
  const query = `sum by (instance) (touchmark_validator_voting) == ${NODES.length}`;
  await expect.poll(() => nodesWith(query)).toEqual(NODES);
});

test("a payment becomes final", expectPayment);

test("the web app and the API are published, and every port only on loopback", async () => {
  expect(await deploy.run("curl --silent --fail localhost:7702/")).toContain("<html");
  expect(await deploy.statusOf("127.0.0.1:7702/v1/status")).toBe(200);

  const listeners = await deploy.run(
    "ss --listening --tcp --numeric --no-header | awk '{ print $4 }' | sort",
  );
  expect(listeners.split("\n")).toEqual(["127.0.0.1:3000", "127.0.0.1:7702", "127.0.0.1:9090"]);
});

test.runIf(inject("hasRegistry"))("Grafana has loaded the dashboard", async () => {
  await expect.poll(() => deploy.statusOf("localhost:3000/api/dashboards/uid/touchmark-nodes")).toBe(200);
});

test("a stopped validator exits cleanly, and the other three continue", async () => {
  await deploy.run(guideCommand(GUIDE, "stop node-3"));
  expect(await deploy.run("docker inspect --format {{.State.ExitCode}} touchmark-node-3-1")).toBe("0");
  await expectPayment();
});

test("an alert fires for the stopped validator, and clears after its start", async () => {
  const alerted = () => nodesWith('ALERTS{alertname="TouchmarkDown", alertstate="firing"}');
  await expect.poll(alerted).toEqual(["node-3"]);
  await deploy.run("docker start touchmark-node-3-1");
  await expect.poll(alerted).toEqual([]);
});

test("after a crash and `down`, the network resumes with its balances", async () => {
  const before = await balanceOfMia();
  await deploy.run("docker compose kill node-1; docker compose down");
  await startNetwork();
  expect(await balanceOfMia()).toBe(before);
  await expectPayment();
});
