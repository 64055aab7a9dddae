/** The identity stories that need the registrar's server. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { op } from "@touchmark/client";
import { type AsyncSigner, newKey, signerOf } from "@touchmark/client/keys";
import { must } from "@touchmark/core";
import { DevnetServers, emailedCode, mailTo } from "@touchmark/devnet";
import { People } from "@touchmark/integrations";
import { participants } from "@touchmark/state";
import * as identity from "@touchmark/tasks/internal/identity";
import { expect, onTestFinished } from "vitest";
import type { Story } from "./story.ts";
import { storyScope } from "./story.ts";

const [NAME, EMAIL] = ["Dana Quillfeather", "quillfeather@example.org"];
const CUSTOMER = `--name "${NAME}" --country DE --key dana`;
const NO_TERMINAL = { typed: [] };
const RESUMED = { timeout: 30_000 };

/** Outside the story's scope, the servers' waits do not move the clock. */
async function startServers(story: Story): Promise<DevnetServers> {
  const servers = new DevnetServers(story.actors);
  onTestFinished(() => servers.stop());
  await storyScope.exit(() => servers.start());
  return servers;
}

async function signUpLine(story: Story, email: string, flags: string): Promise<string> {
  const line = `participant sign-up --email ${email} ${flags}`;
  const { ticket } = await story.json(line, NO_TERMINAL);
  return `${line} --ticket ${ticket} --code ${await emailedCode(story.actors, email)}`;
}

async function signUp(story: Story, email: string, flags: string) {
  return await story.json(await signUpLine(story, email, flags));
}

function filesWith(story: Story, text: string): readonly string[] {
  return readdirSync(story.home, { recursive: true, withFileTypes: true })
    .filter(
      (it) =>
        it.isFile() && readFileSync(join(it.parentPath, it.name), "latin1").toLowerCase().includes(text),
    )
    .map((it) => it.name);
}

async function customerCount(story: Story): Promise<number> {
  const { items } = await (await story.as("registrar")).api.list(participants, { limit: 100 });
  return items.filter((it) => it.record.status === "ADMITTED").length;
}

