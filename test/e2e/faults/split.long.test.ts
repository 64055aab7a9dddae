import { listValidators } from "@touchmark/api";
import { LightClient, trustGenesis } from "@touchmark/client/light";
import { must } from "@touchmark/core";
import { SINGLETON_KEY, versions } from "@touchmark/state";
import { afterEach, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { CLI_SOURCE, NEXT_VERSION, type ReleaseName } from "./support/next-release.ts";
import { FAULTY, SplitRunbook } from "./support/split-runbook.ts";
import { buildTestArchive, UpgradeNetwork } from "./support/upgrade-network.ts";

/** A recovery from the loss of a quorum waits five minutes. */
const TIMEOUT_MS = 1_200_000;
/** Step 4 of the runbook waits this long for the chain. */
const RESUME_WAIT_MS = 120_000;
/** E-1: an activation ends its epoch this many blocks later. */
const WINDOW = 4;
/** One of the validators with the faulty program. */
const LAST_READY = 3;

afterEach(() => TestNetwork.stopAll());

/** Activates the next version with two builds, and follows the runbook up to the restart. */
async function splitAndRollBack(faultyRelease: ReleaseName) {
  const [upgrade, chosen, faulty] = await Promise.all([
    UpgradeNetwork.create(),
    buildTestArchive("next", CLI_SOURCE),
    buildTestArchive(faultyRelease),
  ]);
  const { network } = upgrade;
  const runbook = new SplitRunbook(network, chosen.main);

  for (const node of network.validators) {
    const flags = await runbook.createRecoveryKey(node);
    network.startWith(node, FAULTY.includes(node) ? faulty : chosen, ...flags);
  }
  for (const node of network.validators) await network.healthy(node);
  await network.mint();
  await network.until("the recovery keys", async () => {
    const { items } = await network.api(0).call(listValidators);
    return items.every((it) => it.record.recovery !== undefined);
  });

  // The version starts only when the last validator is back, so the split cannot interrupt a vote's command.
  await network.kill(LAST_READY, "SIGTERM");
  await upgrade.vote(`activate-version ${NEXT_VERSION} --in 5s --waive-delay`, chosen);
  network.startWith(LAST_READY, faulty);

  const finalHeight = await runbook.diagnose();
  await runbook.rollBackAndStart(finalHeight);
  return { network, runbook, finalHeight };
}

async function resumesBy(network: TestNetwork, deadline: number, height: number): Promise<boolean> {
  const hasResumed = async () => (await network.heightOf(0)) > height;
  await network.until("the next final block", async () => Date.now() > deadline || (await hasResumed()));
  return await hasResumed();
}

/** The read is proven, so it also shows that a client can follow the chain from its genesis through the split. */
async function activationHeightOf(network: TestNetwork): Promise<number> {
  const light = new LightClient(network.api(0), trustGenesis(network.genesis.json));
  const { value } = await light.read(versions, SINGLETON_KEY);
  return must(value, "the ledger's versions").from;
}

test("P-15 N-731 a split in the first block after an activation is undone without a snapshot", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { network, runbook, finalHeight } = await splitAndRollBack("splitsAtActivation");

  // On a slow host, the faulty validators may have signed every height of the window before they halted.
  const hasResumed = await resumesBy(network, Date.now() + RESUME_WAIT_MS, finalHeight);
  if (!hasResumed) await runbook.recoverQuorum();

  await runbook.expectResumed();
  expect(await activationHeightOf(network)).toBe(finalHeight + 1);
  if (hasResumed) await runbook.rotateKey();
});

test("P-15 K-5 after a split at an epoch's last height, a recovery resumes the chain", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { network, runbook, finalHeight } = await splitAndRollBack("splitsAtEpochEnd");

  const findings = () => runbook.splitFindings(0);
  await expect
    .poll(findings, { timeout: RESUME_WAIT_MS })
    .toMatchObject([{ code: "RESULT_NOT_FINAL", fix: { advice: expect.stringContaining("step 5") } }]);
  await runbook.recoverQuorum();

  await runbook.expectResumed();
  expect((await activationHeightOf(network)) + WINDOW).toBe(finalHeight + 1);
});
