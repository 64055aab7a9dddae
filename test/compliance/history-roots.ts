import { bytesToHex, portableHasher, utf8ToBytes } from "@touchmark/core";
import { makeHistory } from "./history.ts";

/**
 * Usage: history-roots.ts SEED BLOCKS
 *
 * Generates a random history and prints the number of receipts, a digest of all roots and outcomes, and the
 * last root.
 */
const [seed, length] = process.argv.slice(2).map(Number);
const { roots, outcomes } = makeHistory(seed ?? 1, length ?? 1);
const all = bytesToHex(portableHasher.sha256(utf8ToBytes(`${roots.join()} ${outcomes.join()}`)));
console.log(`${outcomes.length} ${all} ${roots.at(-1)}`);
