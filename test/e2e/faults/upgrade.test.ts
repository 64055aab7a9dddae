import { listPeers } from "@touchmark/api";
import { LEDGER_VERSION } from "@touchmark/state";
import { afterEach, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { LONG_PAUSE_MS } from "./support/load.ts";
import { NEXT_VERSION, rulesDigestOf, SWITCH_STEPS } from "./support/next-release.ts";
import { expectRulesOf } from "./support/upgrade-business.ts";
import { buildTestArchive, UpgradeNetwork } from "./support/upgrade-network.ts";

const EXIT_SETUP = 3;
const EXIT_HALTED = 6;

afterEach(() => TestNetwork.stopAll());

test("L-18 L-1005 N-373 N-376 N-367 N-1041 N-1044 four validators upgrade under load, one loses power at each step, and no payment is lost", async () => {
  const [upgrade, archive, otherBuild] = await Promise.all([
    UpgradeNetwork.create(),
    buildTestArchive("next"),
    buildTestArchive("otherBuild"),
  ]);
  const { network } = upgrade;
  const wireVersions = async (node: number) =>
    (await network.api(node).call(listPeers)).items.map((it) => it.wireVersion).toSorted();
  const supported = async () => (await upgrade.versions()).validators.map((it) => it.supported).toSorted();

  await upgrade.run({ clients: 1, pauseMs: LONG_PAUSE_MS }, async (business) => {
    await upgrade.install(archive, [0]);
    expect(network.outputOf(0)).toMatch(/starting the migration.*completed the migration/s);

    await upgrade.stop(1);
    expect(await runAlone(1)).toBe(EXIT_SETUP);
    expect(network.outputOf(1)).toContain("OTHER_RELEASE_REQUIRED");
    upgrade.startUntilKilled(archive, 1, "migration");
    expect(await network.exitCodeOf(1)).toBeNull();
    expect(await network.runUntilExit(1)).toBe(EXIT_SETUP);
    expect(network.outputOf(1)).toMatch(/STORE_TOO_NEW.*partly migrated/);
    // Only the newer program knows this setting.
    await upgrade.start(archive, 1, "--storage-later", "true");
    expect(network.outputOf(1)).toMatch(/resuming the migration.*completed the migration/s);

    // Neither release has a quorum now, so every block needs both to agree.
    await expect.poll(() => wireVersions(0)).toEqual([1, 1, 2]);
    await expect.poll(() => wireVersions(2)).toEqual([1, 1, 1]);
    await expect.poll(supported).toEqual([LEDGER_VERSION, LEDGER_VERSION, NEXT_VERSION, NEXT_VERSION]);
    await expectRulesOf(LEDGER_VERSION, business, 0);

    await upgrade.install(otherBuild, [2, 3]);
    await expectNoActivationWithTwoBuilds();
    await expectRulesOf(LEDGER_VERSION, business, 0);

    // The overdue version starts as soon as the last validator has the build that the vote has named.
    await upgrade.install(archive, [2]);
    await upgrade.stop(3);
    upgrade.startUntilKilled(archive, 3, SWITCH_STEPS[0]);
    await upgrade.untilActive(NEXT_VERSION);
    await upgrade.killAtEachStep(archive, 3, true);
    await expectRulesOf(NEXT_VERSION, business, 0);

    await upgrade.stop(2);
    network.startWith(2, otherBuild);
    expect(await network.exitCodeOf(2)).toBe(EXIT_HALTED);
    expect(network.outputOf(2)).toContain("OTHER_RULES");
    expect(network.outputOf(2)).not.toContain('"started"');
    await upgrade.start(archive, 2);

    // N-368: without the previous program, a new node can only fetch a snapshot.
    const joiner = await upgrade.addFollower([1, 2]);
    await upgrade.start({ ...archive, main: archive.alone }, joiner);
    expect(network.outputOf(joiner)).toContain("state sync complete");
    await network.kill(joiner);
  });

  await network.untilLogged(1, "exported the activation snapshot");
  const height = await network.heightOf(1);
  await Promise.all(network.validators.map((it) => upgrade.stop(it)));
  const replay = JSON.parse(await upgrade.command(archive, 1, "verify", "--signatures", "--json"));
  expect(replay.checked.from).toBe(1);
  expect(replay.executed.from).toBe(replay.checked.to + 1);
  expect(replay.certifiedTo).toBeGreaterThanOrEqual(height);
  await upgrade.command(archive, 1, "audit", "order");

  async function expectNoActivationWithTwoBuilds(): Promise<void> {
    const proposal = `activate-version ${NEXT_VERSION} --in 8s --waive-delay`;
    await expect.poll(supported).toEqual(network.validators.map(() => NEXT_VERSION));
    await expect(upgrade.vote(proposal)).rejects.toThrow("the validators have different builds");
    await upgrade.vote(`${proposal} --digest ${rulesDigestOf("next")} --allow-unsupported`);

    await network.until("the scheduled time", async () =>
      /Overdue.*2 of 4 ready/s.test(await upgrade.status()),
    );
    await network.pay(0);
    expect((await upgrade.versions()).active).toBe(LEDGER_VERSION);

    const [, digest, names = ""] = /^otherBuilds +(\w+) \((.*)\)$/m.exec(await upgrade.status()) ?? [];
    expect(digest).toBe(rulesDigestOf("otherBuild"));
    expect(names.split(", ").toSorted()).toEqual(["Registrar 2", "Registrar 3"]);
  }

  /** Runs the newer program as an npm installation does, without the previous one. */
  function runAlone(node: number): Promise<number | null> {
    network.startWith(node, { main: archive.alone });
    return network.exitCodeOf(node);
  }
});
