/**
 * Loaded into a node before its own program. Beside each database it notes, whenever a write has come back from the disk,
 * how far the database's log is there: a loss of power takes no more than what stands behind that.
 */
import { renameSync, writeFileSync } from "node:fs";
import { ClassicLevel } from "classic-level";
import { logEnd } from "./wal/torn-disk.ts";

function noteEnd(location: string): void {
  const { file, bytes } = logEnd(location);
  writeFileSync(`${location}.noting`, `${file} ${bytes}`);
  renameSync(`${location}.noting`, `${location}.synced`);
}

const { batch } = ClassicLevel.prototype;

/** Without arguments, as the node's stores call it. */
function watchedBatch(this: ClassicLevel): ReturnType<ClassicLevel["batch"]> {
  const made = batch.call(this);
  const write = made.write.bind(made);
  made.write = async (options?: object) => {
    await write(options ?? {});
    noteEnd(this.location);
  };
  return made;
}

Object.assign(ClassicLevel.prototype, { batch: watchedBatch });
