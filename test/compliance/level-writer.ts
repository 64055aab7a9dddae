import { LevelStore } from "@touchmark/node";
import { batchOfRound } from "./rounds.ts";

/**
 * Usage: level-writer.ts PATH FIRST_ROUND
 *
 * Writes batches until it is killed, and prints each round number after its write.
 */
const [path = "", from = ""] = process.argv.slice(2);
const store = await LevelStore.open({ path });
for (let round = Number(from); ; round++) {
  store.write(batchOfRound(round));
  process.stdout.write(`${round}\n`);
}
