import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { newKey, signerOf } from "@touchmark/client/keys";
import { bytesToHex, must, portableHasher } from "@touchmark/core";
import { LEDGER_VERSION, registry } from "@touchmark/state";
import type { AnyTask } from "@touchmark/tasks";
import * as governance from "@touchmark/tasks/governance";
import { messageOf } from "@touchmark/tasks/internal/files";
import { setRateCard } from "@touchmark/tasks/shop";
import { expect, vi } from "vitest";
import { PAYER_IBAN } from "../../../../test/support/bank-files.ts";
import { expectShopDemoAllowed, expectShopDemoRefused } from "../../../../test/support/stories/demos.ts";
import { inboxLines } from "../../../../test/support/stories/inbox-lines.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";
import { lockWithdrawal, startBankServer } from "../../../../test/support/stories/withdrawals.ts";

/** The only operator's vote passes a proposal. This checks its action, and waits until it has been executed. */
async function enact(story: Story, task: AnyTask, action: string, replacements = {}): Promise<void> {
  const { proposal } = await story.example(task, replacements);
  expect(await story.json(`governance proposal show ${proposal} --wait --as operator-0`)).toMatchObject({
    action: expect.stringContaining(action),
    status: "EXECUTED",
  });
}

const STORIES: Parameters<typeof taskStories>[1] = {
  async "I-5 N-167 suspended parties ship, give evidence, reveal and vote, but read nothing through a role"(
    story,
  ) {
    const suspend = (name: string) =>
      enact(story, governance.proposeSuspension, `Suspend ${name}`, { moe: name });
    await story.run("design create hub.stl --title Hub --price 1.00 --policy open --as ada");
    await story.run("design create knob.stl --title Knob --price 1.00 --policy open --as ada");
    await story.run("service plan Knob --warranty 730d --as ada");
    await story.run("order create Knob --maker mia --quantity 1 --price 12.00 --as cy");
    for (const step of ["order accept", "production job start", "production job finish", "order ship"])
      await story.run(`${step} Knob --as mia`);
    await story.run("order receive Knob --as cy");
    await story.run("participant staff invite mia --role approver --as moe");
    await story.run("participant staff accept moe --as mia");
    await story.run("order create Hub --maker mia --quantity 1 --price 12.00 --as cy");
    for (const step of ["order accept", "production job start", "production job finish"])
      await story.run(`${step} Hub --as mia`);
    const { rfq } = await story.json("trade rfq create Hub --max-price 20 --sealed --closes 1d --as cy");
    const { rfq: other } = await story.json("trade rfq create Hub --max-price 21 --as cy");
    await story.run(`trade bid create ${rfq} --price 12 --as mia`);
    await story.run(`trade rfq show ${other} --as mia`);
    await suspend("mia");
    expect(await story.failure(`trade rfq show ${other} --as mia`)).toMatch(/NOT_FOUND|ACCESS_DENIED/);
    expect(await story.failure("governance proposal list --as mia")).toContain("ACCESS_DENIED");
    await story.run("order ship Hub --as mia");
    await story.run("order receive Hub --custody-only --as cy");
    await suspend("cy");
    const dispute = "dispute create Hub --reason Cracked --evidence photo.png --as cy";
    const { executed } = await story.runUntilExecuted(dispute);
    const readAsArbiter = async (file: string | undefined) => {
      await story.run(`file download ${file} --out ${file}.bin --as arbiter`);
      return readFileSync(`${file}.bin`);
    };
    const opened = await story.json<{ status: string; files: string[] }>(dispute);
    expect(opened.status).toBe("DISPUTED");
    const statement = await readAsArbiter(opened.files[0]);
    expect(await readAsArbiter(opened.files[1])).toEqual(readFileSync("photo.png"));
    const digestOf = (bytes: Uint8Array) => bytesToHex(portableHasher.sha256(bytes));
    const signed = executed[0]?.ops[0]?.["digest"];
    expect(signed instanceof Uint8Array && bytesToHex(signed)).toBe(digestOf(statement));
    expect(statement.toString()).toContain(digestOf(readFileSync("photo.png")));
    expect(messageOf(statement.toString())).toBe("Cracked");
    const reply = await story.json<{ files: string[] }>("order note Hub --message Intact --as mia");
    expect(messageOf((await readAsArbiter(reply.files[0])).toString())).toBe("Intact");
    const claim = await story.attempt("service warranty create KNOB-1 --note Scratched --as cy");
    expect(claim.err).toContain(`Decode it from Base64 and keep it: ${btoa("Scratched")}`);
    await story.advance("1d");
    await story.run(`trade bid reveal ${rfq} --as mia`);
    await story.run("pay transfer 'Community fund' 1.00 --as sue");
    const { proposal } = await story.example(governance.proposeSpending);
    const { executesAt } = await story.json(`governance proposal show ${proposal} --as operator-0`);
    expect(await inboxLines(story, "mia")).toContainEqual(
      expect.objectContaining({ record: proposal, deadline: executesAt }),
    );
    expect(await story.run(`governance proposal vote ${proposal} no --as mia`)).toContain("1 against");
    await story.run(`governance proposal vote ${proposal} no --as sue`);
    expect(await story.failure(`governance proposal vote ${proposal} yes --as sue`)).toContain(
      "already voted against",
    );
  },

  async "an operator changes parameters, currencies and operations, and pays from the fund"(story) {
    await story.example(governance.proposeParameter);
    await story.run("governance proposal vote holdMax no --as operator-0");
    expect(await story.failure("governance proposal vote holdMax no --as operator-0")).toContain(
      "already voted against",
    );
    expect(await story.example(governance.voteOnProposal, { "operator-1": "operator-0" })).toMatchObject({
      action: "Set holdMax to 365d",
      inFavour: [expect.stringMatching(/^acct1/)],
    });
    expect(await story.read(governance.showProposal)).toMatch(/in favour +operator-0/);
    expect(await story.read(governance.showProposals)).toContain("Set holdMax to 365d");
    expect(await story.read(governance.showParameters)).toMatch(/^holdMax +\d+d/m);
    await enact(
      story,
      governance.proposeLimits,
      "a daily budget of 2048 MiB, a state quota of 8192 MiB, a rate quota of 200000 units",
    );
    const { proposal: request } = await story.example(governance.requestLimits);
    expect(await story.run("inbox --as operator-0")).toContain("request for higher limits");
    await story.run(`governance proposal vote ${request} yes --wait --as operator-0`);
    expect(await story.json("participant limits --as max")).toMatchObject({ quotaOps: 200_000 });
    await enact(story, governance.proposeCurrencyPause, "Pause the currency EUR");
    await enact(story, governance.proposeCurrencyResumption, "Resume the currency EUR");
    await enact(story, governance.proposeDisabling, "Disable the operation lot.merge");
    await enact(story, governance.proposeEnabling, "Enable the operation lot.merge");

    await story.run("pay transfer 'Community fund' 1.00 --as sue");
    const changes = await story.watchBalances("ada");
    await enact(story, governance.proposeSpending, "Pay ada 1.00 EUR from the community fund");
    expect(await changes()).toEqual({ ada: 100 });
    await enact(
      story,
      governance.proposeCurrency,
      "USD with 2 decimals, issued by bank and attested by attestor",
    );
    await enact(story, governance.proposeDeadlinePause, "Pause every period for a response for 10d");
    const next = LEDGER_VERSION + 1;
    await enact(story, governance.proposeVersion, `Activate ledger version ${next}`);
    expect(await story.run("chain status")).toMatch(
      new RegExp(`ledger version ${next} at .*Not ready: operator-0`, "s"),
    );
    const create = (args: string) => story.attempt(`governance proposal create ${args} --as operator-0`);
    for (const args of [
      "20",
      `${next} --in 9000000000000d`,
      `${next} --at 9999-01-01`,
      `${next} --at 2030-02-30`,
    ])
      expect((await create(`activate-version ${args}`)).err).toMatch(/^USAGE/);
    const activate = `governance proposal create activate-version ${next} --waive-delay --wait --as operator-0`;
    const { action } = await story.json(`${activate} --in 1s`);
    await story.advance("1m");
    // L-1002: a confirmation repeats the time of the overdue upgrade.
    expect(await story.json(activate)).toMatchObject({ action, status: "EXECUTED" });
    await enact(story, governance.proposeUpgradeCancellation, "Cancel the scheduled upgrade");
    // It needs a channel with a module, which test/e2e/install/package.test.ts has.
    expect((await create(`activate-module notes@1.0.0:${"0".repeat(64)}`)).err).toMatch(/^CHANNEL_ONLY/);
    story.covered.add(governance.proposeModule.name);
  },

  async "an operator refunds a withdrawal that its issuer has abandoned"(story) {
    await startBankServer(story);
    const changes = await story.watchBalances("mia");
    const { hold = "" } = await story.json(`pay withdraw 5 EUR --iban ${PAYER_IBAN} --holder Mia --as mia`);
    await lockWithdrawal(story, hold);
    story.advance("2h");
    await enact(story, governance.proposeWithdrawalRefund, "Refund the locked withdrawal", {
      "hold1…": hold,
    });
    expect(await changes()).toEqual({ mia: 0 });
  },

  async "an operator admits and removes a follower"(story) {
    const key = bytesToHex(signerOf(newKey()).publicKey);
    await enact(story, governance.proposeFollower, `by mia, with the key ${key}`, { NODE_KEY: key });
    expect(await story.read(governance.showFollowers)).toContain(key);
    await enact(story, governance.proposeFollowerRemoval, key, { NODE_KEY: key });
    expect(await story.read(governance.showFollowers)).not.toContain(key);
  },

  async "an operator changes roles, arbiters and validators, and overrules a registrar and a designer"(
    story,
  ) {
    await enact(story, governance.proposeRoleGrant, "Grant dave the role arbiter");
    await enact(story, governance.proposeArbiter, "Add dave to the list of arbiters");
    await enact(story, governance.proposeArbiterRemoval, "Remove backup from the list of arbiters");
    await enact(story, governance.proposeRoleRevocation, "Revoke the role maker from moe");
    await enact(story, governance.proposeSuspension, "Suspend moe indefinitely");
    await enact(story, governance.proposeReinstatement, "Reinstate moe");

    writeFileSync(
      "recovery.json",
      JSON.stringify(await story.json("participant request-recovery cy --key cy-new")),
    );
    await story.run("participant recover recovery.json --as registrar");
    await enact(story, governance.proposeRecoveryStop, "Stop the recovery of cy", { dana: "cy" });

    await story.run('design create hub.stl --title "Wheel hub" --price 1.00 --policy open --as ada');
    const { recall } = await story.json(
      'service recall create --design "Wheel hub" --reason "May crack" --as ada',
    );
    await enact(story, governance.proposeRecallCancellation, "Cancel the recall", { "rcll1…": recall });
    await enact(story, governance.proposeIssuerRecallsCancellation, "Cancel all recalls of ada");

    await story.run("key create node --insecure-plain-keys");
    const keyFile = join(story.home, "keys/node.json");
    writeFileSync(
      "validator.json",
      JSON.stringify(await story.json(`node validator request ${keyFile} --as certifier`)),
    );
    await enact(story, governance.proposeValidator, "Add a validator operated by certifier");
    expect(
      await story.example(governance.proposeValidatorRemoval, { "operator-3": "certifier" }),
    ).toMatchObject({
      action: "Remove the validator of certifier",
    });
  },

  async "L-52 an operator retries a timer that has a bug, and then refunds its money"(story) {
    const timer = must(
      registry.timers.find((it) => it.name === "pay.holdExpires"),
      "the timer of a hold",
    );
    using _ = vi.spyOn(timer, "run").mockImplementation(() => {
      throw new Error("a planted bug");
    });
    const changes = await story.watchBalances("cy");
    await story.run("pay hold create ben 5.00 --expires 1h --as cy");
    story.advance("2h");
    await enact(story, governance.proposeTimerRetry, "Run every parked timer again");
    expect(await changes()).toEqual({ cy: -500 });
    expect(await story.read(governance.showParkedTimers)).toMatch(/^2 +pay.holdExpires/m);
    await enact(story, governance.proposeTimerRefund, "Remove parked timer 2", { "1": "2" });
    expect(await changes()).toEqual({ cy: 500 });
    expect(story.takeFailures()).toHaveLength(2);
  },

  async "the owner of a contested design rejects the drawn arbiter"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 1.00 --policy open --as ada');
    await story.run('dispute create --kind design "Wheel hub" --evidence drawings.pdf --as ben');
    story.advance("2s");
    expect(await story.run("inbox --as ada")).toContain("governance arbiter reject vers1");
    await story.example(governance.rejectArbiter);
    expect(await story.read(governance.showArbiterDraw)).toContain("ada rejected");
    expect(await story.json('governance arbiter show "Wheel hub" --as ada')).toMatchObject({
      isRejected: true,
    });
  },

  async "L-60 the shop's tasks and its demo are refused until a vote enables the domain"(story) {
    const setCard = `${setRateCard.name.replaceAll(".", " ")} ${setRateCard.examples[0]}`;
    expect(await story.failure(setCard)).toContain("governance proposal create enable-domain shop");
    await expectShopDemoRefused(story);
    await enact(story, governance.proposeDomain, "Enable the domain shop");
    await story.run(setCard);
    await expectShopDemoAllowed(story);
  },
};

taskStories("governance", STORIES, { domains: "none" });
