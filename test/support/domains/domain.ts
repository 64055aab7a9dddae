import type { Api } from "@touchmark/client";
import type { Nanos } from "@touchmark/core";
import type { Op, Order } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks/internal";
import type { World } from "../access-world.ts";

export interface RecordWriter {
  readonly world: World;
  /** Reads as the operator. */
  readonly api: Api;
  send(name: string, operation: Op): Promise<unknown>;
  /** A deadline that does not pass during the test. */
  readonly until: Nanos;
  /** The demo's order. Cy owns its three units. */
  readonly order: Order;
}

/** The reader's inbox has an item with this action or text for a record, exactly if its state has one of the labels. */
type InboxClaim = readonly [reader: string, text: string, ...labels: string[]];

interface StateDocument {
  /** The label that the printed document has, in any letter case. Undefined if it states none. */
  read(client: TaskClient, id: string): Promise<string | undefined>;
  /** Limits the document to some records, by the fields of their JSON. */
  includes?(fields: ReadonlyMap<string, unknown>): boolean;
  /** The labels of the states that the document does not state. */
  readonly omits: readonly string[];
}

/** How the test of displayed states finds one kind of record in each view. */
export interface StateCase {
  readonly viewer: string;
  /** The words before `show` and `list`. Absent if the kind has no commands. */
  readonly command?: string;
  /** False if `list` does not exist, or has no status column. */
  readonly listFlags?: string | false;
  /** The page that lists the records. The default is `/lists/PATH`. False if no list has a status column. */
  readonly list?: string | false;
  /** The labels of the states whose records that page does not have. */
  readonly listOmits?: readonly string[];
  /** The rows of that page link to other records, so the page is filtered by status instead. */
  readonly hasNoLinks?: boolean;
  /** The dashboards that show some of the records, and the labels that they must have shown by the end. */
  readonly home?: {
    readonly viewer?: string;
    readonly dashboards: readonly string[];
    readonly labels: readonly string[];
  };
  /** The label of a state that a row on Home leaves out, because it is the normal one. */
  readonly normalLabel?: string;
  readonly inbox?: readonly InboxClaim[];
  readonly document?: StateDocument;
  /** Compares only the records that the story prints. */
  readonly isStoryOnly?: boolean;
  /** Limits the case to some records, by the fields of their JSON. */
  includes?(fields: ReadonlyMap<string, unknown>): boolean;
  /**
   * The test compares the views after each step, which has one or more commands. In a command, `$FILE` is a new file.
   * `$` and the kind of an id, such as `$ordr`, is the id of that kind that a command has printed last.
   * The line `wait 10s` moves the clock.
   */
  readonly story?: readonly (string | readonly string[])[];
  /** The labels that the records must reach beside those of the statuses, such as "Late". */
  readonly otherLabels?: readonly string[];
  /** The statuses of the kind's rule that no record reaches, by reason. */
  readonly notReached?: Readonly<Record<string, readonly string[]>>;
}

/** What an optional domain adds to the end-to-end tests that cover every page, route, command and guide. */
export interface EndToEndDomain {
  /** The paths to open as each participant. A visitor has no name. */
  readonly pages?: Readonly<Record<string, readonly string[]>>;
  /** The paths that Cy also opens in the quick run of the browser tests. */
  readonly samplePages?: readonly string[];
  /** For each parameter of those paths, creates a record beside the demo's order and returns its id. */
  readonly pageRecords?: Readonly<Record<string, (cy: TaskClient, order: Order) => Promise<string>>>;
  /** The paths that only its own browser test opens, because the shared devnet cannot have their records. */
  readonly otherPages?: readonly string[];
  /** The pages that have their own form, each with the participant that submits it. */
  readonly forms?: readonly (readonly [path: string, name: string])[];
  /** Adds a record to each of its lists, for the tests of read access. */
  addRecords?(writer: RecordWriter): Promise<void>;
  /** Its lists of private records, each with a party to the record that `addRecords` adds. */
  readonly partyLists?: Readonly<Record<string, string>>;
  /** A case for each of its kinds of record that has a status, by path. */
  readonly stateCases?: Readonly<Record<string, StateCase>>;
  /** Its lists that every member can read. */
  readonly memberLists?: readonly string[];
  /** Its lists that anyone can read. */
  readonly publicLists?: readonly string[];
  /** Its public lists that stay empty, each with a well-formed id. */
  readonly emptyLists?: Readonly<Record<string, string>>;
  /** Its commands with `--csv` that need a record that the demo does not create. */
  readonly commandsWithoutRecords?: readonly string[];
  /** Its demos that run together with those of trade. */
  readonly tradeDemos?: readonly string[];
  /** Its page in `docs/guide/how-to`, if that runs with the pages about the life cycle of a unit. */
  readonly guide?: string;
}
