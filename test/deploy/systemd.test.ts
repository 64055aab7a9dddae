/**
 * Two validators under systemd. acme's host also runs a local signer, an integration server, nginx and nftables.
 * The chain needs both validators, so each payment shows that both sign. Each test continues from the previous one.
 */
import { beforeAll, describe, expect, test } from "vitest";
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
import { guideBlock, guideCommand } from "./support/guides.ts";
import type { Host } from "./support/host.ts";
import { expectOnlyPublicRoutes, SERVER_URL } from "./support/integration-server.ts";
import { LOGS } from "./support/shell.ts";
import { CA_FILE, RELEASE, Site } from "./support/site.ts";
import { addNodeSettings, exposureOf, installNode, overrideUnit, untilVoting } from "./support/systemd.ts";

const SIGNER_GUIDE = "docs/guide/signer.md";
const SIGNER_HOME = "/var/lib/touchmark-signer";
const SERVER = "touchmark-integrations";
const NODE_URL = "https://api.example.com";
/** The limit of each address in deploy/nftables.conf. */
const CONNECTIONS_MAX = 256;
const EXPOSURE_LIMIT = 3;

const site = await Site.create("systemd");
let acmeHost: Host;
let boltHost: Host;
let acme: Founder;
let bolt: Founder;
let chainId: string;

async function expectRunningChain(): Promise<void> {
  await untilVoting(acmeHost);
  await untilVoting(boltHost);
  await expectPayment(acme, bolt);
}

beforeAll(async () => {
  acmeHost = await site.addHost("acme", "server", ["api.example.com", "id.example.com"]);
  boltHost = await site.addHost("bolt", "server", ["node.bolt.example"]);
  acme = await addFounder(acmeHost, { name: "acme", nodeHost: "api.example.com" });
  bolt = await addFounder(boltHost, { name: "bolt", nodeHost: "node.bolt.example", hasTls: true });
  chainId = await foundNetwork(site, [acme, bolt]);

  await installNode(acmeHost, acme);
  await installNode(boltHost, bolt);
  await untilVoting(acmeHost);
  await untilVoting(boltHost);
  await attestReserves(bolt);
});

describe("the node's unit", () => {
  test("a payment becomes final, and the doctor finds nothing critical", async () => {
    await expectPayment(acme, bolt);
    await expectNoCriticalFinding(
      acme.shell,
      guideCommand("docs/guide/validator.md", "sudo touchmark node doctor"),
    );
  });

  test("the running node can be backed up", async () => {
    const backup = guideCommand("docs/guide/backup-and-recovery.md", "sudo touchmark node backup");
    expect(await acme.shell.run(`${backup} 2>&1`)).toContain(
      "Wrote and verified /var/backups/touchmark/mint-",
    );
  });

  test("a reload serves a renewed certificate", async () => {
    await site.authority.issue(["node.bolt.example", "renewed.bolt.example"], boltHost.root);
    await boltHost.root.run(`
      install -o touchmark -m 600 fullchain.pem /var/lib/touchmark/config/tls.crt
      install -o touchmark -m 600 privkey.pem /var/lib/touchmark/config/tls.key
      systemctl reload touchmark`);

    const served =
      "openssl s_client -connect node.bolt.example:7702 | openssl x509 -noout -ext subjectAltName";
    expect(await acme.shell.run(served)).toContain("renewed.bolt.example");
  });

  test("systemd restarts a killed node, which signs again", async () => {
    await boltHost.root.run("systemctl kill --signal KILL touchmark");
    await expect.poll(() => boltHost.root.run("systemctl show --value -p NRestarts touchmark")).toBe("1");
    await expectRunningChain();
  });
});

describe("the local signer's unit", () => {
  test("the node signs through the signer, and its user cannot read the key", async () => {
    const { root } = acmeHost;
    await root.run(`
      systemctl stop touchmark
      install -d -m 700 ${SIGNER_HOME}
      install -m 600 /var/lib/touchmark/config/validator_key.json ${SIGNER_HOME}
      rm /var/lib/touchmark/config/validator_key.json`);

    const flags = `--new --chain ${chainId} --socket /run/first.sock --passphrase-file /etc/touchmark/passphrase`;
    await root.start(
      "first-signer",
      `echo $$ > first.pid; exec touchmark node signer --home ${SIGNER_HOME} ${flags}`,
    );
    await root.until(`grep signing ${LOGS}/first-signer.log`);
    await root.run("kill $(cat first.pid); tail --pid $(cat first.pid) --follow /dev/null");

    await acme.shell.run(guideCommand(SIGNER_GUIDE, "service install --signer").replace(/ -- .*/, ""));
    await addNodeSettings(acmeHost.root, guideBlock(SIGNER_GUIDE, "signer.sock"));
    await root.run("systemctl start touchmark");
    await expectRunningChain();

    const { stderr } = await root.attempt(`runuser -u touchmark cat ${SIGNER_HOME}/validator_key.json`);
    expect(stderr).toContain("Permission denied");
  });

  test("with the guide's override, the signer sees a device and signs with a key in SoftHSM", async () => {
    // The device stands for a token's. It has the numbers of /dev/zero.
    const root = acmeHost.root.with({ MODULE: "/usr/lib/softhsm/libsofthsm2.so" });
    await root.run(`
      systemctl stop touchmark-signer
      groupadd --system hsm
      mknod -m 660 /dev/hsm0 c 1 5
      mkdir /var/lib/hsm
      echo "directories.tokendir = /var/lib/hsm" > /etc/softhsm/softhsm2.conf
      chmod -R a+rX /etc/softhsm
      echo 648219 > pin.txt
      softhsm2-util --init-token --free --label validator --pin 648219 --so-pin 648219
      cp ${SIGNER_HOME}/validator_key.json .
      cp /etc/touchmark/signer-passphrase passphrase.txt
      ${guideCommand(SIGNER_GUIDE, "hsm import")}
      install -o touchmark-signer -m 600 imported-key.json ${SIGNER_HOME}/validator_key.json
      chgrp -R hsm /dev/hsm0 /var/lib/hsm
      chmod -R g=u,o= /var/lib/hsm`);

    await overrideUnit(acmeHost, "touchmark-signer", "device", "[Service]\nExecStartPre=head -c 0 /dev/hsm0");
    expect((await root.attempt("systemctl restart touchmark-signer")).status).toBe(1);
    await root.run("systemctl stop touchmark-signer; systemctl reset-failed");

    await overrideUnit(acmeHost, "touchmark-signer", "hsm", guideBlock(SIGNER_GUIDE, "PrivateDevices=no"));
    await root.run("systemctl restart touchmark-signer");
    await expectRunningChain();
  });
});

