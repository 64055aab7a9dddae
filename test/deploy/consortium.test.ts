/**
 * The life of one consortium, with the commands of the guides. Four organisations found a private network on the
 * previous release. acme and bolt run their validators on Kubernetes, and cast and dome under systemd. A maker and a
 * buyer trade throughout. Each test continues from the previous one, and the run prints what the traders saw.
 */
import { LEDGER_VERSION } from "@touchmark/state";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { readReleases } from "../../scripts/release/releases.ts";
import { programDigest } from "../../scripts/release/rule-check.ts";
import { dashboardQueries } from "../support/monitoring.ts";
import {
  addFounder,
  addMember,
  expectNoCriticalFinding,
  type Founder,
  foundNetwork,
  type Member,
  nodeUrl,
} from "./support/consortium.ts";
import { recordedArchive } from "./support/downloads.ts";
import {
  confirm,
  FIRST_UNIT,
  type FirstDay,
  liveFirstDay,
  MINTED_EUROS,
  MODEL,
} from "./support/first-day.ts";
import { addFollower, FOLLOWER_HOST, objectsInBucket } from "./support/follower.ts";
import { guideBlock, guideCommand, ROOT } from "./support/guides.ts";
import type { Host } from "./support/host.ts";
import { delayPods, publishImage, startCluster } from "./support/kubernetes.ts";
import { ROUND_TRIP_MS } from "./support/link-delay.ts";
import {
  admitValidator,
  backUp,
  installPod,
  installRelease,
  installService,
  nodeHostOf,
  recoverPod,
  removeFirstHome,
  replaceBuild,
  replacePodKey,
  restartService,
  restoreService,
  startOnNewHost,
  untilPodVotes,
  untilSafeToStop,
  upgradePod,
  upgradeService,
} from "./support/operators.ts";
import { OTHER_DIGEST, writeOtherBuild } from "./support/other-build.ts";
import { Prometheus } from "./support/prometheus.ts";
import { Site } from "./support/site.ts";
import { exposureOf, NODE_HOME, synchroniseClock, untilVoting } from "./support/systemd.ts";
import { ORDER_CENTS, PAYMENT_CENTS, Trade } from "./support/trade.ts";

const UPGRADE_GUIDE = "docs/guide/upgrading.md";
/** The digest that the release's notes give. */
const RELEASE_DIGEST = programDigest(ROOT);
const GENESIS_FLAGS = "--domains channels --fast-periods --parameter versionDelay=10s";
const SECOND_HOST_OF_CAST = "second.cast.example";
/** Within the 14 days of the alert. */
const EXPIRING_CERTIFICATE_DAYS = 10;
const EXPOSURE_LIMIT = 3;
const EXPECTED_ALERTS = [
  "TouchmarkCertificateExpiring",
  "TouchmarkDown",
  "TouchmarkQuorumAtRisk",
  "TouchmarkUpgradeRequired",
  "TouchmarkValidatorNotVoting",
];
/** The speed of the computer, or the space on its disk, decides whether these fire. */
const INCIDENTAL_ALERTS = /^Touchmark(?:Behind|ClockSkew|Disk\w+|FrequentViewChanges|ValidatorNotUpgraded)\b/;

const site = await Site.create("consortium");
const report: string[] = [];
let hosts: Record<"cluster" | "cast" | "dome" | "reader" | "office", Host>;
let acme: Founder;
let bolt: Founder;
let cast: Founder;
let dome: Founder;
let echo: Member;
let mia: Member;
let cy: Member;
let reader: Member;
let prometheus: Prometheus;
let trade: Trade;
let chainId: string;
let firstDay: FirstDay;
let foundingKeys: readonly string[];
let backupOfDome: string;

/** A test of one step of the operators. The traders must get an acknowledgement afterwards. */
function step(name: string, run: () => Promise<void>): void {
  test(name, async () => {
    await run();
    const { commands, longestSeconds, errors } = await trade.observe();
    const errorList = errors.size === 0 ? "" : ` Errors: ${[...errors].join(", ")}.`;
    report.push(
      `${name}: the longest of ${commands} commands took ${longestSeconds.toFixed(1)} s.${errorList}`,
    );
  });
}

async function installPreviousRelease(): Promise<void> {
  const previous = readReleases().findLast((it) => it.ledgerVersion === LEDGER_VERSION - 1);
  if (previous === undefined) throw new Error("releases.json has no release of the previous ledger version.");
  const { release: version, commit } = previous;
  site.release = { version, archive: await recordedArchive(version, commit) };
}

