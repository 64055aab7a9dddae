import { writeFileSync } from "node:fs";
import { getInbox, getInboxNotices, listMovements, listTransactions } from "@touchmark/api";
import { buildTransaction, ignoreDenial, op } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { Amount, bytesToHex, idToText, must } from "@touchmark/core";
import { auditorGrants, balances, delegations, lots, sessions } from "@touchmark/state";
import { listServers, TaskClient } from "@touchmark/tasks/internal";
import * as identity from "@touchmark/tasks/internal/identity";
import { expect } from "vitest";
import { SIGN_UP_STORIES } from "../../../../test/support/stories/sign-up-stories.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";
import { STAFF_STORIES } from "./staff-stories.ts";
import { THEFT_STORIES } from "./theft-stories.ts";

async function admitDana(story: Story): Promise<void> {
  const { out, err } = await story.attempt("participant request --name Dana --country DE");
  writeFileSync("dana.json", out);
  writeFileSync("code.txt", /recovery code of this request: ([\w-]+)/.exec(err)?.[1] ?? "");
  await story.example(identity.approveRegistration);
}

function show(story: Story, name: string) {
  return story.json(`participant show ${name} --as registrar`);
}

async function hire(story: Story, name: string, role: string): Promise<void> {
  await story.run(`participant staff invite ${name} --role ${role} --as cy`);
  await story.run(`participant staff accept cy --as ${name}`);
}

/** Runs a command that needs an approval, and returns the id of its request. */
async function request(story: Story, line: string): Promise<string> {
  expect(await story.failure(line)).toContain("APPROVAL_PENDING");
  return (await story.json("participant approval list --as cy"))["id"] ?? "";
}

/** The kinds of private data of cy that the participant can read. */
async function readableBy(story: Story, name: string): Promise<readonly string[]> {
  const [client, cy] = [await story.as(name), await story.as("cy")];
  const [account, [session]] = [await cy.me(), await identity.activeSessions(cy)];
  const reads = {
    balance: () => client.get(balances, { account, currency: "EUR" }),
    payments: () => client.api.call(listMovements, { id: account }),
    inbox: async () => (await client.api.call(getInbox, { participant: account })).items[0],
    session: () => client.get(sessions, must(session, "a session").id),
    colleagues: async () => {
      const colleague = await story.as(name === "bob" ? "ada" : "bob");
      return await client.get(delegations, { from: account, to: await colleague.me() });
    },
  };
  return await succeeding(reads);
}

async function succeeding(
  reads: Readonly<Record<string, () => Promise<unknown>>>,
): Promise<readonly string[]> {
  const found = Object.entries(reads).map(async ([kind, read]) =>
    (await read().catch(ignoreDenial)) === undefined ? [] : [kind],
  );
  return (await Promise.all(found)).flat();
}

