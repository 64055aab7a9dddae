/** The parts that the lists of orders and of RFQs share. A list is the node's word, and moves no money. */
import { type Api, type Id, type ListedEntity, type ListingOptions, PAGE_MAX } from "@touchmark/client";
import type { ComponentChildren } from "preact";
import { PagedTable } from "../production/record-list.tsx";
import { DesignImage } from "../records/design-image.tsx";
import { DesignTitle } from "../records/links.tsx";
import type { Column } from "../ui/table.tsx";
import "./trade.css";

const PAGES_MAX = 5;

export interface Listing<Row> {
  readonly rows: readonly Row[];
  readonly isComplete: boolean;
}

/** A node lists records by id, so a list can be sorted only once all of its pages have been read. */
export async function readListing<K, V>(
  api: Api,
  entity: ListedEntity<K, V>,
  filter: ListingOptions,
): Promise<Listing<{ readonly id: K; readonly record: V }>> {
  const rows: { readonly id: K; readonly record: V }[] = [];
  let after: string | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = await api.list(entity, { ...filter, limit: PAGE_MAX, ...(after && { after }) });
    rows.push(...page.items);
    after = page.next;
    if (after === undefined) break;
  }
  return { rows, isComplete: after === undefined };
}

interface GoodsLinkProps {
  readonly href: string;
  readonly goods: { readonly qty: number; readonly version: Id<"vers"> };
}

export function GoodsLink({ href, goods }: GoodsLinkProps) {
  return (
    <a class="goods" href={href}>
      <DesignImage version={goods.version} />
      <span>
        {goods.qty} × <DesignTitle version={goods.version} />
      </span>
    </a>
  );
}

interface RecordListProps<Row> extends Listing<Row> {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly keyOf: (row: Row) => string;
  readonly empty: ComponentChildren;
}

export function RecordList<Row>({ isComplete, ...table }: RecordListProps<Row>) {
  return (
    <>
      <PagedTable {...table} />
      {!isComplete && <p class="muted small">There are too many records to list them all.</p>}
      {table.rows.length > 0 && (
        <p class="muted small">
          This list comes from the node without proofs. Each record's page verifies it.
        </p>
      )}
    </>
  );
}
