/** The files in deploy/ and the workflows, checked with their own tools. package.test.ts runs the image's command. */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { ConfigSection } from "@touchmark/client";
import { readSettings } from "@touchmark/integrations";
import { checkTransport, readConfig } from "@touchmark/node";
import { describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { scratchDirectory, scratchFile } from "../../support/devnet.ts";
import { ROOT, run } from "./support/installation.ts";

const CHART = join(ROOT, "deploy/helm/touchmark");
const REQUIRED = ["--set", "image.repository=touchmark,image.tag=test,home.secret=acme-home"];
const PROMTOOL = process.env["PROMTOOL"] ?? "promtool";
const HOUR_MS = 3_600_000;

interface Container {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value?: string }[];
}

function envOf({ env }: Container): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(env.map((it) => [it.name, it.value]));
}

async function render(values: object) {
  const file = scratchFile("values.yaml", JSON.stringify(values));
  const { stdout } = await run("helm", ["template", "acme", CHART, ...REQUIRED, "--values", file]);
  const objects = parseAllDocuments(stdout).map((it) => it.toJS());
  const find = (kind: string, name = "acme") =>
    objects.find((it) => it.kind === kind && it.metadata.name === name);
  return { find, pod: find("StatefulSet").spec.template.spec };
}

/** Renders the integration server's chart. */
async function renderServer(...flags: readonly string[]) {
  const values = "image=a,node=b,secret=c,ingress.host=id.example,ingress.proxies={10.0.0.0/8}";
  const args = ["template", "acme", `${CHART}-integrations`, "--set", values, ...flags];
  const objects = parseAllDocuments((await run("helm", args)).stdout).map((it) => it.toJS());
  const find = (kind: string) => objects.find((it) => it?.kind === kind && it.metadata.name === "acme");
  return { find, pod: find("StatefulSet").spec.template.spec };
}

/** The configuration that the node reads from the container's environment. */
function configOf(container: Container) {
  return readConfig({ path: scratchFile("config.toml", ""), flags: {}, env: envOf(container) });
}

test("actionlint accepts the workflows", async () => {
  expect((await run("actionlint", [], { cwd: ROOT })).stdout).toBe("");
});

test("a failure on macOS, Windows or arm64 does not block the release for Linux on x64", () => {
  const jobsOf = (name: string) => parse(readFileSync(join(ROOT, ".github/workflows", name), "utf8")).jobs;
  const ci = jobsOf("ci.yml");
  expect(ci.test).not.toHaveProperty("continue-on-error");
  expect(ci).toMatchObject({
    platform: { "continue-on-error": true },
    windows: { "continue-on-error": true },
  });

  // By default, a failed job of a matrix cancels the others.
  expect(jobsOf("release.yml").build).toMatchObject({
    "continue-on-error": expect.stringContaining("matrix.arch == 'arm64'"),
    strategy: { "fail-fast": false },
  });
});

test.each([[["x64"]], [["x64", "arm64"]]])(
  "a release lists the archives that were built: %j",
  async (built) => {
    const directory = scratchDirectory();
    const archives = built.map((arch) => `touchmark-1.0.0-linux-${arch}.tar.gz`);
    for (const arch of built) {
      const build = `mkdir ${arch}; cd ${arch}; echo ${arch} > touchmark-1.0.0-linux-${arch}.tar.gz; sha256sum * > SHA256SUMS`;
      await run("sh", ["-ec", build], { cwd: directory });
    }

    const { draft } = parse(readFileSync(join(ROOT, ".github/workflows/release.yml"), "utf8")).jobs;
    const steps: readonly { readonly id?: string; readonly run: string }[] = draft.steps;
    await run("bash", ["-ec", steps.find((it) => it.id === "combine")?.run ?? "false"], { cwd: directory });
    expect(readFileSync(join(directory, "x64/SHA256SUMS"), "utf8").match(/touchmark-.*/g)).toEqual(archives);
  },
);

test("npx selects the version of pnpm that package.json names", async () => {
  const { packageManager } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  expect(packageManager).toMatch(/^pnpm@\d+\.\d+\.\d+$/);
  // Without the variables of the npx that runs this test, npm reads the setting from .npmrc.
  const options = { cwd: ROOT, env: { PATH: process.env["PATH"], HOME: scratchDirectory() } };
  expect((await run("npm", ["config", "get", "package"], options)).stdout.trim()).toBe(packageManager);
});

