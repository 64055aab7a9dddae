import type { DomainName } from "@touchmark/importer/internal/catalog";
import type { AddCommands } from "./command.ts";

export interface TopLevelCommand {
  readonly name: string;
  /** The help lists the commands in this order. The hundreds select the heading in top-level.ts. */
  readonly position: number;
  /** It must fit on one line of the help. */
  readonly summary: string;
}

/** `touchmark --help` loads every declaration, so a declaration must import code only in `load`. */
export interface Domain {
  readonly name: DomainName;
  /** As in the ledger, which the help does not load. */
  readonly isOptional?: true;
  readonly topLevel?: readonly TopLevelCommand[];
  /** Words to add to the summary of another domain's top-level command. */
  readonly topics?: Readonly<Record<string, readonly string[]>>;
  /** The group of each of the domain's nouns in the ledger, such as "production lot". */
  readonly nouns?: readonly string[];
  /** The summaries of the groups that are not named after a noun. */
  readonly groups?: Readonly<Record<string, string>>;
  /** The commands that `load` adds to the groups of other domains. */
  readonly commands?: readonly string[];
  /** The commands that are not tasks: those that only read, and those that need a local process. */
  load?(): Promise<{ readonly addCommands: AddCommands }>;
}