taskStories("identity", {
  ...SIGN_UP_STORIES,
  ...STAFF_STORIES,
  ...THEFT_STORIES,
  async "a registrar admits a participant, and manages roles, affiliations and suspensions"(story) {
    await admitDana(story);
    expect(await show(story, "dana")).toMatchObject({ status: "VERIFIED", roles: [{ role: "designer" }] });
    await story.example(identity.grantRoles);
    expect(await show(story, "cy")).toMatchObject({ roles: [{ role: "designer" }] });
    await story.example(identity.revokeRoles);
    expect(await show(story, "cy")).toMatchObject({ roles: [] });

    const { other } = await story.example(identity.affiliateParticipants);
    expect(await show(story, "alice")).toMatchObject({ affiliates: [other] });
    await story.example(identity.separateParticipants);
    expect(await show(story, "alice")).toMatchObject({ affiliates: [] });

    await story.example(identity.suspendParticipant);
    expect(await show(story, "dana")).toMatchObject({ status: "SUSPENDED" });
    await story.example(identity.reinstateParticipant);
    expect(await show(story, "dana")).toMatchObject({ status: "VERIFIED" });
    // This registrar has registered dana, but not cy.
    for (const name of ["dana", "cy"]) {
      const error = await story.failure(`participant reinstate ${name} --as registrar`);
      expect(error).toMatch(new RegExp(`^WRONG_STATUS: ${name} is not suspended`, "i"));
      expect(error).not.toMatch(/NOT_YOURS|proposal/);
    }

    const { credential = "" } = await story.example(identity.createCredential);
    await story.example(identity.revokeCredential, { "cred1…": credential });
    expect(await story.run(`participant credential show ${credential} --as mia`)).toContain("REVOKED");

    await story.example(identity.setServer);
    expect(await listServers(await story.as("cy"), "registrar")).toMatchObject([
      { url: "https://registrar.example.org" },
    ]);

    expect(await story.failure("participant close --as dana")).toContain("recovery key");
    await story.run("key import dana-recovery code.txt");
    await story.example(identity.closeAccount);
    expect(await show(story, "dana")).toMatchObject({ status: "CLOSED" });
  },

  async "a registrar verifies a participant that registered itself"(story) {
    await story.run("governance proposal create set selfRegistration 1 --wait --as operator-0");
    const [{ api, chainId, proofs }, signer] = [await story.as("registrar"), signerOf(newKey())];
    const applicant = { name: "dana", country: "DE", legalDigest: identity.legalDigestOf("DE", "dana") };
    const proof = await proofs.firstKey(signer, applicant, undefined);
    const ops = [op("participant.register", { ...applicant, key: signer.publicKey, proof })];
    await api.submit(await buildTransaction({ chainId, signer }, ops), { wait: "final" });
    const { id = "" } = await show(story, bytesToHex(signer.publicKey));
    await story.example(identity.verifyParticipant, { "acct1…": id });
    expect(await show(story, "dana")).toMatchObject({ status: "VERIFIED" });
  },

  async "a dry run leaves the key files of an unfinished rotation alone"(story) {
    await admitDana(story);
    const before = await story.json("key show dana");
    await story.run("participant rotate --key dana.new --as dana");
    await story.run("participant rotate --dry-run --as dana");
    expect(await story.json("key show dana")).toEqual(before);
  },

  async "an interrupted rotation keeps both keys, and the owner objects to other key changes"(story) {
    await admitDana(story);
    const before = await show(story, "dana");
    const { publicKey, oldKey } = await story.example(identity.rotateKey);
    expect(await show(story, "dana")).toMatchObject({ id: before["id"], key: publicKey });
    expect(await story.json("key show dana")).toMatchObject({ publicKey });
    expect(await story.json(`key show ${oldKey}`)).toMatchObject({ publicKey: before["key"] });

    await story.example(identity.setRecoveryKey);
    expect(await show(story, "dana")).toHaveProperty("pendingRecoveryKey");
    await story.example(identity.objectToKeyChange);
    expect(await show(story, "dana")).not.toHaveProperty("pendingRecoveryKey");

    writeFileSync(
      "recovery.json",
      JSON.stringify(await story.json("participant request-recovery dana --key dana-new")),
    );
    await story.run("governance proposal create grant-role dave registrar --wait --as operator-0");
    expect(await story.example(identity.recoverAccount)).toHaveProperty("confirmBy");
    expect(await story.json("participant recover recovery.json --as dave")).toHaveProperty("effectiveAt");
    story.advance("8d");
    const recovered = await story.json("key show dana-new");
    expect(await show(story, "dana")).toMatchObject({ key: recovered["publicKey"] });
  },

  async "a staff member pays within a limit, and an approver decides on larger payments"(story) {
    const changes = await story.watchBalances("cy", "mia");
    await story.example(identity.inviteStaff);
    expect(await story.run("inbox --as ben")).toContain("staff accept");
    await story.example(identity.acceptStaffInvitation);
    await hire(story, "ada", "approver --limit 500");
    await story.run("pay transfer mia 60 --as ben --for cy");
    const approved = await request(story, "pay transfer mia 60 --as ben --for cy");
    expect(await story.read(identity.showApprovals)).toContain("Pay 60.00 EUR to mia");
    expect(await story.read(identity.showApproval, { "aprq1…": approved })).toContain("Pay 60.00 EUR to mia");
    expect(await story.failure(`participant approval approve ${approved} --as ben`)).toContain(
      "OUT_OF_SCOPE",
    );
    const [shown] = await identity.showApprovals(await story.as("ada"), {});
    expect(shown?.summary.lines[0]?.value).toBe("Staff member ben");
    await story.example(identity.approveRequest, { "aprq1…": approved });
    // The same payment again is a new request, and not the approved one.
    const rejected = await request(story, "pay transfer mia 60 --as ben --for cy");
    await story.example(identity.rejectRequest, { "aprq1…": rejected });
    await story.example(identity.changeStaff);
    expect(await story.read(identity.showStaff)).toMatch(
      /ben +finance buyer +100.00 EUR in any 30 days +60.00 EUR/,
    );
    await story.example(identity.removeStaff);
    expect(await story.failure("pay transfer mia 1 --as ben --for cy")).toContain("NOT_DELEGATED");
    expect(await changes()).toEqual({ cy: -12_000, mia: 12_000 });
  },

  async "an approver sees who is paid under a proposal to settle an order"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 1.00 --policy open --as ada');
    await story.run('order create "Wheel hub" --maker mia --price 100.00 --as cy');
    await story.run('order accept "Wheel hub" --as mia');
    for (const step of ["start", "finish"]) await story.run(`production job ${step} "Wheel hub" --as mia`);
    await hire(story, "ben", "buyer");
    await request(story, 'order propose "Wheel hub" --settle --as ben --for cy');
    const cy = await story.as("cy");
    const [pending] = await identity.pendingApprovals(cy, await cy.me());
    const { lines } = await identity.describeApproval(cy, must(pending, "a request").record);
    expect(lines).toContainEqual({ label: expect.stringContaining("mia"), value: "97.50 EUR" });
  },

  async "a task with several steps continues after its request is approved"(story) {
    await hire(story, "ben", "finance");
    const [changes, cy, to] = [
      await story.watchBalances("cy"),
      await story.as("cy"),
      await (await story.as("mia")).me(),
    ];
    const ben = new TaskClient({ ...(await story.as("ben")).options, for: await cy.me() });
    const pay = () => op("pay.transfer", { to, currency: "EUR", amount: Amount.of(500) });
    const start = () => ben.run("several steps", {}, (run) => run.submit("pay", pay));
    for (const _ of ["first", "again"])
      await expect(start()).rejects.toMatchObject({ code: "APPROVAL_PENDING" });
    const [only, ...others] = await identity.pendingApprovals(cy, await cy.me());
    expect(others).toEqual([]);
    await identity.approveRequest(cy, { approval: must(only, "a request").id });
    expect((await start()).events.map((it) => it.kind)).toEqual(["approval.approved", "pay.transferred"]);
    expect(await changes()).toEqual({ cy: -500 });
  },

  async "I-20 staff read what their role needs, and nothing after their removal"(story) {
    await story.run("participant session create till --allow pay.transfer --as cy");
    await story.run("pay transfer mia 1 --as cy");
    await story.run("pay hold create mia 1 --releaser cy --as cy");
    const roles = { ben: "finance", ada: "production", bob: "buyer" };
    for (const [name, role] of Object.entries(roles)) await hire(story, name, role);
    expect(await readableBy(story, "cy")).toEqual(["balance", "payments", "inbox", "session", "colleagues"]);
    expect(await readableBy(story, "ben")).toEqual(["balance", "payments", "inbox"]);
    expect(await readableBy(story, "bob")).toEqual(["balance", "inbox"]);
    expect(await readableBy(story, "ada")).toEqual([]);
    await story.run("participant staff remove ben --as cy");
    expect(await readableBy(story, "ben")).toEqual([]);
  },

  async "I-29 an auditor reads the chosen lists, traces and events, from its acceptance until the grant ends"(
    story,
  ) {
    const [sue, ben, rival] = [await story.as("sue"), await story.as("ben"), await story.as("max")];
    const pair = { company: await sue.me(), auditor: await ben.me() };
    const { lot = "" } = await story.json("production lot create PLA 1kg --as sue");
    const { txid } = must((await sue.api.call(listTransactions, {})).items[0], "the latest transaction");
    const reads = {
      list: async () => (await ben.api.list(lots, { of: idToText("acct", pair.company) })).items[0],
      event: async () => (await ben.api.transaction(txid)).events[0],
      balance: () => ben.get(balances, { account: pair.company, currency: "EUR" }),
    };
    await story.example(identity.grantAuditorAccess);
    expect(await succeeding(reads)).toEqual([]);
    await story.example(identity.acceptAuditorAccess);
    expect(await succeeding(reads)).toEqual(["list", "event"]);
    const trace = `production trace ${lot}`;
    expect(await story.run(`${trace} --as ben`)).toMatch(/PLA.*1kg in stock/s);
    expect(await story.run("production lot list --of sue --as ben")).toContain("PLA");
    expect(await story.read(identity.showAuditors, { mia: "ben" })).toMatch(/sue +ben +production +ACTIVE/);
    expect(await rival.get(auditorGrants, pair).catch(ignoreDenial)).toBeUndefined();

    await identity.grantAuditorAccess(sue, { auditor: pair.auditor, areas: ["accounts"] });
    expect(await succeeding(reads)).toEqual(["balance"]);
    expect((await story.attempt(`${trace} --as ben`)).out).not.toContain("1kg");
    await story.example(identity.revokeAuditorAccess);
    expect(await succeeding(reads)).toEqual([]);
    await identity.grantAuditorAccess(sue, { auditor: pair.auditor, areas: ["orders"] });
    await story.example(identity.leaveAudit);
    expect(await identity.listAuditorAccess(sue)).toEqual([]);
  },

  async "I-24 the grant shows a registrar the kind and deadline of inbox items and no record, until it ends"(
    story,
  ) {
    await story.run("participant session create till --allow pay.transfer --as cy");
    await story.run("pay hold create mia 1 --releaser cy --as cy");
    await hire(story, "bob", "viewer");
    const [participant, registrar] = [
      await (await story.as("cy")).me(),
      await (await story.as("registrar")).me(),
    ];
    const notices = async (name: string) =>
      (await story.as(name)).api.call(getInboxNotices, { participant, registrar }).catch(ignoreDenial);
    expect(await notices("registrar")).toBeUndefined();
    await story.example(identity.enableNotifications);
    expect(await notices("registrar")).toEqual({
      items: [
        { action: "hold.post", deadline: expect.any(BigInt), group: "own", key: expect.any(Uint8Array) },
      ],
      next: [],
      isComplete: true,
    });
    expect(await notices("mia")).toBeUndefined();
    expect(await readableBy(story, "registrar")).toEqual([]);
    await story.example(identity.disableNotifications);
    expect(await notices("registrar")).toBeUndefined();
  },

  async "a participant revokes a session, and a delegate spends money until it is revoked"(story) {
    const changes = await story.watchBalances("cy", "ben");
    await story.example(identity.createSession);
    await story.example(identity.revokeSession);
    expect(await identity.activeSessions(await story.as("cy"))).toEqual([]);

    await story.example(identity.createDelegation);
    await story.example(identity.acceptDelegation);
    await story.run("pay transfer ada 2.00 --as ben --for cy");
    expect(await story.read(identity.showDelegations)).toMatch(/cy +ben +ACCEPTED/);
    expect(await story.read(identity.showLimits)).toMatch(/open records +\d+ of \d+/);
    await story.example(identity.revokeDelegations);
    expect((await story.attempt("pay transfer ada 2.00 --as ben --for cy")).err).toContain("NOT_DELEGATED");
    expect(await changes()).toEqual({ cy: -200, ben: 0 });
  },

  async "a rotation warns of the delegates that stay, and can end their delegations"(story) {
    await story.example(identity.createDelegation);
    await story.example(identity.acceptDelegation);
    expect((await story.attempt("participant rotate --yes --as cy")).err).toContain("can still act for you");
    await story.run("participant rotate --end-delegations --as cy");
    expect(await story.failure("pay transfer ada 2.00 --as ben --for cy")).toContain("NOT_DELEGATED");
  },
});