test("the Compose file is valid, and its Prometheus loads the alerts and scrapes every validator", async () => {
  const args = ["--file", join(ROOT, "deploy/compose.yaml"), "config", "--format", "json"];
  const configure = (DOMAINS: string) => run("docker-compose", args, { env: { ...process.env, DOMAINS } });
  await expect(configure("")).rejects.toThrow("nothing can remove one");

  const { services } = JSON.parse((await configure("factory")).stdout);
  expect(services.init.command.slice(-2)).toEqual(["--domains", "factory"]);
  const directory = scratchDirectory();
  for (const { type, source, target } of [...services.prometheus.volumes, ...services.grafana.volumes])
    if (type === "bind") cpSync(source, join(directory, target));
  const config = join(directory, "etc/prometheus/prometheus.yml");
  expect((await run(PROMTOOL, ["check", "config", config])).stdout).toMatch(/SUCCESS: [1-9]\d* rules found/);
  const hosts: string[] = services.init.command.slice(3, services.init.command.indexOf("--domains"));
  expect(hosts).toHaveLength(4);
  for (const host of hosts) {
    expect(basename(services[host].environment.TOUCHMARK_HOME)).toBe(host);
    expect(readFileSync(config, "utf8")).toContain(`"${host}:7703"`);
  }
});

test("the integration server's examples publish only its public port", async () => {
  const directory = join(ROOT, "deploy/integrations");
  const proxy = readFileSync(join(directory, "nginx.conf"), "utf8");
  expect(proxy.match(/proxy_pass .*/g)).toEqual(["proxy_pass http://127.0.0.1:7800;"]);
  const env = { ...process.env, TOUCHMARK_NODE: "https://node.example", CA_FILE: "/ca.pem" };
  const compose = ["--file", join(directory, "compose.yaml"), "config", "--format", "json"];
  const { server } = JSON.parse((await run("docker-compose", compose, { env })).stdout).services;
  expect(server.environment.NODE_EXTRA_CA_CERTS).toBe("/ca.pem");
  // `integrations request` writes absolute paths into integrations.yaml.
  expect(server.volumes).toMatchObject([{ source: server.working_dir, target: server.working_dir }]);
  const deployed = async (...flags: readonly string[]) => {
    const { find } = await renderServer(...flags);
    expect(find("Ingress").spec.rules[0].http.paths).toMatchObject([
      { backend: { service: { name: "acme" } } },
    ]);
    const config = ConfigSection.parse("a.yaml", find("ConfigMap").data["integrations.yaml"], "");
    const { port, privateUrl } = readSettings(config, { nodeUrl: "", dataDirectory: "" });
    expect(find("Service").spec.ports).toMatchObject([{ port }]);
    return { privateUrl, rule: find("NetworkPolicy")?.spec.ingress[1] };
  };
  expect(await deployed()).toEqual({ privateUrl: "http://127.0.0.1:7801" });
  expect(await deployed("--set", "privateFrom[0].podSelector.matchLabels.app=erp")).toEqual({
    privateUrl: "http://0.0.0.0:7801",
    rule: { ports: [{ port: 7801 }], from: [{ podSelector: { matchLabels: { app: "erp" } } }] },
  });
});

test("systemd-analyze rates the exposure of the integration server's unit below 3", async () => {
  const unit = join(ROOT, "deploy/integrations/touchmark-integrations.service");
  const { stdout } = await run("systemd-analyze", ["security", "--offline=true", unit]);
  expect(stdout).toMatch(/Overall exposure level for \S+ [0-2]\.\d /);
});

describe("the integration server's Helm chart", () => {
  test("with caSecret, the server trusts that Secret's certificate authority", async () => {
    const { pod } = await renderServer("--set", "caSecret=mint-ca");
    const [server] = pod.containers;
    expect(envOf(server)["NODE_EXTRA_CA_CERTS"]).toBe("/ca/ca.crt");
    expect(server.volumeMounts).toContainEqual({ name: "ca", mountPath: "/ca" });
    // A Secret from cert-manager also holds a private key, which the server must not see.
    const secret = { secretName: "mint-ca", items: [{ key: "ca.crt", path: "ca.crt" }] };
    expect(pod.volumes).toContainEqual({ name: "ca", secret });

    const [withoutAuthority] = (await renderServer()).pod.containers;
    expect(envOf(withoutAuthority)).not.toHaveProperty("NODE_EXTRA_CA_CERTS");
  });

  test("an upgrade replaces a pod that is not ready", async () => {
    const { find } = await renderServer();
    expect(find("StatefulSet").spec.podManagementPolicy).toBe("Parallel");
  });

  test("the pod has the settings that the restricted security level requires", async () => {
    const { pod } = await renderServer();
    expect(pod.securityContext).toMatchObject({
      runAsNonRoot: true,
      seccompProfile: { type: "RuntimeDefault" },
    });
    expect(pod.containers).toMatchObject([
      { securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } } },
    ]);
  });

  test("values set the resources, the pull secrets and the storage class", async () => {
    const values = "resources.limits.memory=6Gi,pullSecrets={registry},storage.className=ssd";
    const { find, pod } = await renderServer("--set", values);
    expect(pod.containers[0].resources.limits).toEqual({ memory: "6Gi" });
    expect(pod.imagePullSecrets).toEqual([{ name: "registry" }]);
    expect(find("StatefulSet").spec.volumeClaimTemplates[0].spec.storageClassName).toBe("ssd");

    // An empty name would turn off the cluster's default class.
    const [claim] = (await renderServer()).find("StatefulSet").spec.volumeClaimTemplates;
    expect(claim.spec).not.toHaveProperty("storageClassName");
  });
});

