import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";
import type { Actors } from "../actors.ts";

/** Above the numbers in the guides' examples, which users run on the same devnet. */
const FIRST_NUMBER = 24_001;

/** The next reference with this prefix. A repeated demo continues the sequence. */
export function nextNumber({ devnet }: Actors, prefix: "PO" | "DN" | "B"): string {
  const path = join(devnet.directory, `last-number-${prefix}.txt`);
  const number = existsSync(path) ? Number(readFileSync(path, "utf8")) + 1 : FIRST_NUMBER;
  writeDurably(path, `${number}`);
  return `${prefix}-${number}`;
}