describe("nginx", () => {
  beforeAll(async () => {
    const proxySettings = guideBlock(
      "docs/guide/monitoring-and-security.md",
      'trusted-proxies = "127.0.0.1"',
    );
    await addNodeSettings(acmeHost.root, proxySettings);
    await site.authority.issue(["api.example.com", "id.example.com"], acmeHost.root, "/etc/ssl/touchmark");
    await acmeHost.root.run(`
      cp ${RELEASE}/deploy/nginx.conf /etc/nginx/conf.d/node.conf
      cp ${RELEASE}/deploy/integrations/nginx.conf /etc/nginx/conf.d/integrations.conf
      nft --file ${RELEASE}/deploy/nftables.conf
      systemctl restart touchmark nginx`);
    await untilVoting(acmeHost);
    await untilVoting(boltHost);
  });

  test("a client on another host sees a payment through the proxy", async () => {
    await expectPayment(acme, { ...bolt, shell: bolt.shell.with({ TOUCHMARK_NODE: NODE_URL }) });
  });

  test("the proxy serves the web app, but neither metrics nor private data", async () => {
    const statusOf = (path: string) =>
      bolt.shell.statusOf(`-H "X-Forwarded-For: 127.0.0.1" ${NODE_URL}${path}`);
    expect(await statusOf("/")).toBe(200);
    expect(await statusOf("/v1/peers")).toBe(401);
    expect(await bolt.shell.run(`curl --silent ${NODE_URL}/metrics`)).not.toContain("touchmark_height");
  });

  test("nftables refuses the connections of one address above the limit", async () => {
    const script = `
      for open in $(seq 0 ${2 * CONNECTIONS_MAX}); do exec {socket}<> /dev/tcp/api.example.com/443 || break; done
      echo $open`;
    const open = Number(await boltHost.root.run(script));
    // Connections of the earlier tests may still count.
    expect(open).toBeGreaterThan(CONNECTIONS_MAX / 2);
    expect(open).toBeLessThanOrEqual(CONNECTIONS_MAX);
    await acmeHost.root.run(`nft delete table inet touchmark; nft --file ${RELEASE}/deploy/nftables.conf`);
  });
});

describe("the integration server's unit", () => {
  test("the server follows the node, runs a worker, and nginx publishes only its public routes", async () => {
    const home = `/var/lib/${SERVER}`;
    await acme.shell.run(`
      sudo useradd --system ${SERVER}
      sudo install -d -m 700 -o ${SERVER} ${home}
      sudo install -o ${SERVER} ${GENESIS_FILE} ${home}
      sudo install -m 600 passphrase.txt /etc/touchmark/integrations-passphrase
      sudo cp ${RELEASE}/deploy/integrations/${SERVER}.service /etc/systemd/system`);

    const server = acmeHost.root.in(home).with({ TOUCHMARK_NODE: NODE_URL, TOUCHMARK_HOME: home });
    const touchmark = `TOUCHMARK_PASSPHRASE=$(cat /etc/touchmark/integrations-passphrase) runuser -u ${SERVER} -- touchmark`;
    const request = await server.run(`${touchmark} integrations request acme --home . --trust genesis.json`);
    const endorsement = await appointServer(acme, request);
    const settings = guideBlock("deploy/integrations/nginx.conf", "public-url");
    await server.run("cat >> integrations.yaml", `${settings}endorsement: "${endorsement}"\n`);
    const apiKey = await server.run(
      `${touchmark} integrations key create erp --scope epcis:read --trust genesis.json`,
    );

    await overrideUnit(
      acmeHost,
      SERVER,
      "authority",
      `[Service]\nEnvironment=NODE_EXTRA_CA_CERTS=${CA_FILE}`,
    );
    await server.run(`systemctl enable --now ${SERVER}`);
    await bolt.shell.until(`curl --silent --show-error --fail ${SERVER_URL}/health`);
    await expectOnlyPublicRoutes({ inside: server, outside: bolt.shell, apiKey, address: acmeHost.address });
  });
});

test.each(["touchmark", "touchmark-signer", SERVER])(
  "%s runs with a low exposure, and stops cleanly",
  async (unit) => {
    expect(await exposureOf(acmeHost, unit)).toBeLessThan(EXPOSURE_LIMIT);
    await acmeHost.root.run(`systemctl is-active ${unit}; systemctl stop ${unit}`);
    expect(await acmeHost.root.run(`systemctl show --value -p Result ${unit}`)).toBe("success");
  },
);