describe("the node's Helm chart", () => {
  test("helm lint accepts it, and the schema refuses a second replica and a changed port", async () => {
    await run("helm", ["lint", "--strict", CHART, ...REQUIRED, "--set", "podMonitor.create=true"]);
    await expect(render({ replicas: 2 })).rejects.toThrow("replicas");
    await expect(render({ settings: { "metrics.port": 9_000 } })).rejects.toThrow("metrics.port");
  });

  test("by default the API stays inside the pod, and peers reach a pod that is not ready", async () => {
    const { find, pod } = await render({});
    expect(() => checkTransport(configOf(pod.containers[0]))).not.toThrow();
    expect(find("Service")).toBeUndefined();
    expect(find("Service", "acme-p2p").spec.publishNotReadyAddresses).toBe(true);
    expect(pod.enableServiceLinks).toBe(false);
  });

  test("the node accepts the settings and the TLS files that the chart passes", async () => {
    const settings = {
      "api.transactions-per-second": 1_000_000,
      "storage.history": true,
      "log.level": "warn",
    };
    const { find, pod } = await render({ settings, api: { tlsSecret: "tls", hosts: ["api.example.com"] } });
    const config = configOf(pod.containers[0]);
    expect(config).toMatchObject({ ...settings, "api.host": "0.0.0.0" });
    expect(config["api.hosts"]).toMatch(/^api\.example\.com,acme,/);
    expect(() => checkTransport(config)).not.toThrow();
    expect(find("Service").spec.ports[0].port).toBe(config["api.port"]);
    // The Service has no other pod, so the last running validator must still serve reads.
    expect(find("Service").spec.publishNotReadyAddresses).toBe(true);
  });

  test("a validator can run without an index, and a follower with one in PostgreSQL", async () => {
    const url = "postgres://touchmark@db/reader1";
    const [validator] = (await render({ index: { enabled: false } })).pod.containers;
    const [follower] = (await render({ index: { url, passwordSecret: "db" } })).pod.containers;
    expect(configOf(validator)["index.enabled"]).toBe(false);
    expect(configOf(follower)).toMatchObject({ "index.enabled": true, "index.url": url });
    const valueFrom = { secretKeyRef: { name: "db", key: "password" } };
    expect(follower.env).toContainEqual({ name: "PGPASSWORD", valueFrom });
  });

  test("a home is created only before home.createUntil, so the key of a lost volume never signs again", async () => {
    const container: Container = (await render({})).pod.initContainers[0];
    const [home, secret] = [join(scratchDirectory(), "node"), join(scratchDirectory(), "secret")];
    mkdirSync(join(secret, "..data"), { recursive: true });
    for (const name of ["config.toml", "validator_key.json"]) {
      writeFileSync(join(secret, "..data", name), "from the Secret", { mode: 0o440 });
      symlinkSync(`..data/${name}`, join(secret, name));
    }
    const prepare = (hoursLeft: number, POD_NAME = "acme-0") => {
      const CREATE_UNTIL = new Date(Date.now() + hoursLeft * HOUR_MS).toISOString();
      const env = { ...process.env, POD_NAME, CREATE_UNTIL, TOUCHMARK_HOME: home, SECRET_DIRECTORY: secret };
      // Kubernetes turns $$ into $.
      const [program = "", ...args] = [...container.command, ...container.args].map((it) =>
        it.split("$$").join("$"),
      );
      return run(program, args, { env });
    };
    const key = join(home, "config/validator_key.json");

    await expect(prepare(48)).rejects.toThrow("is more than a day ahead. Set it to an hour from now.\n");
    await expect(prepare(1, "acme-1")).rejects.toThrow("with its own key.\n");
    await prepare(1);
    expect(readFileSync(key, "utf8")).toBe("from the Secret");
    writeFileSync(key, "replaced");
    chmodSync(key, 0o660);
    for (const hoursLeft of [1, -1]) await prepare(hoursLeft);
    expect([readFileSync(key, "utf8"), statSync(key).mode & 0o777]).toEqual(["replaced", 0o600]);
    rmSync(home, { recursive: true });
    await expect(prepare(-1)).rejects.toMatchObject({
      code: 3,
      stderr: expect.stringContaining("must not sign"),
    });
    expect(existsSync(home)).toBe(false);
  });
});