export const SIGN_UP_STORIES: Readonly<Record<string, (story: Story) => Promise<void>>> = {
  async "I-18 a customer signs up, reads the stored data and erases it"(story) {
    await startServers(story);
    const line = await signUpLine(story, EMAIL, CUSTOMER);
    expect(await story.failure(line.replace(EMAIL, "victim@example.org"))).toContain("The code is wrong");
    const { participant } = await story.json(line);
    expect(await story.json(`participant show ${participant} --as dana`)).toMatchObject({
      status: "ADMITTED",
    });
    expect(await story.run(`pay transfer ${participant} 1.00 --as cy`)).toMatch(/Customer [0-9A-Z]{8}/);
    // Only the holder of a code learns that the address has an account.
    expect(await story.failure(await signUpLine(story, EMAIL, `${CUSTOMER}2`))).toContain(
      "already has an account",
    );

    const exported = await story.json("participant export --as dana");
    expect(exported).toMatchObject([{ data: { person: { email: EMAIL, details: { name: NAME } } } }]);
    expect(await story.json("participant export --as cy")).toEqual([]);
    expect(filesWith(story, "quillfeather").join()).toMatch(/^(?:registrar\.sqlite(?:-wal)?,?)+$/);

    await story.run("participant session create dana-phone --read --as dana");
    for (const command of ["export", "erase"])
      expect(await story.failure(`participant ${command} --as dana-phone`)).toContain("current key");
    // The erasure follows the account to its new key.
    await story.run("participant rotate --as dana");
    expect(await story.uninterruptedExample(identity.erasePersonalData)).toContain("erased");
    expect(filesWith(story, "quillfeather")).toEqual([]);

    await signUp(story, EMAIL, `${CUSTOMER}3`);
    await story.run(`integrations erase ${EMAIL} --as registrar`);
    expect(filesWith(story, "quillfeather")).toEqual([]);
  },

  async "I-18 only the registrar sees and decides the applications of businesses"(story) {
    await startServers(story);
    const business = (name: string) =>
      `--name ${name} --country DE --role maker --role designer --legal-id ${name}1`;
    const applied = await signUp(story, "tools@example.org", business("Tools"));
    expect(applied).not.toHaveProperty("participant");
    story.advance("1s");
    await signUp(story, EMAIL, business("Quillfeather"));
    const registrar = await story.as("registrar");
    const [tools, fraud] = await identity.listApplications(registrar);
    const [first, second] = [must(tools, "an application"), must(fraud, "an application")];
    expect(await story.read(identity.showApplications)).toContain("tools@example.org");

    const server = await identity.chooseRegistrarServer(registrar, "business");
    const { applications, reject } = identity.SIGNED_ROUTES;
    const as = async (name: string, participant = server.participant) => ({
      server: { ...server, participant },
      signer: await story.actors.signer(name),
    });
    await story.run("participant session create cy-reader --read --as cy");
    for (const name of ["cy", "cy-reader", "unregistered"])
      await expect(
        identity.callRegistrarAs(registrar, await as(name), applications, {}),
      ).rejects.toMatchObject({ code: "NOT_PERMITTED" });
    const rejection = { key: first.key, reason: undefined };
    await expect(
      identity.callRegistrarAs(registrar, await as("registrar-server"), reject, rejection),
    ).rejects.toMatchObject({ code: "NOT_PERMITTED" });
    // Another registrar passes on a request that it has received.
    const relayed = await as("registrar", story.actors.account("cy"));
    await expect(identity.callRegistrarAs(registrar, relayed, applications, {})).rejects.toMatchObject({
      code: "SIGNATURE_INVALID",
    });

    await story.example(identity.approveApplication, { "3f9c…": identity.applicationId(first) });
    expect(await story.json("participant show Tools --as tools")).toMatchObject({
      status: "VERIFIED",
      roles: [{ role: "maker" }],
    });
    await story.uninterruptedExample(identity.rejectApplication, { "3f9c…": identity.applicationId(second) });
    expect(await identity.listApplications(registrar)).toEqual([]);
    expect((await mailTo(story.actors, "tools@example.org"))[0]?.subject).toBe("Your account is ready");

    // I-6: a thief replaces the key, and the owner takes the account back with the code from the sign-up.
    await story.run("participant rotate --as tools --key thief");
    writeFileSync("code.txt", applied["recoveryCode"] ?? "");
    await story.run("key import safe code.txt");
    const { publicKey } = await story.json("participant rotate --as safe --key tools-new");
    expect(await story.json("participant show Tools --as tools-new")).toMatchObject({ key: publicKey });
    expect((await mailTo(story.actors, EMAIL))[0]?.text).toContain("The register number is unknown.");
    expect(filesWith(story, EMAIL)).toEqual([]);
  },

  async "I-18 a restart before or after the admission, and a repeated request, each lead to one account"(
    story,
  ) {
    const registrar = await story.as("registrar");
    const people = new People(join(story.home, "integrations", "registrar"));
    onTestFinished(() => people.db.close());
    const store = async (email: string) => {
      const [signer, salt, country] = [signerOf(newKey()), new Uint8Array(32), "DE"];
      const digest = identity.personDigest({ salt, name: NAME, email });
      const profile = { legalDigest: digest, name: undefined, country };
      const [key, proof] = [
        signer.publicKey,
        registrar.proofs.firstKey(signer, profile, await registrar.me()),
      ];
      const details = { kind: "customer", name: NAME, country, salt, proof } as const;
      people.add({ key, account: undefined, email, details, receivedAtMs: Date.now() });
      return op("participant.admit", { key, proof, digest, country });
    };
    await store("before@example.org");
    const admission = await store("after@example.org");
    await registrar.submit("admit", {}, () => admission);
    await startServers(story);
    await expect.poll(() => people.waiting("customer"), RESUMED).toEqual([]);
    expect(await customerCount(story)).toBe(2);

    const server = await identity.chooseRegistrarServer(registrar, "customer");
    const sent = await identity.sendEmailCode(registrar, server, EMAIL);
    const confirmation = { ...sent, code: await emailedCode(story.actors, EMAIL) };
    const apply = (key: AsyncSigner) =>
      identity.signUp(registrar, { name: NAME, country: "DE", server, confirmation, signer: key });
    await expect(apply(await story.actors.signer("cy"))).rejects.toMatchObject({ code: "KEY_USED" });
    const signer = signerOf(newKey());
    const account = must(await apply(signer), "an account");
    expect(await apply(signer)).toEqual(account);
    await expect(apply(signerOf(newKey()))).rejects.toMatchObject({ code: "CODE_EXPIRED" });
    expect(await customerCount(story)).toBe(3);
  },

  async "I-7 I-24 a customer gets emails after signing up, and can ask the registrar for a recovery"(story) {
    const first = await startServers(story);
    const { participant = "", recoveryCode } = await signUp(story, EMAIL, CUSTOMER);
    const registrar = await story.as("registrar");
    const server = await identity.chooseRegistrarServer(registrar, "customer");
    const sent = await identity.sendEmailCode(registrar, server, EMAIL);
    const confirmation = { ...sent, code: await emailedCode(story.actors, EMAIL) };
    const input = { server, confirmation, signer: signerOf(newKey()) };
    const forged = { ...input, confirmation: { ...confirmation, email: "other@example.org" } };
    await expect(identity.findAccount(registrar, forged)).rejects.toMatchObject({ code: "CODE_INVALID" });
    const unproven = await story.json(`participant request-recovery ${participant} --key thief`, NO_TERMINAL);
    writeFileSync("thief.json", JSON.stringify(unproven));
    expect(await story.failure("participant recover thief.json --as registrar")).toContain("recovery code");
    const send = (code: string) => identity.sendRecoveryRequest(registrar, { ...input, recoveryCode: code });
    await expect(send(identity.newRecoveryCode())).rejects.toMatchObject({ code: "CODE_INVALID" });
    const request = await send(`${recoveryCode}`.toUpperCase());
    const listAs = async (name: string) =>
      identity.listRecoveryRequests(registrar, await story.actors.signer(name));
    await expect(listAs("cy")).rejects.toMatchObject({ code: "NOT_PERMITTED" });
    expect(await listAs("registrar")).toMatchObject([
      { key: request.key, codeProof: request.codeProof, email: EMAIL },
    ]);

    // A server starts with a round of notifications, so the story need not wait for the next one.
    await first.stop();
    await identity.recoverAccount(registrar, { request });
    await story.run(`participant staff invite ${participant} --role buyer --as cy`);
    await startServers(story);
    const subjects = async () => (await mailTo(story.actors, EMAIL)).slice(0, 2).map((it) => it.subject);
    await expect
      .poll(subjects, RESUMED)
      .toEqual(["Something waits for you on Touchmark", "Someone is recovering your Touchmark account"]);
    await story.run("participant object --as dana");
    expect(await listAs("registrar")).toEqual([]);

    const byBank = "participant set-recovery-code --by-bank --as dana";
    expect(await story.failure(byBank)).toContain("no known bank account");
    const replaced = await story.example(identity.setRecoveryCode);
    const line = `participant request-recovery ${participant} --key thief`;
    expect(await story.failure(line, { typed: [`${recoveryCode}`] })).toContain(
      "does not have this recovery code",
    );
    expect(await story.json(line, { typed: [`${replaced["recoveryCode"]}`] })).toMatchObject({
      codeProof: expect.any(String),
    });
  },

  async "I-18 an applicant gets no other account by a recovery"(story) {
    const registrar = await story.as("registrar");
    await startServers(story);
    const people = new People(join(story.home, "integrations", "registrar"));
    onTestFinished(() => people.db.close());
    const [participant, signer] = [story.actors.account("cy"), signerOf(newKey())];
    const server = await identity.chooseRegistrarServer(registrar, "business");
    const sent = await identity.sendEmailCode(registrar, server, EMAIL);
    const confirmation = { ...sent, code: await emailedCode(story.actors, EMAIL) };
    const business = { legalId: undefined, roles: [] };
    await identity.signUp(registrar, {
      name: "Cy Young",
      country: "DE",
      business,
      server,
      confirmation,
      signer,
    });
    const request = await identity.requestRecovery(registrar, { participant, signer });
    await identity.recoverAccount(registrar, { request });
    expect(await identity.listApplications(registrar)).toEqual([]);
    expect(people.find({ account: participant })).toBeUndefined();
  },

  async "I-18 the server does not start with the registrar's own key, or with a wider session"(story) {
    writeFileSync("registrar.yaml", "registrar:\n  smtp-host: 127.0.0.1\n  from: registrar@example.org\n");
    const error = await story.failure("integrations serve --config registrar.yaml --as registrar");
    expect(error).toContain("must not sign with a participant's own key");
    await story.run(
      "participant session create wide --allow participant.admit --allow pay.transfer --limit 1EUR --read --as registrar",
    );
    expect(await story.failure("integrations serve --config registrar.yaml --as wide")).toContain(
      "can only send participant.admit",
    );
  },
};
