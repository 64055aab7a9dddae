import type { Id, IdKind } from "@touchmark/core";
import type { AnyTask, TaskClient } from "@touchmark/tasks";
import type { ComponentChildren, VNode } from "preact";
import type { Me } from "../account/account.ts";
import type { DetailItems } from "../ui/details.tsx";

/** What the record page shows. The name, the status and the facts default to the record's own fields. */
export interface RecordView {
  readonly name?: string;
  readonly status?: ComponentChildren;
  readonly description?: ComponentChildren;
  readonly facts?: DetailItems;
  /** Puts the facts above `main`, instead of beside it. */
  readonly hasFactsFirst?: boolean;
  /** Users know the record by a part or batch number, so its id is shown only with the raw data. */
  readonly hasOwnNumber?: boolean;
  readonly hasTrace?: boolean;
  /** Buttons in addition to those of the tasks that fit the record. */
  readonly actions?: ComponentChildren;
  readonly primaryTasks?: readonly AnyTask[];
  /** These stay visible when the others move behind "More actions". */
  readonly frequentTasks?: readonly AnyTask[];
  readonly hiddenTasks?: readonly AnyTask[];
  /** Sections. `top` and `bottom` have the page's full width. */
  readonly top?: ComponentChildren;
  readonly main?: ComponentChildren;
  readonly aside?: ComponentChildren;
  readonly afterHistory?: ComponentChildren;
  readonly bottom?: ComponentChildren;
  /** Outside the explorer, it replaces the record's own events. */
  readonly history?: ComponentChildren;
  /** Replaces the page outside the explorer. It receives the columns with `main`, `aside` and the facts. */
  readonly frame?: ((columns: VNode) => VNode) | undefined;
}

/** Reads a record with proofs. It runs again after each block. */
export type Describe<Kind extends IdKind> = (
  client: TaskClient,
  id: Id<Kind>,
  me: Me | undefined,
) => Promise<RecordView | undefined>;
