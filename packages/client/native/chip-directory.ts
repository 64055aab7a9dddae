import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { ChipFile } from "./chip-file.ts";

/** Opens every chip file in a directory. Blank chips have signed least often, so they come first. */
export async function openChips(directory: string): Promise<readonly ChipFile[]> {
  const names = existsSync(directory) ? readdirSync(directory).filter((it) => it.endsWith(".json")) : [];
  const chips: ChipFile[] = [];
  for (const name of names) chips.push(await ChipFile.open(join(directory, name)));
  return chips.sort((a, b) => a.counter - b.counter);
}
