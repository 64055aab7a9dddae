import { afterEach, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { bundleOf, NODE_SOURCE, SPLITTING_AMOUNT } from "./support/next-release.ts";
import { FAULTY, SplitRunbook } from "./support/split-runbook.ts";

/** P-15: the setting covers this many heights from the split on. */
const WINDOW = 4;

afterEach(() => TestNetwork.stopAll());

test("P-15 N-538 N-731 after a payment splits four validators, the runbook resumes the chain with every final block", async () => {
  const flags = ["--index-enabled", "false", "--p2p-max-followers", "1"];
  const network = await TestNetwork.create({ hasFastPeriods: true, flags });
  const faulty = await bundleOf("splitsAtPayment", NODE_SOURCE, network.directory);
  const runbook = new SplitRunbook(network, network.main);
  for (const node of network.validators)
    network.startWith(node, FAULTY.includes(node) ? { main: faulty } : {});
  for (const node of network.validators) await network.healthy(node);
  await network.mint();
  await network.expectOneChain();

  const payment = network.payment(0, 1, SPLITTING_AMOUNT);
  await network.api(0).submit(payment, { wait: "received" });
  const finalHeight = await runbook.diagnose();

  const [summary, ...sides] = await runbook.splitFindings(3);
  expect(sides.map((it) => it.message).join()).toMatch(/, and signed [1-9]/);
  expect(summary?.code).toBe("STATE_SPLIT");
  expect(summary?.message).toContain(`height ${finalHeight + 1} differ. No root is certified`);
  expect(summary?.fix?.advice).toContain("step 2 of docs/guide/split-recovery.md");
  expect(summary?.fix?.commands).toEqual([`touchmark node rollback --home ${network.homeOf(3)}`]);

  await runbook.rollBackAndStart(finalHeight);
  await runbook.expectResumed();
  expect(await network.api(3).transaction(payment.txid)).toMatchObject({
    status: "ok",
    height: finalHeight + 1,
  });

  // A follower with the wrong program ignores the certificates near the named split, and halts at a later one.
  const follower = await network.addNode(network.validators);
  network.startWith(follower, { main: faulty }, "--consensus-split-height", `${finalHeight + 1}`);
  await network.healthy(follower);
  await network.until(
    "the follower's last final block",
    async () => (await network.heightOf(follower)) === finalHeight,
  );
  const haltedAt = () => /State divergence after height (\d+)/.exec(network.outputOf(follower))?.[1];
  await network.until("the follower's halt", async () => {
    await network.pay(0);
    return haltedAt() !== undefined;
  });
  expect(Number(haltedAt())).toBeGreaterThan(finalHeight + WINDOW);
  expect(await network.heightOf(follower)).toBe(finalHeight);
  await network.kill(follower);

  await runbook.rotateKey();
  await network.kill(2, "SIGTERM");
  await network.run("verify", "--home", network.homeOf(2));
});
