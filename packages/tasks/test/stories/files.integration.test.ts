import { Api, type Fetch, op } from "@touchmark/client";
import { bytesToHex, must } from "@touchmark/core";
import { files as fileRecords, fileRequests } from "@touchmark/state";
import { memoryStore, resolve, TaskClient } from "@touchmark/tasks";
import * as files from "@touchmark/tasks/files";
import { revokeAuditorAccess } from "@touchmark/tasks/identity";
import { expect, vi } from "vitest";
import { drawnArbiter } from "../../../../test/support/stories/arbiters.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

const publish = (story: Story) =>
  story.run('design create hub.stl --title "Wheel hub" --price 1.00 --as ada');

const DOWNLOAD = 'file download "Wheel hub" --out copy.stl --as';

async function waitingRequest(story: Story, owner: string): Promise<string> {
  return must(
    /file release (freq1\w+)/.exec(await story.run(`inbox --as ${owner}`))?.[1],
    "a waiting request",
  );
}

/** The node replaces the request's recipient with a key of its own. */
async function releaseThroughLyingNode(story: Story, request: string) {
  const ada = await story.as("ada");
  const { id, record } = await resolve(ada, fileRequests, request);
  const lying: Fetch = async (...call) => {
    const response = await fetch(...call);
    return new Response(
      (await response.text()).replaceAll(bytesToHex(record.recipient), "09".repeat(32)),
      response,
    );
  };
  const api = new Api({ url: story.url, credentials: { signer: await ada.signer() }, fetch: lying });
  return await files.releaseFileKey(new TaskClient({ ...ada.options, apis: [api] }), { request: id });
}

