/**
 * Both Helm charts, with the commands of docs/guide/containers.md. Three validators run in pods. The fourth runs beside
 * the cluster, because four would request 16 GiB of memory. Each test continues from the previous one.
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
import {
  grantAccess,
  INGRESS_ADDRESS,
  REPOSITORY,
  STORAGE_CLASS,
  startCluster,
  storeCertificate,
  tagImage,
  untilProbe,
  untilRolledOut,
} from "./support/kubernetes.ts";
import { CPU_REQUEST } from "./support/overrides.ts";
import { CA_FILE, Site } from "./support/site.ts";

const GUIDE = "docs/guide/containers.md";
const CPU_OVERRIDE = `--set resources.requests.cpu=${CPU_REQUEST}`;

const site = await Site.create("kubernetes");
let host: Host;
let acme: Founder;
let bolt: Founder;
let cast: Founder;

/** The guide's command, for the founder's release. */
function commandFor({ name }: Founder, text: string): string {
  return guideCommand(GUIDE, text).replaceAll("acme", name);
}

async function installNode(founder: Founder): Promise<void> {
  const { name, shell } = founder;
  await grantAccess(shell);
  await storeCertificate(site, shell, `${name}-tls`, [`${name}.mint.svc`]);

  await shell.run(guideBlock(GUIDE, "generic acme-passphrase").replaceAll("acme", name));
  await shell.run(
    `${commandFor(founder, "helm install acme")} --set api.tlsSecret=${name}-tls ${CPU_OVERRIDE}`,
  );
  await shell.run(
    `touchmark config network add mint --node https://${name}.mint.svc:7702 --trust ${GENESIS_FILE}`,
  );
}

async function untilVoting({ name, shell }: Founder): Promise<void> {
  await untilRolledOut(shell, name);
  await untilProbe(shell, name, "/consensus");
}

function fieldOfPod(pod: string, path: string): Promise<string> {
  return acme.shell.run(`kubectl get pod ${pod} --output 'jsonpath={${path}}'`);
}

/** Waits until a container of the pod has logged the text. */
async function expectLog(pod: string, container: string, text: string): Promise<void> {
  const read = () => acme.shell.run(`kubectl logs ${pod} --container ${container}`);
  await expect.poll(read).toContain(text);
}

beforeAll(async () => {
  host = await site.addHost("cluster", "engine", ["node.dome.example", "id.example.com"]);
  await startCluster(site, host);

  acme = await addFounder(host, { name: "acme", nodeHost: "acme-p2p.mint.svc" });
  bolt = await addFounder(host, { name: "bolt", nodeHost: "bolt-p2p.mint.svc" });
  cast = await addFounder(host, { name: "cast", nodeHost: "cast-p2p.mint.svc" });
  const dome = await addFounder(host, { name: "dome", nodeHost: "node.dome.example" });
  await foundNetwork(site, [acme, bolt, cast, dome]);

  for (const founder of [acme, bolt, cast]) await installNode(founder);
  await dome.shell.start("dome", guideCommand("docs/guide/validator.md", "touchmark node start"));
  for (const founder of [acme, bolt, cast]) await untilVoting(founder);
  await attestReserves(bolt);
});

