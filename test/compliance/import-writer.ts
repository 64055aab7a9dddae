import { isRejection } from "@touchmark/core";
import { LevelStore } from "@touchmark/node";
import { SnapshotImport } from "@touchmark/state";
import { CHAIN } from "./history.ts";
import { importNext, nameOfNext, shortHistory, unwrap } from "./snapshots.ts";

/**
 * Usage: import-writer.ts PATH
 *
 * Imports a fixed snapshot into a store, for crash tests. Prints the name of each item before importing it,
 * and "complete" at the end.
 */
const [path = ""] = process.argv.slice(2);
const store = await LevelStore.open({ path });
const { snapshot } = shortHistory();
const running = SnapshotImport.begin(CHAIN, store, snapshot.head);
// The previous process was killed after its last write but before it printed "complete".
const isAlreadyImported = isRejection(running) && running.code === "IMPORT_NOT_EMPTY";
while (!isAlreadyImported && !unwrap(running).isComplete) {
  process.stdout.write(`${nameOfNext(unwrap(running))}\n`);
  unwrap(importNext(unwrap(running), snapshot));
}
process.stdout.write("complete\n");
await store.close();
