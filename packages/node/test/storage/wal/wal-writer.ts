import { setImmediate as nextTurn } from "node:timers/promises";
import { Prng } from "@touchmark/core";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { CHAIN } from "./records.ts";
import { logEnd } from "./torn-disk.ts";
import { writeEntry } from "./workload.ts";

/**
 * A child process for the crash tests. Arguments: directory, first entry, maximum body size. Writes entries
 * until it is killed, and prints each durable entry with the synced end of LevelDB's log.
 */
const [path = "", from = "", bytesMax = ""] = process.argv.slice(2);
const onFailure = (error: Error) => {
  process.stdout.write(`failed ${error.message}\n`);
  process.exitCode = 3;
};
const wal = await Wal.open({ path, chain: CHAIN, onFailure });
const prng = new Prng(Number(from));
/** Maximum number of entries that are not durable yet. */
const AHEAD_MAX = 4;
let ahead = 0;
for (let number = Number(from); process.exitCode === undefined; number++) {
  writeEntry(wal, number, Number(bytesMax));
  ahead++;
  wal.whenDurable(() => {
    ahead--;
    const { file, bytes } = logEnd(path);
    process.stdout.write(`${number} ${file} ${bytes}\n`);
  });
  while (process.exitCode === undefined && (ahead >= AHEAD_MAX || prng.chance(0.7))) await nextTurn();
}
