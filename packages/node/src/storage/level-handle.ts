/** A handle on a LevelDB database, without the checks that `openLevel` makes first. */
import { ClassicLevel } from "classic-level";
import { toStoreError } from "./level-protocol.ts";

export type Database = ClassicLevel<Uint8Array, Uint8Array>;

export const LEVEL_OPTIONS = {
  keyEncoding: "view",
  valueEncoding: "view",
  multithreading: true,
  // LevelDB reads an uncompressed block in place. It would otherwise decompress 4 KiB for each entry.
  compression: false,
} as const;

/** The lowest key after the format marker. */
export const FIRST_DATA_KEY = Uint8Array.of(0, 0);

/** LevelDB returns a Buffer, whose `slice` shares memory. The `slice` of a plain Uint8Array copies. */
export function toPlainBytes({ buffer, byteOffset, byteLength }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

/** Opens another handle on an existing database. The threads of a process share one LevelDB instance. */
export async function attachLevel(path: string): Promise<Database> {
  const db: Database = new ClassicLevel(path, { ...LEVEL_OPTIONS, createIfMissing: false });
  try {
    await db.open();
    return db;
  } catch (error) {
    await db.close();
    throw toStoreError(path, error);
  }
}
