/** N-595: The record of a home's latest successful backup, from which monitoring computes the backup's age. */
import { readFileSync } from "node:fs";
import { Height } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";

export interface LastBackup {
  /** Milliseconds since the Unix epoch. */
  readonly time: number;
  readonly height: Height;
  /** Where the backup was written. It may have been moved since. */
  readonly path: string;
}

const VERSION = 1;

export function recordBackup(home: string, { time, height, path }: LastBackup): void {
  const record = { version: VERSION, time: new Date(time).toISOString(), height, path };
  writePrivateFile(homePaths(home).lastBackup, `${JSON.stringify(record)}\n`);
}

/** Reads the record of the home's latest backup. Undefined if it is missing or unreadable. */
export function readLastBackup(home: string): LastBackup | undefined {
  try {
    const record: Record<string, unknown> = JSON.parse(readFileSync(homePaths(home).lastBackup, "utf8"));
    const { version, height, path } = record;
    const time = Date.parse(`${record["time"]}`);
    if (version !== VERSION || Number.isNaN(time) || typeof path !== "string") return undefined;
    return typeof height === "number" && Height.is(height) ? { time, height, path } : undefined;
  } catch {
    return undefined;
  }
}
