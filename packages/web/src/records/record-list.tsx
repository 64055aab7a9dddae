import type { ListingOptions } from "@touchmark/client";
import { type Id, type IdKind, idToText } from "@touchmark/core";
import type { ListedEntity } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import type { ComponentChildren } from "preact";
import { Read } from "../account/reads.tsx";
import { Card } from "../ui/card.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { readListing } from "./listing.ts";
import { ListingNote } from "./own-records.tsx";

interface RecordListProps<Kind extends IdKind, V> {
  readonly label: string;
  readonly kind: Kind;
  readonly entity: ListedEntity<Id<Kind>, V>;
  readonly filter?: ListingOptions;
  readonly columns: readonly Column<Found<Kind, V>>[];
  readonly compare: (a: V, b: V) => number;
  readonly empty: ComponentChildren;
}

/** A card with the records that the node lists. The list is not verified, and moves no money. */
export function RecordList<Kind extends IdKind, V>({
  kind,
  entity,
  filter = {},
  compare,
  ...table
}: RecordListProps<Kind, V>) {
  return (
    <Card>
      <Read live read={({ api }) => readListing(api, entity, filter)} inputs={[JSON.stringify(filter)]}>
        {({ rows, isComplete }) => (
          <>
            <PagedTable
              {...table}
              rows={rows.toSorted((a, b) => compare(a.record, b.record))}
              keyOf={(it) => idToText(kind, it.id)}
            />
            {rows.length > 0 && <ListingNote isComplete={isComplete} />}
          </>
        )}
      </Read>
    </Card>
  );
}