function addValidatorHost(name: string): Promise<Host> {
  return site.addHost(name, "server", [nodeHostOf({ name })]);
}

async function startValidators(): Promise<void> {
  const plan = <Name extends string>(name: Name) => ({ name, nodeHost: nodeHostOf({ name }) });
  acme = await addFounder(hosts.cluster, plan("acme"));
  bolt = await addFounder(hosts.cluster, plan("bolt"));
  cast = await addFounder(hosts.cast, {
    ...plan("cast"),
    hasTls: true,
    certificateDays: EXPIRING_CERTIFICATE_DAYS,
  });
  dome = await addFounder(hosts.dome, { ...plan("dome"), hasTls: true });
  chainId = await foundNetwork(site, [acme, bolt, cast, dome], GENESIS_FLAGS);

  for (const member of [acme, bolt]) await installPod(site, member);
  await installService(hosts.cast, cast);
  await installService(hosts.dome, dome);

  for (const member of [acme, bolt]) await untilPodVotes(member);
  for (const member of [acme, bolt]) await removeFirstHome(member);
  for (const host of [hosts.cast, hosts.dome]) await untilVoting(host);
}

async function startMonitoring(): Promise<void> {
  prometheus = await Prometheus.start((await addMember(hosts.cluster, "monitor")).shell);
  for (const { name } of [acme, bolt]) await prometheus.scrape(name, `${name}-headless.mint.svc`);
  for (const member of [cast, dome]) await prometheus.scrape(member.name, nodeHostOf(member));
  await prometheus.scrape("reader", FOLLOWER_HOST);
}

async function activeKeys(): Promise<readonly string[]> {
  const filter = `map(select(.status == "ACTIVE") | .key)`;
  return await reader.shell.json(`touchmark chain validators --json | jq --slurp '${filter}'`);
}

async function activeFoundingKeys(): Promise<readonly string[]> {
  return (await activeKeys()).filter((it) => foundingKeys.includes(it));
}

/** The nodes that run the release's ledger version. */
async function upgradedNodes(): Promise<readonly string[]> {
  const series = await prometheus.query(`touchmark_ledger_version{stage="active"} == ${LEDGER_VERSION}`);
  return series.map(({ metric }) => `${metric["instance"]}`).sort();
}

async function expectAlert(alert: string): Promise<void> {
  await expect.poll(() => prometheus.firingAlerts()).toContain(alert);
}

async function expectCleared(alert: string): Promise<void> {
  await expect.poll(() => prometheus.firingAlerts()).not.toContain(alert);
}

/** The vote of three validators, of which the first makes the proposal. Returns the summary of the proposal. */
async function voteForUpgrade(proposal: string): Promise<string> {
  const summary = await acme.shell.with({ DIGEST: RELEASE_DIGEST }).run(`${proposal} --yes`);
  const vote = guideCommand(UPGRADE_GUIDE, `proposal vote ${LEDGER_VERSION} yes`).replace(" --as globex", "");
  for (const { shell } of [bolt, cast]) await shell.run(`${vote} --yes`);
  return summary;
}

/** One line of `chain status`, as the member's own node reports it. */
async function statusLine({ shell }: Member, name: string): Promise<string | undefined> {
  // A node that has just restarted may not respond yet.
  const status = await shell.until("touchmark chain status");
  return new RegExp(`^${name} +(.+)`, "m").exec(status)?.[1];
}

/** The doctor's exit code is not 0 after any warning, and a busy computer causes some. */
async function doctorReport({ root }: Host): Promise<string> {
  return (await root.attempt(`touchmark node doctor --home ${NODE_HOME}`)).stdout;
}

/** The free and the held cents of an account. */
function balanceOf(viewer: Member, account: string, node = ""): Promise<{ free: number; held: number }> {
  const sum = "{ free: (map(.free) | add // 0), held: (map(.held) | add // 0) }";
  return viewer.shell.json(`touchmark pay balance ${account} ${node} --json | jq --slurp '${sum}'`);
}

