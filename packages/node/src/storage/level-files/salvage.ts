/**
 * N-407: reads the intact entries of a damaged database without LevelDB, which may refuse to open it, or abort
 * the process on a damaged block. The manifest is not needed.
 */
import { closeSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { NodeError } from "../../runtime/errors.ts";
import { withProgress } from "../../runtime/progress.ts";
import { FieldReader } from "./encoding.ts";
import { intactRecords } from "./log.ts";
import { type EntryVersion, openTable, TableIndex, VALUE_TYPE } from "./table.ts";

/** Yields the versions in each table and log file, in no particular order. */
export function* salvageFiles(directory: string): Iterable<readonly EntryVersion[]> {
  const names = readdirSync(directory);
  for (const name of withProgress("Salvaging database files", names, names.length)) {
    const path = join(directory, name);
    if (/^\d+\.ldb$/.test(name)) {
      yield tableVersions(path);
    } else if (/^\d+\.log$/.test(name)) {
      yield intactRecords(readFileSync(path)).flatMap((it) => batchVersions(new FieldReader(it, path)));
    }
  }
}

function ifIntact<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    // A disk reports a sector that it cannot read with EIO.
    const isUnreadable = error instanceof Error && "code" in error && error.code === "EIO";
    if (error instanceof NodeError || isUnreadable) return undefined;
    throw error;
  }
}

function tableVersions(path: string): readonly EntryVersion[] {
  const table = { path, size: statSync(path).size };
  const fd = openTable(table);
  if (fd === undefined) return [];
  try {
    const index = ifIntact(() => new TableIndex(table, fd));
    const blocks = Array.from({ length: index?.blockCount ?? 0 }, (_, block) => block);
    return blocks.flatMap((block) => ifIntact(() => index?.versions(fd, block)) ?? []);
  } finally {
    closeSync(fd);
  }
}

/** A log record is one batch: its first sequence number, a count, and that many writes. */
function batchVersions(batch: FieldReader): readonly EntryVersion[] {
  const first = batch.fixed(8);
  return Array.from({ length: batch.fixed(4) }, (_, i) => {
    const isValue = batch.fixed(1) === VALUE_TYPE;
    const key = batch.take(batch.varint());
    return { key, value: isValue ? batch.take(batch.varint()) : undefined, sequence: first + i };
  });
}
