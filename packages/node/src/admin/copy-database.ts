import { ClassicLevel } from "classic-level";
import { nodeErrorOf } from "../storage/level-calls.ts";
import type { Database } from "../storage/open-level.ts";

const PAGE_ENTRIES = 1_000;
const OPTIONS = { keyEncoding: "view", valueEncoding: "view", multithreading: true } as const;

/** A database as it was at one moment, whatever is written to it meanwhile. */
export class FixedDatabase {
  private readonly path: string;
  private readonly db: Database;
  private readonly snapshot: ReturnType<Database["snapshot"]>;

  private constructor(path: string, db: Database) {
    this.path = path;
    this.db = db;
    this.snapshot = db.snapshot();
  }

  /** Another thread of this process may have it open; another process may not. */
  static async open(path: string): Promise<FixedDatabase> {
    const db: Database = new ClassicLevel(path, { ...OPTIONS, createIfMissing: false });
    try {
      await db.open();
      return new FixedDatabase(path, db);
    } catch (error) {
      await db.close();
      throw nodeErrorOf(path, error);
    }
  }

  /** Into a folder that isn't there yet; then it is closed. */
  async copyTo(path: string): Promise<void> {
    const copy: Database = new ClassicLevel(path, { ...OPTIONS, errorIfExists: true });
    const entries = this.db.iterator({ snapshot: this.snapshot });
    try {
      for (;;) {
        const page = await entries.nextv(PAGE_ENTRIES);
        if (page.length === 0) break;
        await copy.batch(page.map(([key, value]) => ({ type: "put" as const, key, value })));
      }
    } catch (error) {
      throw nodeErrorOf(this.path, error);
    } finally {
      await entries.close();
      await copy.close();
      await this.close();
    }
  }

  async close(): Promise<void> {
    await this.snapshot.close();
    await this.db.close();
  }
}
