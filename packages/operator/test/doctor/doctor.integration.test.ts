import {
  appendFileSync,
  chmodSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Overview, OverviewValidator } from "@touchmark/api";
import { buildGenesis, genesisDomains } from "@touchmark/client";
import { findNodeHome } from "@touchmark/client/native";
import {
  Duration,
  Height,
  MILLISECOND,
  must,
  Nanos,
  SECOND,
  secretKeyFromSeed,
  View,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { readConfig } from "@touchmark/node/config/config";
import { homePaths } from "@touchmark/node/config/home";
import { toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import { RELEASE } from "@touchmark/node/runtime/release";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { issueCertificate } from "../../../node/test/config/certificate.ts";
import { listenOnAdminSocket } from "../../src/admin/admin-server.ts";
import { recordBackup } from "../../src/admin/last-backup.ts";
import { formatResults, statusOf } from "../../src/doctor/command.ts";
import { type Result, runChecks } from "../../src/doctor/doctor.ts";
import { fix, ok, unknown, warning } from "../../src/doctor/finding.ts";
import { otherBuildAdvice } from "../../src/doctor/network-checks.ts";
import { checkProgress } from "../../src/doctor/progress-check.ts";
import { Shell } from "../../src/doctor/shell.ts";
import { examine, type RunningNode, type Subject } from "../../src/doctor/subject.ts";
import { run } from "../program/run.ts";

const DAY_MS = 86_400_000;
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
let directory = "";
let home = "";

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  home = join(directory, "home");
  const [registrar, fund] = [signerOf(1), signerOf(3)];
  const { json } = buildGenesis({
    name: "one-node",
    domains: genesisDomains("all"),
    time: Nanos.of(1_790_000_000_000_000_000n),
    participants: [
      { signer: registrar, name: "Registrar", roles: ["registrar"] },
      { signer: fund, name: "Fund", roles: [] },
    ],
    validators: [{ signer: signerOf(2), participant: registrar }],
    currencies: [],
    fund,
  });
  const genesis = join(directory, "genesis.json");
  writeFileSync(genesis, JSON.stringify(json));
  await run("init", "--home", home, "--genesis", genesis, "--api-access", "public", "--insecure-plain-keys");
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** The codes of one check's findings, or their status if they are no problems. */
async function codesOf(check: string, change: Partial<Subject> = {}, flags = {}): Promise<readonly string[]> {
  const results = await runChecks({ ...(await examine(home, { flags, env: {} })), ...change });
  return results.filter((it) => it.check === check).map((it) => ("code" in it ? it.code : it.status));
}

const set = (name: string, value: string) => run("config", "set", name, value, "--home", home);

test("N-530 a check that could not run is never healthy, and a known problem comes first", () => {
  const results: readonly Result[] = [
    { check: "disk", ...ok("Fine.") },
    { check: "lag", ...unknown("A", "Not checked.", fix("")) },
    { check: "peers", ...warning("B", "\u001b[2J is gone.", fix("Dial it.", "true")) },
  ];
  expect([1, 2, 3].map((count) => statusOf(results.slice(0, count)))).toEqual(["ok", "unknown", "warning"]);
  expect(formatResults(results.slice(0, 1), false)).toBe("");
  expect(formatResults(results.slice(0, 1), true)).toBe("OK       disk: Fine.\n");
  expect(formatResults(results, false)).toContain(
    "WARNING  peers: \ufffd[2J is gone.\n  Fix: Dial it.\n    true\n",
  );
});

test("N-530 an invalid flag or check name exits with 3, and a missing home with 2", async () => {
  for (const flags of [["--wrong"], ["--doctor-fsync-ms", "fast"], ["--doctor-skip", "bakup"]])
    expect((await run("doctor", "--home", home, ...flags)).code).toBe(3);
  expect(await run("doctor", "--home", directory)).toMatchObject({
    code: 2,
    out: expect.stringContaining("no node in"),
  });
});

test("N-530 a check that throws is unknown, and the thresholds can be set", async () => {
  expect(await codesOf("fsync", {}, { "doctor.fsync-ms": "0" })).toEqual(["FSYNC_SLOW"]);
  expect(await codesOf("fsync", {}, { "doctor.fsync-ms": "600000" })).toEqual(["ok"]);
  rmSync(homePaths(home).data, { recursive: true });
  expect(await codesOf("fsync")).toEqual(["CHECK_FAILED"]);
  expect(await codesOf("fsync", {}, { "doctor.skip": "fsync" })).toEqual(["skipped"]);
});

test("N-531 a node that does not respond is reported as frozen, and not as stopped", async () => {
  const listener = await listenOnAdminSocket(homePaths(home).adminSocket, () => new Promise(() => undefined));
  onTestFinished(() => listener.close());

  const { absence } = await examine(home, { flags: { "doctor.timeout-seconds": "1" }, env: {} });

  expect(absence).toMatchObject({
    code: "NODE_UNRESPONSIVE",
    message: expect.stringContaining("frozen or overloaded"),
  });
});

test("N-531 a paused node's reason, full disks and filling disks are reported", async () => {
  const disk = { path: home, isEssential: true, freeBytes: 1e12 };
  const disks = [
    { ...disk, freeBytes: 1 },
    { ...disk, daysUntilFull: 2.5 },
    { ...disk, daysUntilFull: 200 },
  ];
  const listener = await listenOnAdminSocket(homePaths(home).adminSocket, async () => ({
    paused: "full",
    disks,
  }));
  onTestFinished(() => listener.close());
  expect([await codesOf("node"), await codesOf("disk")]).toEqual([
    ["NODE_PAUSED"],
    ["DISK_FULL", "DISK_FILLING"],
  ]);
});

test("the service's home is used only if the default home has no node", () => {
  const missing = join(directory, "missing");
  expect([
    findNodeHome(home, directory),
    findNodeHome(missing, home),
    findNodeHome(directory, missing),
  ]).toEqual([home, home, directory]);
});

test("N-533 a new home needs no backup until the threshold has passed, and an old backup is reported", async () => {
  const later = { now: Date.now() + 3 * DAY_MS };
  expect([await codesOf("backup"), await codesOf("backup", later)]).toEqual([["ok"], ["BACKUP_MISSING"]]);
  recordBackup(home, { time: Date.now(), height: Height.of(5), path: join(directory, "backup") });
  expect([await codesOf("backup"), await codesOf("backup", later)]).toEqual([["ok"], ["BACKUP_OLD"]]);
});

test("N-597 a fix never creates a directory that the node's own record names", async () => {
  recordBackup(home, { time: 0, height: Height.of(5), path: "/etc/systemd/system/ssh.service.d/backup" });
  const results = await runChecks(await examine(home, { flags: {}, env: {} }));
  const output = formatResults(results, false);
  expect(output).toContain(`node backup --to ${home}-backups`);
  expect(output).not.toContain("ssh.service.d");
});

test("files that the node's user cannot open, and data that every user can, are reported", async () => {
  const { uid, gid } = statSync(home);
  expect(await codesOf("permissions", { owner: { uid: uid + 1, gid: gid + 1 } })).toEqual(["WRONG_OWNER"]);
  for (const path of [home, homePaths(home).data]) chmodSync(path, 0o755);
  expect(await codesOf("permissions")).toEqual(["DATA_EXPOSED"]);
});

test("under sudo, a fix runs as the node's user, and quotes the home", () => {
  const shell = new Shell("/srv/my $node", { uid: 64_123, gid: 5 }, { SUDO_UID: "1000" });
  expect(shell.asOwner(shell.touchmark("node start"))).toBe(
    `sudo -u "#64123" touchmark node start --home '/srv/my $node'`,
  );
});

test("a certificate is checked against the current time", async () => {
  const { cert, key } = issueCertificate(directory);
  await set("api.tls-cert", cert);
  await set("api.tls-key", key);
  const at = (days: number) =>
    codesOf("tls", { now: Date.now() + days * DAY_MS }, { "doctor.certificate-days": "1" });
  const expected = ["TLS_NOT_YET_VALID", "ok", "TLS_EXPIRING", "TLS_EXPIRED"];
  expect((await Promise.all([-1, 0.1, 1.5, 3].map(at))).flat()).toEqual(expected);
});

test("config set changes one line, keeps comments, and changes nothing if the value is invalid", async () => {
  const { config: path } = homePaths(home);
  appendFileSync(path, "# My note\n");
  const before = readFileSync(path, "utf8");
  for (const [name, value] of [
    ["api.port", "x"],
    ["api.prot", "1"],
    ["api.port", "7701"],
  ] as const)
    expect((await set(name, value)).code).toBe(3);
  expect(readFileSync(path, "utf8")).toBe(before);
  await set("metrics.host", "::1");
  expect(readFileSync(path, "utf8")).toBe(before.replace(/(\[metrics\]\n.*\n).*/, '$1host = "::1"'));
  writeFileSync(path, "[api]\nport = 9000\n");
  for (const [name, value] of [
    ["api.port", "9001"],
    ["port-base", "8000"],
    ["log.level", "warn"],
  ] as const)
    await set(name, value);
  expect(readConfig({ path, flags: {}, env: {} })).toMatchObject({
    "api.port": 9001,
    "port-base": 8000,
    "log.level": "warn",
  });
});

type Health = Partial<NonNullable<OverviewValidator["health"]>>;

/** Validator 0 of four, with only the fields that the network checks read. */
function nodeWith(others: readonly Health[], overview: Partial<Overview> = {}): Pick<Subject, "node"> {
  const validators = [0, 1, 2, 3].map((at) => ({
    ...{ key: signerOf(at).publicKey, isInSet: true, status: "ACTIVE" },
    health: { isConnected: true, release: RELEASE, supported: 1, ping: pingOf(0), ...others[at - 1] },
  }));
  const status = { key: signerOf(0).publicKey, isValidator: true, validators: 4, peers: 3, version: RELEASE };
  const node = {
    report: {
      quorum: 3,
      absentPeers: [],
      banned: [],
      dialBacks: [],
      unfinalHeights: [],
      systemClockOffsetMs: 0,
      isConsensusRunning: true,
    },
    files: {},
    overview: {
      ...{ validators, status: { ...status, finalHeight: 10, horizon: 0n }, time: 0n, networkHeight: 10 },
      ...{ ledger: { active: 1, supported: 1, scheduled: undefined }, ...overview },
    },
  };
  return { node: node as unknown as RunningNode };
}

function pingOf(offsetMs: number, roundTripMs = 1n) {
  return { clockOffset: offsetMs * 1e6, roundTrip: Duration.of(roundTripMs * MILLISECOND), blocksBehind: 0 };
}

const scheduled = {
  upgrade: { kind: "ledger", version: 2 },
  time: Nanos.min,
  ready: [],
  isConfirmed: false,
} as const;

test.for<readonly [string, string, Pick<Subject, "node">, readonly string[]]>([
  [
    "clock",
    "most validators differ",
    nodeWith([{ ping: pingOf(300) }, { ping: pingOf(300) }]),
    ["CLOCK_SKEW"],
  ],
  ["clock", "one validator differs", nodeWith([{ ping: pingOf(300) }]), ["PEER_CLOCK_SKEW"]],
  [
    "peers",
    "two validators are gone",
    nodeWith([{ isConnected: false }, { isConnected: false }]),
    ["NO_QUORUM"],
  ],
  [
    "peers",
    "a validator answers no ping",
    nodeWith([{ absence: "silent" }]),
    ["QUORUM_AT_RISK", "VALIDATOR_NOT_VOTING"],
  ],
  ["ports", "no peer responds", nodeWith([]), ["DIAL_BACK_UNANSWERED"]],
  ["lag", "the network is far ahead", nodeWith([], { networkHeight: Height.of(500) }), ["NODE_BEHIND"]],
  ["lag", "the latest block is old", nodeWith([], { time: Nanos.of(600n * SECOND) }), ["CHAIN_STALLED"]],
  ["lag", "no height is known", nodeWith([], { networkHeight: undefined }), ["LAG_UNKNOWN"]],
  [
    "secret",
    "this node lacks the secret in force",
    nodeWith([], {
      ledger: {
        active: 1,
        supported: 1,
        scheduled: undefined,
        secret: { digest: ZERO_DIGEST, from: Height.of(5) },
      },
    }),
    ["SECRET_OUTDATED"],
  ],
  ["versions", "a build has other rules", nodeWith([{ hasOtherRules: true }]), ["PEER_RULES_DIFFER"]],
  ["versions", "one validator claims a newer release", nodeWith([{ release: "99.0.0" }]), ["ok"]],
  [
    "versions",
    "two run a newer release",
    nodeWith([{ release: "99.0.0" }, { release: "10.0.0" }]),
    ["RELEASE_OLD"],
  ],
  [
    "versions",
    "an unsupported version is scheduled",
    nodeWith([], { ledger: { active: 1, supported: 1, scheduled, secret: undefined } }),
    ["UPGRADE_REQUIRED", "PEER_UPGRADE_REQUIRED"],
  ],
  [
    "versions",
    "this validator has not declared a supported version",
    nodeWith([], { ledger: { active: 1, supported: 2, scheduled, secret: undefined } }),
    ["UPGRADE_REQUIRED", "PEER_UPGRADE_REQUIRED"],
  ],
])("the %s check when %s", async ([check, , node, expected]) => {
  const codes = await codesOf(check, node);
  // The host's own chrony may be unsynchronised.
  expect(codes.filter((it) => it !== "CLOCK_UNSYNCHRONISED")).toEqual(expected);
});

test("L-1005 the advice for a validator that is not ready names its digest, and how to replace its build", () => {
  expect(otherBuildAdvice(ZERO_DIGEST)).toMatch(
    /the digest 0{64}\..*scheduledDigest.*#replace-another-build/,
  );
  expect(otherBuildAdvice(undefined)).toContain("has no digest");
});

test("the peers check does not ask a restored node to connect to the key that it replaces", async () => {
  const codesWith = (ownName: string) => {
    const { overview, report, ...rest } = must(nodeWith([]).node, "a node");
    const names = [ownName, "Acme", "Bolt", "Core"];
    const validators = overview.validators.map((it, at) => ({ ...it, name: names[at], isInSet: at > 0 }));
    const absentPeers = toValidatorKeys([signerOf(1).publicKey]).map((key) => ({
      key,
      addresses: [],
      failure: undefined,
    }));
    return codesOf("peers", {
      node: { ...rest, overview: { ...overview, validators }, report: { ...report, absentPeers } },
    });
  };
  expect([await codesWith("Acme"), await codesWith("Echo")]).toEqual([["ok"], ["PEER_DISCONNECTED"]]);
});

test("N-1040 the peers check names the node whose wire version is too old", async () => {
  const { report, ...rest } = must(nodeWith([]).node, "a node");
  const absentPeers = toValidatorKeys([signerOf(1).publicKey]).map((key) => ({
    key,
    addresses: ["/ip4/192.0.2.7/tcp/7701"],
    failure: "WRONG_VERSION: this node needs an upgrade",
  }));
  const node = { ...rest, report: { ...report, absentPeers } };
  const results = await runChecks({ ...(await examine(home, { flags: {}, env: {} })), node });
  expect(JSON.stringify(results)).toMatch(/not connected: this node needs an upgrade.*upgrading\.md/);
});

test("if all peers have new keys, the advice names a recovery and not stopped validators", async () => {
  const { overview, report, ...rest } = must(nodeWith([], { time: Nanos.of(600n * SECOND) }).node, "a node");
  const absentPeers = toValidatorKeys([signerOf(1).publicKey]).map((key) => ({
    key,
    addresses: ["/ip4/192.0.2.7/tcp/7701"],
    failure: "WRONG_KEY",
  }));
  const node = {
    ...rest,
    overview: { ...overview, status: { ...overview.status, peers: 0 } },
    report: { ...report, absentPeers },
  };
  const results = await runChecks({ ...(await examine(home, { flags: {}, env: {} })), node });
  expect(JSON.stringify(results)).toMatch(/older than a quorum recovery.*may be running without it/);
});

test("N-1006 a stuck height is explained, and becomes critical after doctor.stall-seconds", async () => {
  const subject = await examine(home, { flags: {}, env: {} });
  const { report, ...rest } = must(nodeWith([]).node, "a node");
  const findingsAfter = (stuckSeconds: number | undefined, overview = rest.overview) => {
    const progress = {
      height: Height.of(11),
      view: View.of(2),
      leader: "Acme",
      viewTimeoutMs: 4_000,
      phase: "prepare",
      waitingFor: "a quorum of PREPARE votes",
      missing: ["Bolt", "Core"],
      missingComplaints: ["Core"],
      stuckSeconds,
    };
    return checkProgress({ ...subject, node: { ...rest, overview, report: { ...report, progress } } });
  };

  expect(await findingsAfter(undefined)).toMatchObject([{ status: "ok" }]);
  const ofFollower = { ...rest.overview, validators: [] };
  expect(await findingsAfter(undefined, ofFollower)).toMatchObject([{ status: "skipped" }]);
  expect(await findingsAfter(20)).toMatchObject([
    {
      status: "warning",
      message:
        "Height 11 has been stuck for 20 seconds. It waits for a quorum of PREPARE votes. Missing: Bolt, Core. View 2 is led by Acme, with a timeout of 4 seconds. This node asks for another leader, but these do not: Core.",
    },
  ]);
  expect(await findingsAfter(181)).toMatchObject([{ status: "critical", code: "HEIGHT_STUCK" }]);
});
