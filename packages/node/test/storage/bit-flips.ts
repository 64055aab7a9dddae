import { closeSync, openSync, readSync, writeSync } from "node:fs";
import { byteAt } from "@touchmark/core";

/** Changes the file in place, so that a process that has it open or mapped sees the change. */
export function flipBit(path: string, bit: number): void {
  const fd = openSync(path, "r+");
  const byte = new Uint8Array(1);
  readSync(fd, byte, 0, 1, bit >> 3);
  writeSync(fd, Uint8Array.of(byteAt(byte, 0) ^ (1 << (bit & 7))), 0, 1, bit >> 3);
  closeSync(fd);
}
