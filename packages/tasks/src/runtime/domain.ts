import type { InboxAction } from "@touchmark/api";
import type { IdKind } from "@touchmark/core";
import type { Named, StaffRole } from "@touchmark/state";
import type { TaskClient } from "./client.ts";

/**
 * - `none`: an offer lapses, or nothing changes.
 * - `work`: ordinary work, which costs something only if it is late.
 * - `decision`: a warning, or an outcome that takes effect unless a person acts.
 */
export type InboxRisk = "none" | "work" | "decision";

export interface InboxText {
  readonly summary: string;
  /** The commands that show the record. Tasks name the actions that they deal with themselves. */
  readonly commands?: readonly string[];
  /** The fields of those tasks that the action determines. */
  readonly values?: Readonly<Record<string, string>>;
  /** A department that any action names sees only the actions that name it. */
  readonly departments?: readonly StaffRole[];
  /** What a participant risks by ignoring the item. The default is `decision`. */
  readonly risk?: InboxRisk;
}

/** One text for each inbox action of the domain. */
export type InboxTexts<Name extends string> = Readonly<Record<InboxAction<Name>, InboxText>>;

interface RecordKind {
  /** The words before the record's name in its title, such as "Order for". */
  readonly titlePrefix?: string;
  /** Replaces the title that the record's name would give. */
  title?(client: TaskClient, id: Uint8Array): Promise<string | undefined>;
  /** A search across all kinds of record includes this one. */
  readonly isSearched?: boolean;
}

/** Every declaration is loaded at start-up, so it must import its tasks only in `load`. */
export interface Domain {
  readonly name: string;
  readonly title: string;
  /** The first words of the names of its tasks and commands. */
  readonly prefixes: readonly string[];
  /** Imports its public entry point, which exports its tasks. */
  load(): Promise<object>;
  /** The module that exports its reads and the lists of its entities. */
  reads?(): Promise<object>;
  /** The state rule of each of its entities that has a status. */
  states?(): Promise<{ readonly STATE_RULES: object }>;
  /** The API paths of the entities that the scope `NAME:read` covers. */
  readonly entities?: readonly string[];
  readonly records?: Readonly<Record<IdKind, RecordKind>>;
  /** A record with one of these fields has the currency of the record that the field refers to. */
  readonly currencyLinks?: Readonly<Record<string, IdKind>>;
  /** The titles of the events whose names are unclear as they are. */
  readonly events?: Readonly<Record<string, string>>;
  /** A title that depends on the event. False leaves it out of the history of the record `of`. */
  eventTitle?(client: TaskClient, event: Named, of: string | undefined): Promise<string | false | undefined>;
  readonly inbox?: Partial<InboxTexts<string>>;
}