beforeAll(async () => {
  await installPreviousRelease();
  hosts = {
    cluster: await site.addHost("cluster", "engine"),
    cast: await addValidatorHost("cast"),
    dome: await addValidatorHost("dome"),
    reader: await site.addHost("reader", "server", [FOLLOWER_HOST]),
    office: await site.addHost("office", "server", ["ntp1.example.org"]),
  };
  await startCluster(site, hosts.cluster);
  await delayPods(hosts.cluster);
  await synchroniseClock(hosts.dome, hosts.office);

  await startValidators();
  reader = await addFollower(site, hosts.reader, [dome, acme, bolt]);
  await startMonitoring();
  foundingKeys = await activeKeys();

  mia = await addMember(hosts.office, "mia");
  cy = await addMember(hosts.office, "cy");
  firstDay = await liveFirstDay({ acme, bolt, cast, dome, mia, cy });
  trade = new Trade({ buyer: cy, maker: mia, ids: firstDay.ids });
});

afterAll(() => console.log(report.join("\n")));

step("the network runs the previous release, and its validators are a round trip apart", async () => {
  expect(await dome.shell.run("touchmark --version")).toContain(site.release.version);
  expect(foundingKeys).toHaveLength(4);

  for (const peer of [acme, bolt, cast]) {
    const connection = `curl --silent --output /dev/null --write-out '%{time_connect}' ${nodeUrl(nodeHostOf(peer))}`;
    expect(Number(await dome.shell.run(connection)) * 1_000, peer.name).toBeGreaterThanOrEqual(ROUND_TRIP_MS);
  }
});

describe("the upgrade", () => {
  step("dome makes a backup, and cast rehearses the upgrade", async () => {
    backupOfDome = await backUp(dome);

    const VERSION = inject("release").version;
    await hosts.cast.root.run(
      `tar --extract --file /mnt/touchmark-${VERSION}-linux-x64.tar.gz --directory /opt`,
    );
    const rehearsal = guideCommand(UPGRADE_GUIDE, "verify --upgrade");
    expect((await cast.shell.with({ VERSION }).attempt(rehearsal)).status).toBe(0);
  });

  step("all but dome upgrade one at a time, and cast installs another build by mistake", async () => {
    await installRelease(hosts.cluster);
    await publishImage(hosts.cluster);
    for (const member of [acme, bolt]) await upgradePod(member);

    const otherBuild = await writeOtherBuild(hosts.cast, RELEASE_DIGEST);
    await untilSafeToStop(hosts.cast);
    await upgradeService(hosts.cast, otherBuild);
    await untilVoting(hosts.cast);

    await upgradeService(hosts.reader);
    await installRelease(hosts.office);
    site.release = inject("release");
    expect(await upgradedNodes()).toEqual([]);
  });

  step("the proposal is refused until it names the release's digest", async () => {
    const builds = [`${RELEASE_DIGEST} (acme, bolt)`, `${OTHER_DIGEST} (cast)`];
    for (const build of builds)
      await expect.poll(() => statusLine(acme, "validatorDigests")).toContain(build);

    const refusal = await acme.shell.attempt(`${guideCommand(UPGRADE_GUIDE, "--in 21d --as acme")} --yes`);
    expect(refusal.status).not.toBe(0);
    for (const text of [...builds, "give its digest"]) expect(refusal.stderr).toContain(text);

    const summary = await voteForUpgrade(
      guideCommand(UPGRADE_GUIDE, "--digest $DIGEST").replace("21d", "90s"),
    );
    expect(summary).toContain(`will not be ready: ${OTHER_DIGEST} (cast)`);
  });

  step(
    "cast's alert, status, log and doctor report its build, and its operator follows their advice",
    async () => {
      await expectAlert("TouchmarkUpgradeRequired cast");
      expect(await statusLine(cast, "scheduledDigest")).toBe(RELEASE_DIGEST);
      expect(await statusLine(cast, "otherBuilds")).toBe(`${OTHER_DIGEST} (cast)`);
      await expect.poll(() => statusLine(cast, "upgradeReadiness")).toMatch(/Not ready: cast, dome$/);

      const warning = await hosts.cast.root.until(
        "journalctl --unit touchmark --all | grep 'upgrade required'",
      );
      expect(warning).toContain(
        `the vote names the digest ${RELEASE_DIGEST}, but this installation has ${OTHER_DIGEST}`,
      );

      const diagnosis = await doctorReport(hosts.cast);
      expect(diagnosis).toContain("This node is not ready.");
      expect(diagnosis).toContain(`The installed build has the digest ${OTHER_DIGEST}.`);
      expect(diagnosis).toContain(`${UPGRADE_GUIDE}#replace-another-build`);

      await untilSafeToStop(hosts.cast);
      await replaceBuild(hosts.cast);
      await untilVoting(hosts.cast);

      await expect.poll(() => statusLine(cast, "upgradeReadiness")).toMatch(/Not ready: dome$/);
      expect(await statusLine(cast, "otherBuilds")).toBeUndefined();
      expect(await doctorReport(hosts.cast)).not.toContain("This node is not ready.");
      await expectCleared("TouchmarkUpgradeRequired cast");
    },
  );

  step("the version waits for dome, which has not upgraded, and then goes offline", async () => {
    await expectAlert("TouchmarkUpgradeRequired dome");

    await hosts.dome.root.run("systemctl stop touchmark");
    await expectAlert("TouchmarkDown dome");
    await expectAlert("TouchmarkQuorumAtRisk acme");
    expect(await upgradedNodes()).toEqual([]);
  });

  step("a second vote activates the version without dome", async () => {
    // Before the scheduled time, the same command would postpone the upgrade.
    await acme.shell.until("touchmark chain status | grep Overdue");
    await voteForUpgrade(guideCommand(UPGRADE_GUIDE, `activate-version ${LEDGER_VERSION} --as acme`));
    await expect.poll(upgradedNodes).toEqual(["acme", "bolt", "cast", "reader"]);
  });

  step("dome installs the release, and votes again", async () => {
    await upgradeService(hosts.dome);
    await untilVoting(hosts.dome);
    await expect.poll(upgradedNodes).toContain("dome");
    await expectCleared("TouchmarkDown dome");
  });

  step("cast installs the release's unit", async () => {
    await cast.shell.run(guideCommand(UPGRADE_GUIDE, "service install"));
    await restartService(hosts.cast);
    expect(await exposureOf(hosts.cast, "touchmark")).toBeLessThan(EXPOSURE_LIMIT);
  });
});

