import * as files from "@touchmark/tasks/files";
import { expect } from "vitest";
import { drawnArbiter } from "./support/arbiters.ts";
import { type Story, taskStories } from "./support/story.ts";

const publish = (story: Story) =>
  story.run('design create hub.stl --title "Wheel hub" --price 1.00 --as ada');

taskStories("files", {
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
    expect(await story.run('file show "Wheel hub" --as ada')).toContain("DEV-1");
    await story.run('file restrict "Wheel hub" --none --as ada');
    await story.example(files.setFileFee);
    const changes = await story.watchBalances("ada", "mia");
    await story.example(files.downloadFile);
    const { request = "" } = await story.example(files.challengeFile);
    const arbiter = await drawnArbiter(story, request);
    await story.example(files.ruleOnFile, { "freq1…": request, "--as arbiter": `--as ${arbiter}` });
    expect(await changes()).toEqual({ ada: 500, mia: -500 });
  },
});
