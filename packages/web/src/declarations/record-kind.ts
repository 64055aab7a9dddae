import type { Id, IdKind } from "@touchmark/core";
import type { DomainName } from "@touchmark/importer/internal/catalog";
import type { ListedEntity } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import type { AnyRead } from "@touchmark/tasks/internal/reads";
import type { Me } from "../account/account.ts";
import type { RecordView } from "./record-view.ts";

/** The address at which the user acts on a record. Undefined means the record's own page. */
export type PageOfRecord = (
  id: string,
  client: TaskClient,
) => string | undefined | Promise<string | undefined>;

/** A kind of record without a declaration gets the default page. */
export interface RecordKind {
  readonly prefix: IdKind;
  /** Replaces the ledger's noun, which is a command name and may be unclear on its own. */
  readonly noun?: string;
  /** A record's address is `PATH/ID`. The default is `/records`. */
  readonly path?: string;
  /** The list that the page leads back to. */
  readonly list?: readonly [href: string, label: string];
  /** The tasks of these domains become buttons if they fit the record. */
  readonly tasksOf?: readonly DomainName[];
  readonly related?: readonly ListedEntity<Id<IdKind>>[];
  readonly hasPassport?: boolean;
  /** Where a party can reject the arbiter that was drawn for the record. */
  readonly casePage?: PageOfRecord;
  /** Supplies the page of a kind that has no view. Its first input takes the id. */
  readonly read?: () => Promise<AnyRead>;
  readonly describe: (client: TaskClient, id: string, me: Me | undefined) => Promise<RecordView | undefined>;
}