describe("the later years", () => {
  step("dome loses its disk and restores the backup of the previous release, while echo joins", async () => {
    await untilSafeToStop(hosts.dome);
    await hosts.dome.root.run(
      `systemctl kill --signal KILL touchmark; systemctl stop touchmark; rm -r ${NODE_HOME}`,
    );
    await restoreService(dome, backupOfDome, acme);

    const echoHost = await addValidatorHost("echo");
    echo = await addMember(echoHost, "echo", { CHAIN: chainId, HOST: nodeHostOf({ name: "echo" }) });
    await admitValidator(site, echoHost, echo, [acme, bolt, cast]);
    await prometheus.scrape("echo", nodeHostOf(echo));

    await expect.poll(activeFoundingKeys).toHaveLength(3);
    await expect.poll(activeKeys).toHaveLength(5);
    for (const host of [hosts.dome, echoHost]) await untilVoting(host);
  });

  step("cast renews its certificate", async () => {
    await expectAlert("TouchmarkCertificateExpiring cast");
    await site.authority.issue([nodeHostOf(cast)], hosts.cast.root);
    await hosts.cast.root.run(`
      install -o touchmark -m 600 fullchain.pem ${NODE_HOME}/config/tls.crt
      install -o touchmark -m 600 privkey.pem ${NODE_HOME}/config/tls.key
      systemctl reload touchmark`);
    await expectCleared("TouchmarkCertificateExpiring cast");
  });

  step("PostgreSQL restarts, and the follower's index catches up", async () => {
    await hosts.reader.root.run("systemctl restart postgresql");
    const ordersBefore = trade.orders.length;
    await expect.poll(() => trade.orders.length).toBeGreaterThan(ordersBefore);

    const listing = await reader.shell.until("touchmark order list --of cy --limit 1000 --json");
    expect(listing).toContain(trade.orders[ordersBefore]);
  });

  step("acme replaces its key, while cast moves to a new key and host", async () => {
    const host = await site.addHost("cast2", "server", [SECOND_HOST_OF_CAST]);
    const moved = await addMember(host, "cast");
    await startOnNewHost(site, cast, { host, moved, nodeHost: SECOND_HOST_OF_CAST });
    await replacePodKey(acme, dome);

    await expect.poll(activeFoundingKeys).toHaveLength(1);
    await untilVoting(host);
    await prometheus.scrape("cast", SECOND_HOST_OF_CAST);
    await hosts.cast.root.run("systemctl disable --now touchmark");
    hosts.cast = host;

    await untilPodVotes(acme);
  });

  step("bolt loses its volume, and recovers although its network file names only replaced keys", async () => {
    await bolt.shell.run(`
      kubectl scale statefulset bolt --replicas 0
      kubectl delete persistentvolumeclaim data-bolt-0
      kubectl scale statefulset bolt --replicas 1`);
    await recoverPod(bolt, dome);

    await expect.poll(activeFoundingKeys).toEqual([]);
    await expect.poll(activeKeys).toHaveLength(5);
  });

  step("dome and the follower restart, and find their peers", async () => {
    await restartService(hosts.dome);
    await hosts.reader.root.run("systemctl restart touchmark");
    const probe = "curl --silent --show-error --fail-with-body http://127.0.0.1:7703/ready";
    expect(await hosts.reader.root.until(probe)).not.toBe("");
  });
});

