import { execFile, execFileSync } from "node:child_process";
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { runNode } from "@touchmark/operator";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { issueCertificate } from "../../../packages/node/test/config/certificate.ts";
import { TestNetwork } from "../../support/network.ts";
import { withClockShift } from "./support/clock-shift.ts";
import { prepareNetwork } from "./support/fault-network.ts";
import { HOUR_MS } from "./support/wrong-clocks.ts";

afterEach(() => TestNetwork.stopAll());

const CLI = join(import.meta.dirname, "../../../scripts/touchmark.ts");
const PATIENTLY = { timeout: 240_000, interval: 500 };
/** The speed and the free space of the test's host must not decide the test. */
const LENIENT = {
  TOUCHMARK_DOCTOR_FSYNC_MS: "600000",
  TOUCHMARK_DOCTOR_CLOCK_MS: "60000",
  TOUCHMARK_DOCTOR_DISK_MIB: "0",
  TOUCHMARK_DOCTOR_DISK_DAYS: "0",
  TOUCHMARK_DOCTOR_STALL_SECONDS: "86400",
  TOUCHMARK_DOCTOR_TIMEOUT_SECONDS: "120",
};

interface Problem {
  readonly code?: string;
  readonly message: string;
  readonly fix?: { readonly commands: readonly string[] };
}

/** An operator's shell, in which `touchmark` is the real command. */
class Operator {
  private readonly network: TestNetwork;

