/** Lists of a participant's own records. They are the node's word, and every action proves its records again. */
import type { Found, Id, IdKind, ListedEntity, WorkflowClient } from "@touchmark/client";
import type { ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { type Me, useClient } from "../account/account.ts";
import { type Load, useLoad } from "../network/use-load.ts";
import { Button } from "../ui/button.tsx";
import { Table } from "../ui/table.tsx";

const PAGES_MAX = 20;
const ROWS_PER_PAGE = 12;

interface Listing<Kind extends IdKind, V> {
  readonly rows: readonly Found<Kind, V>[];
  readonly isComplete: boolean;
}

async function listLinked<Kind extends IdKind, V>(
  { api }: WorkflowClient,
  entity: ListedEntity<Id<Kind>, V>,
  of: string,
): Promise<Listing<Kind, V>> {
  let page = await api.list(entity, { of });
  const rows = [...page.items];
  for (let count = 1; page.next !== undefined && count < PAGES_MAX; count++) {
    page = await api.list(entity, { of, after: page.next });
    rows.push(...page.items);
  }
  return { rows, isComplete: page.next === undefined };
}

/** The records that mention the participant. */
export function useLinked<Kind extends IdKind, V>(
  entity: ListedEntity<Id<Kind>, V>,
  me: Me,
): Load<Listing<Kind, V>> {
  const client = useClient();
  return useLoad(() => listLinked(client, entity, me.idText), [client, entity], { live: true });
}

export function ListingNote({ isComplete }: { readonly isComplete: boolean }) {
  return (
    <p class="muted small">
      This list comes from the node without proofs. Each action verifies its records before you sign.
      {!isComplete && " You have more records than this page can list. The CLI lists them all."}
    </p>
  );
}

/** Renders the rows a page at a time, because each row can read proofs. */
export function PagedTable<Row>(props: ComponentProps<typeof Table<Row>>) {
  const [count, setCount] = useState(ROWS_PER_PAGE);
  const hidden = props.rows.length - count;
  return (
    <>
      <Table {...props} rows={props.rows.slice(0, count)} />
      {hidden > 0 && (
        <div>
          <Button small onClick={() => setCount(count + ROWS_PER_PAGE)}>
            Show more ({hidden} left)
          </Button>
        </div>
      )}
    </>
  );
}
