import { writeFileSync } from "node:fs";
import { buildTransaction, op } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { bytesToHex } from "@touchmark/core";
import { listServers } from "@touchmark/tasks";
import * as identity from "@touchmark/tasks/identity";
import { expect } from "vitest";
import { SIGN_UP_STORIES } from "./support/sign-up-stories.ts";
import { type Story, taskStories } from "./support/story.ts";

async function admitDana(story: Story): Promise<void> {
  writeFileSync(
    "dana.json",
    JSON.stringify(await story.json("participant request --name Dana --country DE")),
  );
  await story.example(identity.approveRegistration);
}

function show(story: Story, name: string) {
  return story.json(`participant show ${name} --as registrar`);
}

taskStories("identity", {
  ...SIGN_UP_STORIES,
  async "a registrar admits a participant, and manages roles, affiliations and suspensions"(story) {
    await admitDana(story);
    expect(await show(story, "dana")).toMatchObject({ status: "VERIFIED", roles: "designer" });
    await story.example(identity.grantRoles);
    expect(await show(story, "cy")).toMatchObject({ roles: "designer" });
    await story.example(identity.revokeRoles);
    expect(await show(story, "cy")).toMatchObject({ roles: "" });

    const { other } = await story.example(identity.affiliateParticipants);
    expect(await show(story, "alice")).toMatchObject({ affiliates: other });
    await story.example(identity.separateParticipants);
    expect(await show(story, "alice")).not.toHaveProperty("affiliates");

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
    await story.example(identity.recoverAccount);
    story.advance("8d");
    const recovered = await story.json("key show dana-new");
    expect(await show(story, "dana")).toMatchObject({ key: recovered["publicKey"] });
  },

  async "a participant revokes a session, and a delegate spends money until it is revoked"(story) {
    const changes = await story.watchBalances("cy", "ben");
    await story.example(identity.createSession);
    await story.example(identity.revokeSession);
    expect(await identity.activeSessions(await story.as("cy"))).toEqual([]);

    await story.example(identity.createDelegation);
    await story.example(identity.acceptDelegation);
    await story.run("pay transfer ada 2.00 --as ben --for cy");
    await story.example(identity.revokeDelegations);
    expect((await story.attempt("pay transfer ada 2.00 --as ben --for cy")).err).toContain("NOT_DELEGATED");
    expect(await changes()).toEqual({ cy: -200, ben: 0 });
  },
});