describe("the node's chart", () => {
  test("a payment becomes final, and the doctor finds nothing critical", async () => {
    await expectPayment(acme, cast);
    await expectNoCriticalFinding(acme.shell, commandFor(acme, "acme-0 -- touchmark node doctor"));
  });

  test("without the Secret of its home, an upgraded pod continues from its volume", async () => {
    await tagImage(host, "next");
    await cast.shell.run(commandFor(cast, "delete secret acme-home"));
    await untilProbe(cast.shell, "cast", "/safe-to-stop");

    await cast.shell.run(
      "helm upgrade cast deploy/helm/touchmark --reuse-values --set-string image.tag=next",
    );
    await untilVoting(cast);
    expect(await fieldOfPod("cast-0", ".spec.containers[0].image")).toBe(`${REPOSITORY}:next`);
    await expectPayment(acme, cast);
  });

  test("the disruption budget refuses to evict a ready validator", async () => {
    const flags = "--pod-selector app.kubernetes.io/instance=bolt --delete-emptydir-data --dry-run=server";
    const { stderr } = await bolt.shell.attempt(`kubectl drain cluster ${flags} --timeout 30s`);
    expect(stderr).toContain("would violate the pod's disruption budget");
  });

  test("a reload serves the renewed certificate of the Secret", async () => {
    await storeCertificate(site, bolt.shell, "bolt-tls", ["bolt.mint.svc", "renewed.bolt.example"]);
    await bolt.shell.until("kubectl exec bolt-0 -- cat /etc/touchmark/tls/tls.crt | cmp - fullchain.pem");

    await bolt.shell.run(commandFor(bolt, "acme-0 -- touchmark-node reload"));
    const served = "openssl s_client -connect bolt.mint.svc:7702 | openssl x509 -noout -ext subjectAltName";
    expect(await bolt.shell.run(served)).toContain("renewed.bolt.example");
  });

  test("in maintenance, the stopped node verifies its chain, and afterwards it votes again", async () => {
    await cast.shell.run(commandFor(cast, "maintenance=true"));
    await cast.shell.until("kubectl exec cast-0 -- grep --text infinity /proc/1/cmdline");
    await cast.shell.run(commandFor(cast, "acme-0 -- touchmark-node verify"));

    await cast.shell.run(commandFor(cast, "maintenance=false"));
    await untilVoting(cast);
    await expectPayment(acme, cast);
  });

  test("after home.createUntil, a pod with a lost volume refuses to start, and the other three continue", async () => {
    await cast.shell.run(`
      helm upgrade cast deploy/helm/touchmark --reuse-values --set home.createUntil=2020-01-01T00:00:00Z
      kubectl scale statefulset cast --replicas 0
      kubectl delete persistentvolumeclaim data-cast-0
      kubectl scale statefulset cast --replicas 1`);
    await expectLog("cast-0", "prepare-home", "its key must not sign again");
    await expectPayment(acme, bolt);
    await cast.shell.run("helm uninstall cast --wait");
  });

  test("a second replica refuses to start", async () => {
    await bolt.shell.run("kubectl scale statefulset bolt --replicas 2");
    await expectLog("bolt-1", "prepare-home", "A second replica would sign with the same key");
    await bolt.shell.run("kubectl scale statefulset bolt --replicas 1");
  });
});

describe("the integration server's chart", () => {
  const chart = "server deploy/helm/touchmark-integrations";

  beforeAll(async () => {
    const { shell } = acme;
    const endorsement = await appointServer(acme, await shell.run("touchmark integrations request acme"));
    await storeCertificate(site, shell, "server-tls", ["id.example.com"]);
    await shell.run(`
      kubectl create secret generic site-ca --from-file=ca.crt=${CA_FILE}
      kubectl create secret generic server --from-file=passphrase=passphrase.txt --from-file ${GENESIS_FILE} \
        --from-file=server.key=$(awk '/^key-file/ { print $2 }' integrations.yaml)`);

    const values = {
      node: "https://acme.mint.svc:7702",
      secret: "server",
      ingress: { host: "id.example.com", tlsSecret: "server-tls", proxies: [INGRESS_ADDRESS] },
      settings: { endorsement },
      storage: { className: STORAGE_CLASS },
    };
    await shell.run(
      `helm install ${chart} --values - --set image=${REPOSITORY}:$VERSION ${CPU_OVERRIDE}`,
      JSON.stringify(values),
    );
  });

  test("a pod that does not trust the node's authority crashes, and an upgrade with caSecret replaces it", async () => {
    const lastExitCode = () =>
      fieldOfPod("server-0", ".status.containerStatuses[0].lastState.terminated.exitCode");
    await expect.poll(lastExitCode).toMatch(/^[1-9]/);
    await expectLog("server-0", "server", "TLS_CERTIFICATE");

    await acme.shell.run(`helm upgrade ${chart} --reuse-values --set caSecret=site-ca`);
    await untilRolledOut(acme.shell, "server");
    await expect.poll(() => acme.shell.statusOf(`${SERVER_URL}/health`)).toBe(200);
  });

  test("the server runs a worker, and the Ingress publishes only its public routes", async () => {
    const flags =
      "--config /config/integrations.yaml --trust /secret/genesis.json --passphrase-file /run/touchmark/passphrase";
    const apiKey = await acme.shell.run(
      `kubectl exec server-0 -- touchmark integrations key create erp --scope epcis:read ${flags}`,
    );

    await acme.shell.start("port-forward", "kubectl port-forward server-0 7801");
    await acme.shell.until("curl --silent --show-error --fail http://127.0.0.1:7801/health");
    const address = await fieldOfPod("server-0", ".status.podIP");
    await expectOnlyPublicRoutes({ inside: acme.shell, outside: bolt.shell, apiKey, address });
  });
});