  constructor(network: TestNetwork) {
    const { directory } = network;
    this.network = network;
    const bin = join(directory, "bin");
    mkdirSync(bin);
    const script = `#!/bin/sh\nexec "${process.execPath}" "${CLI}" "$@"\n`;
    writeFileSync(join(bin, "touchmark"), script, { mode: 0o755 });
    // The host's own chrony may be unsynchronised.
    writeFileSync(join(bin, "chronyc"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
    vi.stubEnv("PATH", `${bin}:${process.env["PATH"]}`);
    onTestFinished(() => void vi.unstubAllEnvs());
  }

  run(script: string): Promise<{ readonly code: unknown; readonly out: string }> {
    const cwd = this.network.directory;
    const env = { ...process.env, ...LENIENT, SUDO_UID: undefined };
    return new Promise((resolve) => {
      execFile("sh", ["-ec", script], { cwd, env }, (error, out, err) =>
        resolve({ code: error?.code ?? 0, out: out + err }),
      );
    });
  }

  /** Runs in this process, because the tests repeat it until a problem appears or disappears. */
  async doctor(node: number, flag: string) {
    const output: string[] = [];
    const write = (text: string): void => void output.push(text);
    const io = { env: LENIENT, out: write, err: write, onSignal: () => undefined };
    const code = await runNode(["doctor", "--home", this.network.homeOf(node), flag], io);
    return { code, out: output.join("") };
  }

  /** Waits until the doctor names all of these problems. */
  expectProblems(node: number, codes: readonly string[]): Promise<readonly Problem[]> {
    return vi.waitFor(async () => {
      const { out } = await this.doctor(node, "--json");
      const results: readonly Problem[] = JSON.parse(out).results;
      expect(
        results.map((it) => it.code),
        out,
      ).toEqual(expect.arrayContaining([...codes]));
      return results;
    }, PATIENTLY);
  }

  async pasteFixes(problems: readonly Problem[], ...codes: readonly string[]): Promise<void> {
    const commands = problems.flatMap((it) => (codes.includes(`${it.code}`) ? (it.fix?.commands ?? []) : []));
    expect(await this.run(commands.join("\n"))).toMatchObject({ code: 0 });
  }
}

/** Mistakes in the home of a node that is not running. */
async function plantInStoppedHome(network: TestNetwork, node: number): Promise<void> {
  const home = network.homeOf(node);
  const at = (name: string) => join(home, "config", name);
  chmodSync(at("validator_key.json"), 0o644);
  writeFileSync(at("ledger.secret"), `${"0".repeat(63)}1\n`);
  const lastMonth = new Date(Date.now() - 720 * HOUR_MS);
  utimesSync(at("node_key.json"), lastMonth, lastMonth);
  // The certificate is for 127.0.0.1, and is valid for two days.
  const { cert, caKey } = issueCertificate(join(home, "config"));
  chmodSync(caKey, 0o644);
  const api = `[api]\nhosts = "api.example.com"\ntls-cert = "${cert}"\ntls-key = "${caKey}"`;
  const others = `[metrics]\nhost = "192.0.2.1"\n[signer]\nsocket = "${home}/signer.sock"`;
  writeFileSync(at("config.toml"), `port-base = ${network.portOf(node)}\n${api}\n${others}\n`);
  const squatter = createServer((socket) => socket.destroy());
  onTestFinished(() => void squatter.close());
  await new Promise<void>((resolve) => squatter.listen(network.portOf(node) + 1, "127.0.0.1", resolve));
}

test("N-530 the doctor names each mistake in a stopped node's home, changes nothing, and its fixes work", async () => {
  const network = await prepareNetwork({ validators: 1 });
  const operator = new Operator(network);
  const home = network.homeOf(0);
  await plantInStoppedHome(network, 0);
  const listing = () => execFileSync("ls", ["-lRA", "--full-time", home], { encoding: "utf8" });
  const before = listing();
  const problems = await operator.expectProblems(0, [
    ...["NODE_STOPPED", "KEY_EXPOSED", "SECRET_WRONG", "BACKUP_MISSING", "SIGNER_UNAVAILABLE"],
    ...["TLS_EXPIRING", "TLS_KEY_MISMATCH", "TLS_NAME_MISMATCH", "TLS_KEY_EXPOSED"],
    ...["PORT_IN_USE", "ADDRESS_NOT_LOCAL"],
  ]);
  expect(listing()).toBe(before);
  expect(readdirSync(join(home, "data"))).toEqual([]);

  await operator.pasteFixes(problems, "KEY_EXPOSED", "TLS_KEY_EXPOSED", "TLS_EXPIRING");
  appendFileSync(join(home, "config", "config.toml"), "[storage]\nsnyc = true\n");
  const { code, out } = await operator.run(`touchmark node doctor --home ${home}`);
  expect(code).toBe(2);
  expect(out).toContain("unknown setting storage.snyc (did you mean storage.sync?)");
  expect(out).toMatch(/^UNKNOWN +split, services, peers, lag, .*needs a running node/m);
  expect(out).not.toContain("permissions");
  expect(await operator.run(`touchmark node doctor --home ${home} --verbos`)).toMatchObject({ code: 3 });
});

test("N-532 the doctor names each mistake in a running network, and is silent on a healthy node", async () => {
  const network = await prepareNetwork({ validators: 4 });
  const operator = new Operator(network);
  const [healthy, careless, early] = [0, 1, 2];
  const top = (args: string) => operator.run(`touchmark chain top ${args}`);

  // The others know only the careless node's announced address, so it connects but cannot be dialled.
  for (const node of [0, 2, 3]) {
    rmSync(network.homeOf(node), { recursive: true });
    await network.initNode(node, { peers: [0, 2, 3].filter((it) => it !== node) });
  }
  const unforwarded = `/ip4/127.0.0.1/tcp/${network.portOf(careless) + 9}`;
  const flags = ["--storage-sync", "false", "--files-replicate", "never", "--p2p-announce", unforwarded];
  network.start(careless, ...flags, "--files-min-free-mib", "100000000");
  network.startWith(early, withClockShift(HOUR_MS));
  await network.startNodes([healthy, 3], "--files-min-free-mib", "0");
  for (const node of [careless, early]) await network.healthy(node);
  await network.untilLogged(early, '"started"');
  await operator.run(`touchmark node admin ban ${network.keyOf(3)} --home ${network.homeOf(early)}`);

  const mistakes = ["PORT_UNREACHABLE", "SYNC_DISABLED", "REPLICATION_DISABLED", "DISK_LOW"];
  const [problems, banned, others] = await Promise.all([
    operator.expectProblems(careless, mistakes),
    operator.expectProblems(early, ["CLOCK_WRONG", "PEER_BANNED"]),
    operator.expectProblems(healthy, [
      "PEER_CLOCK_SKEW",
      "RECOVERY_KEY_MISSING",
      "ARBITER_MISSING",
      "SEAL_ISSUER_MISSING",
    ]),
    operator.expectProblems(3, ["PEER_DISCONNECTED"]),
  ]);
  expect(problems.find((it) => it.code === "PORT_UNREACHABLE")?.message).toContain(unforwarded);

  await Promise.all([
    operator.pasteFixes(problems, "PORT_UNREACHABLE", "SYNC_DISABLED"),
    operator.pasteFixes(banned, "PEER_BANNED"),
    operator.pasteFixes(others, "RECOVERY_KEY_MISSING"),
  ]);
  network.signal(early, "SIGUSR2");
  await network.kill(healthy, "SIGTERM");
  await network.startNodes([healthy], "--files-min-free-mib", "0");
  await vi.waitFor(
    async () => expect(await operator.doctor(healthy, "--doctor-skip=trade")).toEqual({ code: 0, out: "" }),
    PATIENTLY,
  );

  await vi.waitFor(async () => {
    const [local, remote] = await Promise.all([
      top(`--home ${network.homeOf(healthy)}`),
      top(`--node ${network.urlOf(3)} --json`),
    ]);
    expect(local.out).toMatch(/^Disk +.* free/m);
    expect(local.out.match(/^[0-9a-f]{8}\*? +member +yes +(?:self|up) .* Registrar \d$/gm)).toHaveLength(4);
    expect(JSON.parse(remote.out)).toMatchObject({
      status: { peers: 3 },
      consensus: { view: expect.anything() },
    });
  }, PATIENTLY);
});
