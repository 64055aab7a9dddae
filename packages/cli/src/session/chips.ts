/** Finds the software chips that a command can scan. */
import { join } from "node:path";
import { ChipFile, openChips } from "@touchmark/client/native";
import { Option } from "commander";
import { collect } from "../terminal/flags.ts";
import type { Session } from "./session.ts";

export interface ChipFlags {
  readonly chip?: readonly string[];
}

export function chipOption(): Option {
  const description = "Chip file, repeatable (default: the files in the `chips` directory of the home)";
  return new Option("--chip <file>", description).argParser(collect);
}

export function chipDirectory({ home }: Session): string {
  return join(home, "chips");
}

export function loadChips(session: Session, { chip }: ChipFlags): Promise<readonly ChipFile[]> {
  return chip === undefined ? openChips(chipDirectory(session)) : Promise.all(chip.map(ChipFile.open));
}
