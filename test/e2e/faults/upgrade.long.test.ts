import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LEDGER_VERSION } from "@touchmark/state";
import { afterEach, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { BUG_MESSAGE, CLI_SOURCE, NEXT_VERSION, SWITCH_STEPS } from "./support/next-release.ts";
import { nodeCommand } from "./support/node-command.ts";
import { expectRulesOf } from "./support/upgrade-business.ts";
import { buildTestArchive, UpgradeNetwork } from "./support/upgrade-network.ts";

const CLIENTS = 8;
const [EXIT_INTERNAL, EXIT_SETUP, EXIT_HALTED] = [1, 3, 6];

afterEach(() => TestNetwork.stopAll());

test("N-371 N-1045 in members mode, an outdated follower, an earlier backup and new nodes all cross an upgrade", async () => {
  const upgrade = await UpgradeNetwork.create({ access: "members", flags: [] });
  const [{ network }, archive] = [upgrade, await buildTestArchive("next")];
  const scheduled = async () => (await upgrade.versions()).scheduled;
  const [backup, passphrase] = [join(network.directory, "backup"), join(network.directory, "passphrase")];
  writeFileSync(passphrase, "insecure test passphrase");

  await upgrade.run({ clients: CLIENTS }, async (business) => {
    const outdated = await upgrade.addFollower([1, 2]);
    await network.startNodes([outdated]);
    await upgrade.expectCaughtUp(outdated);
    await nodeCommand(
      "backup",
      "--home",
      network.homeOf(outdated),
      "--to",
      backup,
      "--passphrase-file",
      passphrase,
    );
    await upgrade.install(archive, network.validators);
    await upgrade.stop(3);
    upgrade.startUntilKilled(archive, 3, SWITCH_STEPS[0]);

    await upgrade.vote(`activate-version ${NEXT_VERSION} --in 30d`);
    await expect.poll(async () => (await scheduled())?.ready.length).toBe(network.validators.length);
    await upgrade.vote("cancel-upgrade");
    await expect.poll(scheduled).toBeUndefined();
    await expectRulesOf(LEDGER_VERSION, business, 3);

    await upgrade.vote(`activate-version ${NEXT_VERSION} --in 8s --waive-delay`);
    await upgrade.untilActive(NEXT_VERSION);
    await upgrade.killAtEachStep(archive, 3, false);
    expect(await network.exitCodeOf(outdated)).toBe(EXIT_HALTED);
    expect(network.outputOf(outdated)).toContain("UPGRADE_REQUIRED");
    // As with npm, the newer program alone continues where the older one has stopped.
    await upgrade.start({ ...archive, main: archive.alone }, outdated);
    await expectRulesOf(NEXT_VERSION, business, outdated);
    await network.kill(outdated);

    const restored = network.addHome();
    const source = ["--backup", backup, "--passphrase-file", passphrase];
    await upgrade.command(archive, restored, "restore", ...source, "--insecure-plain-keys");
    await network.admitFollower((await network.currentSignerOf(restored)).publicKey, [1, 2]);
    await upgrade.start(archive, restored, "--port-base", `${network.portOf(restored)}`);
    await network.kill(restored);

    for (const keepsHistory of [true, false]) {
      const node = await upgrade.addFollower([1, 2]);
      const flags = ["--storage-history", `${keepsHistory}`, "--storage-archive", `${keepsHistory}`];
      await upgrade.start(archive, node, ...flags);
      expect(network.outputOf(node).includes("state sync complete")).toBe(!keepsHistory);
      await network.kill(node);
    }
  });
});

test("N-368 after two upgrades, validators that missed one or both, and a node with the first genesis, all catch up", async () => {
  const upgrade = await UpgradeNetwork.create({ validators: 7 });
  const { network } = upgrade;
  const [next, later] = [
    await buildTestArchive("next", CLI_SOURCE),
    await buildTestArchive("later", CLI_SOURCE),
  ];
  const [missesOne, missesBoth, others] = [5, 6, [0, 1, 2, 3, 4]];
  const activateWithoutAbsent = async (version: number, archive: typeof next) => {
    await upgrade.vote(`activate-version ${version} --in 8s --waive-delay`, archive);
    const { scheduled } = await upgrade.versions();
    await network.until(
      "the scheduled time",
      () => BigInt(Date.now()) * 1_000_000n > (scheduled?.time ?? 0n),
    );
    await upgrade.vote(`activate-version ${version}`, archive);
    await upgrade.untilActive(version);
  };

  await upgrade.run({ clients: 2 }, async (business) => {
    await upgrade.install(next, others);
    await Promise.all([upgrade.stop(missesOne), upgrade.stop(missesBoth)]);
    await activateWithoutAbsent(NEXT_VERSION, next);
    await upgrade.start(next, missesOne);
    expect(network.outputOf(missesOne)).not.toContain("state sync");

    await upgrade.install(later, [...others, missesOne]);
    await activateWithoutAbsent(NEXT_VERSION + 1, later);
    await expectRulesOf(NEXT_VERSION + 1, business, missesOne);

    const joiner = await upgrade.addFollower([1, 2, 3, 4]);
    await upgrade.start(later, joiner);
    expect(network.outputOf(joiner)).toContain("state sync complete");
    await network.kill(joiner);

    // By default a node keeps its blocks, so it needs each release in turn.
    network.startWith(missesBoth, later);
    expect(await network.exitCodeOf(missesBoth)).toBe(EXIT_SETUP);
    expect(network.outputOf(missesBoth)).toContain("OTHER_RELEASE_REQUIRED");
    network.startWith(missesBoth, next);
    expect(await network.exitCodeOf(missesBoth)).toBe(EXIT_HALTED);
    await upgrade.start(later, missesBoth);
  });
});

test("N-371 a release that crashes at the activation is replaced, and no final block is lost", async () => {
  const upgrade = await UpgradeNetwork.create();
  const { network } = upgrade;
  const [faulty, fixed] = [await buildTestArchive("faulty"), await buildTestArchive("next")];
  const hasCrashed = (node: number) => network.errorsOf(node).some((it) => it.includes(BUG_MESSAGE));
  const errors = (node: number) => (hasCrashed(node) ? [BUG_MESSAGE] : []);

  await upgrade.run({ clients: 2, errors }, async (business) => {
    // The version waits for the last validator, so the crash cannot interrupt the vote.
    await upgrade.install(faulty, [0, 1, 2]);
    await upgrade.vote(`activate-version ${NEXT_VERSION} --in 8s --waive-delay`);
    await upgrade.stop(3);
    network.startWith(3, faulty);

    // Once two validators have crashed, the others may never learn that the block is committed, and keep running.
    const exitCodes: (number | null)[] = [];
    for (const node of network.validators) void network.exitCodeOf(node).then((it) => exitCodes.push(it));
    await network.until("two crashes", () => exitCodes.length >= 2);
    expect(new Set(exitCodes)).toEqual(new Set([EXIT_INTERNAL]));

    for (const node of network.validators) await network.kill(node);
    for (const node of network.validators) network.startWith(node, fixed);
    await upgrade.untilActive(NEXT_VERSION);
    await expectRulesOf(NEXT_VERSION, business, 0);
  });
});
