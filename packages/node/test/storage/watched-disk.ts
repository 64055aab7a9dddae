/**
 * Preloaded into a node process. After each write, records the end of the database's log in a file next to
 * it. A simulated power failure may only lose data after that point.
 */
import { renameSync, writeFileSync } from "node:fs";
import { ClassicLevel } from "classic-level";
import { logEnd } from "./torn-leveldb.ts";

function noteEnd(location: string): void {
  const { file, bytes } = logEnd(location);
  writeFileSync(`${location}.noting`, `${file} ${bytes}`);
  renameSync(`${location}.noting`, `${location}.synced`);
}

const { batch } = ClassicLevel.prototype;

/** Supports only the form without arguments, which is the one that the node uses. */
function watchedBatch(this: ClassicLevel): ReturnType<ClassicLevel["batch"]> {
  const created = batch.call(this);
  const write = created.write.bind(created);
  created.write = async (options?: object) => {
    await write(options ?? {});
    noteEnd(this.location);
  };
  return created;
}

Object.assign(ClassicLevel.prototype, { batch: watchedBatch });
