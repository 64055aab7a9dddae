import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";

/** About the size of a vote in the WAL. */
export const RECORD: Uint8Array = new Uint8Array(200);

/** The minimum cost of durability: one append and fdatasync. */
export class SyncedFile {
  private readonly file: number;

  constructor(path: string) {
    this.file = openSync(path, "a");
  }

  append(): void {
    writeSync(this.file, RECORD);
    fdatasyncSync(this.file);
  }

  close(): void {
    closeSync(this.file);
  }
}
