import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Prng } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { buildSyncRecorder, Disk } from "./disk.ts";

const PRELUDE = `
  const sync = (path) => fs.fsyncSync(fs.openSync(path));
  const writeThrough = (path, text) => fs.writeSync(fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_DSYNC), text, 0);`;

function newDisk() {
  const directory = mkdtempSync("/dev/shm/touchmark-");
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const cwd = join(directory, "disk");
  mkdirSync(cwd);
  const env = {
    PATH: process.env["PATH"],
    LD_PRELOAD: buildSyncRecorder(),
    SYNC_RECORDS: directory,
    POWER_CUT: join(directory, "cut"),
  };
  return {
    disk: new Disk(cwd, env),
    cutFile: env.POWER_CUT,
    run: (script: string) => spawnSync(process.execPath, ["-e", PRELUDE + script], { cwd, env }),
    files: () => Object.fromEntries(readdirSync(cwd).map((it) => [it, readFileSync(join(cwd, it), "utf8")])),
  };
}

test("a power cut keeps exactly the synced bytes and names, and nothing new from a disk that ignores syncs", () => {
  const { disk, run, files } = newDisk();
  run(`
    for (const name of ["appended", "through", "renamed"]) fs.writeFileSync(name, "old", { flush: true });
    fs.writeFileSync("unsynced", "new");
    sync(".");
    fs.appendFileSync("appended", "new");
    writeThrough("through", "new");
    fs.renameSync("renamed", "moved");
    fs.writeFileSync("unlisted", "new", { flush: true });`);
  const durable = { appended: "old", through: "new", renamed: "old", unsynced: "" };
  disk.losePower(new Prng(1), 0);
  expect(files()).toEqual(durable);

  const restore = disk.ignoreSyncs();
  run(`writeThrough("through", "newer")`);
  restore();
  expect(disk.losePower(new Prng(1), 0)).toEqual([expect.stringMatching(/through$/)]);
  expect(files()).toEqual(durable);
});

test("a cut in the second sync after a printed text tears that write into old and new sectors", () => {
  const { disk, cutFile, run, files } = newDisk();
  writeFileSync(cutFile, "2:a checkpoint");
  const { signal } = run(`
    fs.writeFileSync("log", "", { flush: true });
    sync(".");
    fs.writeSync(1, "starting a checkpoint now");
    for (const letter of "abc") writeThrough("log", letter.repeat(16 * 512));`);
  expect(signal).toBe("SIGKILL");
  disk.losePower(new Prng(1), 0.5);
  expect(new Set(files()["log"]?.match(/.{512}/g))).toEqual(new Set(["a".repeat(512), "b".repeat(512)]));
});
