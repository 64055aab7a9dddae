/** The parts that the lists of orders and of RFQs share. A list is not verified, and moves no money. */
import type { Id } from "@touchmark/core";
import type { ComponentChildren } from "preact";
import { DesignImage } from "../records/design-image.tsx";
import { DesignTitle } from "../records/links.tsx";
import type { Listing } from "../records/listing.ts";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import "../records/trade.css";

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
