import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Prng } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { lastEntryOf, writeEntry } from "./diary.ts";
import { crashedCopy, openWal, temporaryDirectory } from "./folders.ts";
import { type LogEnd, logEnd, tearLog } from "./torn-disk.ts";

const WRITER = fileURLToPath(new URL("./wal-writer.ts", import.meta.url));
const [SHORT, LONG] = [300, 60_000];

/** Waits like a loop that has something else to do. */
function idle(prng: Prng): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, prng.below(3)));
}

test("N-30, N-31 after a crash of the machine all is there that was durable, and nothing is half there", async () => {
  for (let seed = 0; seed < 8; seed++) {
    const prng = new Prng(seed);
    let path = join(temporaryDirectory(), "wal");
    let number = 0;
    for (let crash = 0; crash < 3; crash++) {
      const wal = await openWal(path);
      expect(lastEntryOf(wal.takeRecovered(), SHORT)).toBe(number);
      let synced = logEnd(path);
      let said = number;
      for (const until = number + prng.between(1, 60); number < until; ) {
        const entry = ++number;
        writeEntry(wal, entry, SHORT);
        wal.whenDurable(() => {
          synced = logEnd(path);
          said = entry;
        });
        if (prng.chance(0.3)) await idle(prng);
      }
      const torn = crashedCopy(path, synced, prng);
      const saidAtCrash = said;
      await wal.close();
      const again = await openWal(torn);
      const last = lastEntryOf(again.takeRecovered(), SHORT);
      await again.close();
      expect(last).toBeGreaterThanOrEqual(saidAtCrash);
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

/** What it has said when it ends; where a count is given, it is killed in the middle of whatever it does by then. */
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

/** The entry that was last said to be durable, and what was on the disk by then. */
function ofLine(line: string | undefined): { said: number; synced: LogEnd } {
  const [said = "", file = "", bytes = ""] = (line ?? "").split(" ");
  return { said: Number(said), synced: { file, bytes: Number(bytes) } };
}

test("N-30, N-31 a process that is killed while it writes loses nothing that it said was durable", async () => {
  const prng = new Prng(9);
  const path = join(temporaryDirectory(), "wal");
  let last = 0;
  for (let kill = 0; kill < 3; kill++) {
    // Contents of 30 KB each: LevelDB makes a table of every hundred and fifty, and begins another file.
    const lines = await linesOf(startWriter(path, last + 1), prng.between(20, 250));
    const { said, synced } = ofLine(lines.at(-1));
    expect(said).toBeGreaterThan(last);
    tearLog(path, synced, prng);
    const wal = await openWal(path);
    last = lastEntryOf(wal.takeRecovered(), LONG);
    expect(last).toBeGreaterThanOrEqual(said);
    await wal.close();
  }
});

test("N-32 a process whose disk is full says so, and loses nothing that it said was durable", async () => {
  const path = join(temporaryDirectory(), "wal");
  // No file may grow over half a megabyte: to whoever writes, that is a disk without room.
  const limit = ["sh", "-c", `trap "" XFSZ; ulimit -f 1000; exec "$0" "$@"`];
  const lines = await linesOf(startWriter(path, 1, limit));
  expect(lines.at(-1)).toMatch(/^failed the store can't be read or written: /);
  const { said } = ofLine(lines.at(-2));
  expect(said).toBeGreaterThan(0);
  const wal = await openWal(path);
  expect(lastEntryOf(wal.takeRecovered(), LONG)).toBeGreaterThanOrEqual(said);
});
