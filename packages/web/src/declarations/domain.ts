/** What a domain adds to the web app. Every visitor loads all declarations, so they import their pages lazily. */
import type { HoldPurpose, InboxAction, MovementReason } from "@touchmark/api";
import type { DomainName } from "@touchmark/importer/internal/catalog";
import type { ListedEntity, ParameterName } from "@touchmark/state";
import type { LucideIcon } from "lucide-preact";
import type { ComponentType } from "preact";
import type { Destination } from "./destination.ts";
import type { PageOfRecord, RecordKind } from "./record-kind.ts";

export type PageLoader = () => Promise<ComponentType>;

export type Table<Key extends string, Value> = Readonly<Partial<Record<Key, Value>>>;

export interface ParameterLabel {
  readonly group:
    | "orders"
    | "money"
    | "designs"
    | "production"
    | "accounts"
    | "governance"
    | "transactions"
    | "consensus"
    | "channels";
  readonly label: string;
  /** Absent for a duration or a plain count. */
  readonly unit?: "basisPoints" | "minorUnits" | "mebibytes" | "switch";
}

export interface Domain {
  readonly name: DomainName;
  /** The first pattern that matches wins. A page reads its parameters with `useRoute` from preact-iso. */
  readonly routes?: Readonly<Record<string, PageLoader>>;
  /** The pages `/lists/ROUTE` that replace the default list. The route is an entity's path in the API. */
  readonly lists?: Table<string, PageLoader>;
  /** The links between related lists, by the name of their tab bar. */
  readonly tabs?: Table<string, readonly Pick<Destination, "href" | "label">[]>;
  readonly destinations?: readonly Destination[];
  /** The navigation also shows these pages to each participant that a record of the entity mentions. */
  readonly partyPages?: readonly {
    readonly entity: ListedEntity<unknown, unknown>;
    readonly pages: readonly string[];
  }[];
  readonly kinds?: readonly RecordKind[];
  /** The pages of the tasks that need a value from the browser, such as a new key, and so have no default form. */
  readonly taskPages?: Table<string, string>;
  /** An action that is not listed links to its record's page. */
  readonly inboxLinks?: Table<InboxAction, PageOfRecord>;
  /** By the first word of the action. */
  readonly inboxIcons?: Table<string, LucideIcon>;
  /** The user must see the details before deciding, so these actions have no buttons in the inbox. */
  readonly decidedOnPage?: readonly InboxAction[];
  readonly statementLabels?: Table<MovementReason, string>;
  readonly holdLabels?: Table<HoldPurpose, readonly [name: string, outcome: string]>;
  readonly parameterLabels?: Table<ParameterName, ParameterLabel>;
  /** Additions to the pages of other domains. `Slot.section` creates them. */
  readonly sections?: readonly symbol[];
}
