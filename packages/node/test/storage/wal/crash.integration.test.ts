import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Prng } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { crashedCopy, openWal, temporaryDirectory } from "./directories.ts";
import { type LogEnd, logEnd, tearLog } from "./torn-disk.ts";
import { lastEntryOf, writeEntry } from "./workload.ts";

const WRITER = fileURLToPath(new URL("./wal-writer.ts", import.meta.url));
const [SHORT, LONG] = [300, 60_000];

/** Yields for a random short time, like a busy event loop. */
function idle(prng: Prng): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, prng.below(3)));
}

test("N-30, N-31 after a power failure, all acknowledged entries are recovered and none is partial", async () => {
  for (let seed = 0; seed < 8; seed++) {
    const prng = new Prng(seed);
    let path = join(temporaryDirectory(), "wal");
    let number = 0;
    for (let crash = 0; crash < 3; crash++) {
      const wal = await openWal(path);
      expect(lastEntryOf(wal.takeRecovered(), SHORT)).toBe(number);
      let synced = logEnd(path);
      let acknowledged = number;
      for (const until = number + prng.between(1, 60); number < until; ) {
        const entry = ++number;
        writeEntry(wal, entry, SHORT);
        wal.whenDurable(() => {
          synced = logEnd(path);
          acknowledged = entry;
        });
        if (prng.chance(0.3)) await idle(prng);
      }
      const torn = crashedCopy(path, synced, prng);
      const acknowledgedAtCrash = acknowledged;
      await wal.close();
      const again = await openWal(torn);
      const last = lastEntryOf(again.takeRecovered(), SHORT);
      await again.close();
      expect(last).toBeGreaterThanOrEqual(acknowledgedAtCrash);
      expect(last).toBeLessThanOrEqual(number);
      [path, number] = [torn, last];
    }
  }
});

function startWriter(path: string, from: number, command: readonly string[] = []): ChildProcess {
  const [program = "", ...args] = [...command, process.execPath, WRITER, path, `${from}`, `${LONG}`];
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => {
    child.kill("SIGKILL");
  });
  return child;
}

/** Returns the child's output lines when it exits. Kills it after `killAfter` lines. */
async function linesOf(
  child: ChildProcess,
  killAfter = Number.POSITIVE_INFINITY,
): Promise<readonly string[]> {
  let text = "";
  child.stdout?.on("data", (data: Buffer) => {
    text += data.toString();
    if (text.split("\n").length > killAfter) child.kill("SIGKILL");
  });
  await once(child, "close");
  return text.split("\n").slice(0, -1);
}

/** Parses the acknowledged entry and the synced end of LevelDB's log. */
function parseLine(line: string | undefined): { acknowledged: number; synced: LogEnd } {
  const [acknowledged = "", file = "", bytes = ""] = (line ?? "").split(" ");
  return { acknowledged: Number(acknowledged), synced: { file, bytes: Number(bytes) } };
}

test("N-30, N-31 a process that is killed while writing loses no acknowledged entry", async () => {
  const prng = new Prng(9);
  const path = join(temporaryDirectory(), "wal");
  let last = 0;
  for (let kill = 0; kill < 3; kill++) {
    // With bodies of about 30 KB, LevelDB writes a table and starts a new log every 150 entries.
    const lines = await linesOf(startWriter(path, last + 1), prng.between(20, 250));
    const { acknowledged, synced } = parseLine(lines.at(-1));
    expect(acknowledged).toBeGreaterThan(last);
    tearLog(path, synced, prng);
    const wal = await openWal(path);
    last = lastEntryOf(wal.takeRecovered(), LONG);
    expect(last).toBeGreaterThanOrEqual(acknowledged);
    await wal.close();
  }
});

test("N-32 a process with a full disk reports the failure and loses no acknowledged entry", async () => {
  const path = join(temporaryDirectory(), "wal");
  // A file size limit of 500 KB simulates a full disk.
  const limit = ["sh", "-c", `trap "" XFSZ; ulimit -f 1000; exec "$0" "$@"`];
  const lines = await linesOf(startWriter(path, 1, limit));
  expect(lines.at(-1)).toMatch(/^failed Cannot read or write the database: /);
  const { acknowledged } = parseLine(lines.at(-2));
  expect(acknowledged).toBeGreaterThan(0);
  const wal = await openWal(path);
  expect(lastEntryOf(wal.takeRecovered(), LONG)).toBeGreaterThanOrEqual(acknowledged);
});
