import { setImmediate as nextTurn } from "node:timers/promises";
import { Prng } from "@touchmark/core";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { writeEntry } from "./diary.ts";
import { CHAIN } from "./records.ts";
import { logEnd } from "./torn-disk.ts";

/**
 * A program to be killed: it writes one entry after another into the log at its first argument, from that of its second
 * on, with contents of up to so many bytes as its third says, and prints each entry that is durable, with what is on
 * the disk by then.
 */
const [path = "", from = "", bytesMost = ""] = process.argv.slice(2);
const onFailure = (error: Error) => {
  process.stdout.write(`failed ${error.message}\n`);
  process.exitCode = 3;
};
const wal = await Wal.open({ path, chain: CHAIN, onFailure });
const prng = new Prng(Number(from));
/** So many entries are ahead of the disk at most. */
const AHEAD_MAX = 4;
let ahead = 0;
for (let number = Number(from); process.exitCode === undefined; number++) {
  writeEntry(wal, number, Number(bytesMost));
  ahead++;
  wal.whenDurable(() => {
    ahead--;
    const { file, bytes } = logEnd(path);
    process.stdout.write(`${number} ${file} ${bytes}\n`);
  });
  while (process.exitCode === undefined && (ahead >= AHEAD_MAX || prng.chance(0.7))) await nextTurn();
}
