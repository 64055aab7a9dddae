/** N-1044: the changes of the disk format. See docs/guide/changing-formats.md before adding one. */
import type { Write } from "@touchmark/engine";
import type { LevelReader } from "./level-reader.ts";

interface MigrationStep {
  /** Committed atomically with the cursor. */
  readonly writes: readonly Write[];
  /** Where the next step continues. Undefined after the last step. */
  readonly cursor: Uint8Array | undefined;
}

export interface Migration {
  /** For the log, such as "index the blocks by time". */
  readonly description: string;
  /**
   * Does a bounded amount of work. The first cursor is empty. A crash repeats the step, so its changes to files
   * must be safe to repeat, and durable when it returns.
   */
  step(database: Pick<LevelReader, "path" | "get" | "range">, cursor: Uint8Array): Promise<MigrationStep>;
}

/** Each one leads to the next format. Only append, because a home records its position in this list. */
export const MIGRATIONS: readonly Migration[] = [];
