/** The processes of an interrupted run end with it, but its files and cgroups remain until the next run. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parentCgroups, removeCgroup } from "./cgroups.ts";
import { WORK_DIRECTORY } from "./downloads.ts";

const OWNED_NAME = /^touchmark-(\d+)-/;

/** A name for a directory or a cgroup that shows which process uses it. */
export function ownedName(name: string): string {
  return `touchmark-${process.pid}-${name}`;
}

function leftoversIn(directory: string): readonly string[] {
  const abandoned = readdirSync(directory).filter((name) => {
    const owner = OWNED_NAME.exec(name)?.[1];
    return owner !== undefined && !existsSync(`/proc/${owner}`);
  });
  return abandoned.map((it) => join(directory, it));
}

export function removeLeftovers(): void {
  for (const cgroup of parentCgroups().flatMap(leftoversIn)) removeCgroup(cgroup);
  for (const directory of leftoversIn(WORK_DIRECTORY)) rmSync(directory, { recursive: true });
}