taskStories("files", {
  async "N-861 attack: a licensee pays for a withheld release, although the owner has lost its local state"(
    story,
  ) {
    await story.run(
      'design create hub.stl --title "Wheel hub" --price 1 --access-fee 5 --without-custodians --as ada',
    );
    await story.failure(`${DOWNLOAD} mia`);
    const ada = await story.as("ada");
    const { id: request, record } = await resolve(ada, fileRequests, await waitingRequest(story, "ada"));
    const stop = new AbortController();
    const withheld = new TaskClient({
      ...ada.options,
      store: memoryStore(),
      signal: stop.signal,
      onSigned(ops) {
        if (ops.some((it) => it.kind === "file.release")) stop.abort();
      },
    });
    await expect(files.releaseFileKey(withheld, { request })).rejects.toMatchObject({
      code: "OUTCOME_PENDING",
    });
    // Mia has the key now, and tries to take her request out of Ada's inbox.
    const licence = must(record.reason.kind === "licence" ? record.reason.licence : undefined, "a licence");
    await (await story.as("mia")).submit("hide", licence, () => op("licence.revoke", { licence }));
    story.advance("451s");
    await story.run("production agent --until-idle --as ada");
    expect((await ada.require(fileRequests, request)).status).toBe("PENDING");
  },

  async "T-19 a revocation is sent even if the node says that there is no grant"(story) {
    const { file: name = "" } = await story.example(files.createFile);
    const onSigned = vi.fn();
    const ada = new TaskClient({ ...(await story.as("ada")).options, onSigned });
    const [{ id: file }, ben] = [await resolve(ada, fileRecords, name), await (await story.as("ben")).me()];
    await expect(files.revokeFileGrant(ada, { file, grantee: ben })).rejects.toMatchObject({
      code: "NOT_FOUND",
    });
    await expect(revokeAuditorAccess(ada, { auditor: ben })).rejects.toMatchObject({ code: "NOT_FOUND" });
    expect(onSigned).toHaveBeenCalledTimes(2);
  },

  async "N-861 an owner and then the design's buyer release a key that no custodian ever gets"(story) {
    await publish(story);
    await story.run('file reencrypt "Wheel hub" --without-custodians --as ada');
    await story.run('file fee "Wheel hub" 5.00 --as ada');
    const changes = await story.watchBalances("mia");
    const expectToWait = async (name: string) =>
      expect(await story.failure(`${DOWNLOAD} ${name}`)).toContain("ada has not released the key");
    await expectToWait("mia");
    story.advance("1h");
    expect(await changes()).toEqual({ mia: 0 });
    await expectToWait("mia");
    await expectToWait("mia");
    const request = await waitingRequest(story, "ada");
    await expect(releaseThroughLyingNode(story, request)).rejects.toThrow(/proof/i);
    await story.example(files.releaseFileKey, { "freq1…": request });
    await story.run(`${DOWNLOAD} mia`);
    await story.run(`${DOWNLOAD} mia`);
    expect(await changes()).toEqual({ mia: -500 });

    for (const line of [
      "participant rotate --insecure-plain-keys",
      "file rekey --all",
      "file reencrypt --all",
    ])
      await story.run(`${line} --as ada`);
    await expectToWait("mia-printer");
    const offer = 'design sale create "Wheel hub" --to ben --price 0 --as ada';
    expect(await story.failure(offer)).toContain("no custodian could give ben");
    await story.run(`${offer} --share-keys`);
    await story.run('design sale accept "Wheel hub" --as ben');
    expect(await story.run("production agent --until-idle --as ben")).toContain(
      "Released a file's key to mia",
    );
    await story.run(`${DOWNLOAD} mia-printer`);
    expect(await story.run('file show "Wheel hub" --as ben')).toMatch(/key release +By the owner/);
  },

  async "N-860 an arbiter that gets the right key sees that the maker got a wrong one"(story) {
    await story.run(
      'design create hub.stl --title "Wheel hub" --price 1 --access-fee 5 --without-custodians --as ada',
    );
    const changes = await story.watchBalances("mia");
    await story.failure(`${DOWNLOAD} mia`);
    const ada = await story.as("ada");
    const { id } = await resolve(ada, fileRequests, await waitingRequest(story, "ada"));
    await ada.submit("cheat", id, () => [
      op("file.accept", { request: id }),
      op("file.release", { request: id, encrypted: new Uint8Array(64) }),
    ]);
    expect(await story.failure(`${DOWNLOAD} mia`)).toMatch(
      /ada released an invalid key.*dispute create --kind file/s,
    );
    const { request = "" } = await story.example(files.challengeFile);
    const arbiter = await drawnArbiter(story, request);
    const rule = (answer: string) =>
      story.attempt(`dispute rule --kind file ${request} --uphold --reason Wrong --as ${arbiter}`, {
        typed: [answer],
      });
    expect((await rule("n")).err).toContain("Allow the owner time");
    expect(await story.run("production agent --until-idle --as ada")).toContain("only you can release");
    await story.run(`file release ${await waitingRequest(story, "ada")} --as ada`);
    expect((await rule("y")).err).toContain("released a wrong key to the challenger");
    expect(await changes()).toEqual({ mia: 0 });
  },

  async "N-862 a design with a code name shows its title only to readers that have the key, also after a revision"(
    story,
  ) {
    await story.interrupted(
      "design create hub.stl --title Stealth --code-name Falcon --policy private --price 1 --as ada",
    );
    await story.run("design revise Falcon hub-v2.stl --retire-previous --as ada");
    expect(await story.run("design show Falcon --as ada")).toContain("Confidential title: Stealth");
    expect(await story.run("file show Falcon --as ada")).toMatch(/key release +By the owner/);
    await story.run("design licence grant Falcon --to mia --quantity 1 --as ada");
    const { out, err } = await story.attempt("design show Falcon --as mia");
    expect(out).not.toMatch(/Stealth|hub/);
    await story.failure(`file ${/download file1\w+/.exec(err)} --as mia`);
    await story.run("production agent --until-idle --as ada");
    expect(await story.run("design show Falcon --as mia")).toContain("Confidential title: Stealth");
  },

  async "an owner stores, shares, rekeys and removes files"(story) {
    const { file = "" } = await story.example(files.createFile);
    await story.run(`file download ${file} --out copy.pdf --as mia`);
    await story.example(files.removeFile, { "file1…": file });
    expect(await story.failure(`file download ${file} --out copy.pdf --as ada`)).toContain("was removed");

    await publish(story);
    const download = 'file download "Wheel hub" --out copy.stl --as ivo';
    await story.example(files.grantFile);
    await story.example(files.rekeyFile);
    await story.example(files.reencryptFile);
    await story.run(download);
    await story.example(files.revokeFileGrant);
    expect(await story.failure(download)).toContain("ivo may not read");
  },

  async "a maker pays the access fee once, and the owner receives it when a challenge is dismissed"(story) {
    await publish(story);
    await story.example(files.restrictFile);
    expect(await story.read(files.showFile)).toContain("DEV-1");
    await story.run('file restrict "Wheel hub" --none --as ada');
    await story.example(files.setFileFee);
    const changes = await story.watchBalances("ada", "mia");
    await story.example(files.downloadFile);
    expect(await story.read(files.showFileLog)).toMatch(/mia: Under a licence .* PENDING/);
    const { request = "" } = await story.example(files.challengeFile);
    const arbiter = await drawnArbiter(story, request);
    await story.example(files.ruleOnFile, { "freq1…": request, "--as arbiter": `--as ${arbiter}` });
    expect(await changes()).toEqual({ ada: 500, mia: -500 });
  },
});