describe("at the end", () => {
  beforeAll(() => trade.stop());

  test("the first day's open order settles, and its encrypted design still opens", async () => {
    const { openOrder } = firstDay;
    for (const action of ["production job start", "production job finish", "order ship"]) {
      await confirm(mia, `touchmark ${action} ${openOrder}`);
    }
    expect(await confirm(cy, `touchmark order receive ${openOrder}`)).toContain("SETTLED");

    await mia.shell.run('touchmark file download "Wheel hub" --out again.stl');
    expect(await mia.shell.run("cat again.stl")).toBe(MODEL);
    expect(await objectsInBucket(hosts.reader)).toBeGreaterThan(0);
  });

  test("every node has each acknowledged order and payment exactly once", async () => {
    const orders = [...trade.orders, firstDay.openOrder];
    const sealedOrders = 1;
    const spent = (orders.length + sealedOrders) * ORDER_CENTS + trade.payments * PAYMENT_CENTS;
    const nodeHosts = [...[acme, bolt, dome, echo].map(nodeHostOf), SECOND_HOST_OF_CAST, FOLLOWER_HOST];

    for (const nodeHost of nodeHosts) {
      const node = `--node ${nodeUrl(nodeHost)}`;
      await expect
        .poll(() => balanceOf(cy, "cy", node))
        .toEqual({ free: MINTED_EUROS * 100 - spent, held: 0 });

      const listed = await cy.shell.json<readonly { id: string; status: string }[]>(
        `touchmark order list --of cy --limit 1000 ${node} --json | jq --slurp 'map({ id, status })'`,
      );
      expect(listed, nodeHost).toHaveLength(orders.length + sealedOrders);
      expect(listed, nodeHost).toEqual(
        expect.arrayContaining(orders.map((id) => ({ id, status: "SETTLED" }))),
      );
    }
    expect((await balanceOf(reader, "cast")).free).toBe(trade.payments * PAYMENT_CENTS);
    report.push(`The traders completed ${trade.orders.length} orders and ${trade.payments} payments.`);
  });

  test("the balances add up to the minted money", async () => {
    const accounts = await reader.shell.run("touchmark participant list --json | jq --raw-output .id");
    let total = 0;
    for (const account of accounts.split("\n")) {
      const { free, held } = await balanceOf(reader, account);
      total += free + held;
    }
    expect(total).toBe(2 * MINTED_EUROS * 100);
  });

  test("the first day's passport and proof file verify, with witnesses", async () => {
    expect(await cy.shell.run(`touchmark unit seal scan ${FIRST_UNIT} --chip chip.json`)).toMatch(
      /^GENUINE/m,
    );
    await cy.shell.run("touchmark chain proof verify unit.proof");
    const credential = guideBlock("docs/guide/integrations/product-passport.md", "unit verify-credential");
    expect(await cy.shell.run(`${credential.trim().replace("hinge", "hub")} 2>&1`)).toContain("are valid");
  });

  test("the expected alerts have fired and cleared, and the doctor finds nothing critical", async () => {
    const withoutIncidental = (alerts: readonly string[]) =>
      alerts.filter((it) => !INCIDENTAL_ALERTS.test(it));
    expect(withoutIncidental(await prometheus.pastAlerts()).toSorted()).toEqual(EXPECTED_ALERTS);
    await expect.poll(async () => withoutIncidental(await prometheus.firingAlerts())).toEqual([]);

    for (const { root } of [hosts.cast, hosts.dome, hosts.reader]) {
      await expectNoCriticalFinding(root, `touchmark node doctor --home ${NODE_HOME}`);
    }
    for (const { name, shell } of [acme, bolt]) {
      await expectNoCriticalFinding(shell, `kubectl exec ${name}-0 -- touchmark node doctor`);
    }
  });

  test("every query of the dashboard has data", async () => {
    const empty: string[] = [];
    for (const query of dashboardQueries()) {
      if ((await prometheus.history(query)).length === 0) empty.push(query);
    }
    expect(empty).toEqual([]);
  });
});
