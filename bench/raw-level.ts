import { join } from "node:path";
import type { Write } from "@touchmark/state";
import { ClassicLevel } from "classic-level";
import { makeDirectory, removeDirectory } from "./temporary.ts";

/** The baseline for storage: one synced LevelDB batch, without any Touchmark code. */
export class RawLevel {
  private readonly directory: string;
  private readonly db: ClassicLevel<Uint8Array, Uint8Array>;

  private constructor(directory: string, db: ClassicLevel<Uint8Array, Uint8Array>) {
    this.directory = directory;
    this.db = db;
  }

  static async open(): Promise<RawLevel> {
    const directory = makeDirectory();
    const db = new ClassicLevel<Uint8Array, Uint8Array>(join(directory, "raw"), {
      keyEncoding: "view",
      valueEncoding: "view",
      compression: false,
    });
    await db.open();
    return new RawLevel(directory, db);
  }

  /** Returns the milliseconds until the batch is durable. */
  async write(writes: readonly Write[]): Promise<number> {
    const startedAt = performance.now();
    const batch = this.db.batch();
    for (const { key, value } of writes) {
      if (value === undefined) batch.del(key);
      else batch.put(key, value);
    }
    await batch.write({ sync: true });
    return performance.now() - startedAt;
  }

  async close(): Promise<void> {
    await this.db.close();
    removeDirectory(this.directory);
  }
}
