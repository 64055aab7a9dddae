/**
 * "Run a node with Docker" in docs/guide/containers.md, and the integration server's Compose file on the same host.
 * Each test continues from the previous one.
 */
import { beforeAll, expect, test } from "vitest";
import {
  addFounder,
  appointServer,
  attestReserves,
  expectNoCriticalFinding,
  expectPayment,
  type Founder,
  foundNetwork,
  GENESIS_FILE,
} from "./support/consortium.ts";
import { buildImage, openFilesOverride, startDocker, untilContainerVotes } from "./support/docker.ts";
import { guideBlock, guideCommand } from "./support/guides.ts";
import { expectOnlyPublicRoutes, SERVER_URL } from "./support/integration-server.ts";
import type { Shell } from "./support/shell.ts";
import { CA_FILE, RELEASE, Site } from "./support/site.ts";

const GUIDE = "docs/guide/containers.md";
const DOCTOR = guideCommand(GUIDE, "docker exec touchmark");
const SERVER_FILE = "deploy/integrations/compose.yaml";
const SERVER_HOME = "/var/lib/touchmark-integrations";
const OVERRIDE_FILE = "/etc/open-files.yaml";
const NODE_URL = "https://api.example.com:7702";

const site = await Site.create("docker");
let root: Shell;
let acme: Founder;
/** Runs no node, and is on another host. */
let bolt: Founder;

async function untilVoting(): Promise<void> {
  await root.until("docker ps --filter health=healthy --format {{.Names}} | grep touchmark");
  await untilContainerVotes(root, "touchmark");
}

beforeAll(async () => {
  const host = await site.addHost("acme", "engine", ["api.example.com", "id.example.com"]);
  root = host.root;
  await startDocker(host, ["nginx:1.28"]);
  await buildImage(host);

  acme = await addFounder(host, { name: "acme", nodeHost: "api.example.com", hasTls: true });
  const client = await addFounder(await site.addHost("bolt", "engine"), { name: "bolt" });
  bolt = { ...client, shell: client.shell.with({ NODE: NODE_URL }) };
  await root.run("usermod --append --groups docker acme");
  await foundNetwork(site, [acme, bolt]);

  // The guide says to publish the API's port too if the node has a certificate.
  const start = guideBlock(GUIDE, "docker run").replace("--publish", "--publish 7702:7702 --publish");
  await acme.shell.run(start.replace(DOCTOR, ""));
  await untilVoting();
});

test("a client on another host sees a payment, and the doctor finds nothing critical", async () => {
  await attestReserves(bolt);
  await expectPayment(acme, bolt);
  await expectNoCriticalFinding(acme.shell, DOCTOR);
});

test("every process of the container runs as user 10001", async () => {
  const users = await root.run("docker top touchmark -o uid,pid | awk 'NR > 1 { print $1 }' | sort --unique");
  expect(users).toBe("10001");
});

test("the node stops cleanly, and continues from its volume", async () => {
  await root.run("docker stop touchmark");
  expect(await root.run("docker inspect --format {{.State.ExitCode}} touchmark")).toBe("0");

  await root.run("docker start touchmark");
  await untilVoting();
  await expectPayment(acme, bolt);
});

test("the integration server follows the node, and nginx publishes only its public routes", async () => {
  await site.authority.issue(["id.example.com"], root, "/etc/ssl/touchmark");
  await root.write(OVERRIDE_FILE, openFilesOverride(["server"]));
  await acme.shell.run(`
    sudo install -d -o 10001 ${SERVER_HOME}
    sudo install -o 10001 ${GENESIS_FILE} ${CA_FILE} ${SERVER_HOME}
    sudo install -o 10001 -m 400 passphrase.txt /etc/touchmark/integrations-passphrase`);
  const compose = root.in(RELEASE).with({
    TOUCHMARK_NODE: NODE_URL,
    COMPOSE_FILE: `${SERVER_FILE}:${OVERRIDE_FILE}`,
    CA_FILE: `${SERVER_HOME}/site-ca.pem`,
  });

  await compose.run(guideCommand(SERVER_FILE, "integrations request").replace("COMPANY", "acme"));
  const endorsement = await appointServer(acme, await compose.run("cat server.json"));
  const settings = guideBlock("deploy/integrations/nginx.conf", "public-url");
  await compose.run(`cat >> ${SERVER_HOME}/integrations.yaml`, `${settings}endorsement: "${endorsement}"\n`);
  const apiKey = await compose.run(
    "docker compose run --rm -T server integrations key create erp --scope epcis:read",
  );

  await compose.run(guideCommand(SERVER_FILE, "up --detach"));
  await compose.start("integrations", "docker compose logs --follow");
  await bolt.shell.until(`curl --silent --show-error --fail ${SERVER_URL}/health`);
  await expectOnlyPublicRoutes({ inside: root, outside: bolt.shell, apiKey, address: "id.example.com" });
});
