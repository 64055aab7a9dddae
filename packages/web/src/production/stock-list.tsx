/** A company's stock, with its filters and pages. */
import { listStock, type STOCK_STATUSES } from "@touchmark/api";
import { batches, type Lot, lots } from "@touchmark/state";
import { type Found, getIfReadable, resolveVersion, type TaskClient } from "@touchmark/tasks";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Me } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { Button } from "../ui/button.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { Loaded } from "../ui/states.tsx";

const PAGE_LOTS = 50;

export type StockRow = Found<"lot", Lot> & { readonly number?: string | undefined };

interface Query {
  readonly part: string;
  readonly batch: string;
  readonly status: (typeof STOCK_STATUSES)[number];
  readonly after?: string | undefined;
}

const NO_FILTER: Query = { part: "", batch: "", status: "ANY" };
const STATUS_OPTIONS: readonly { readonly value: Query["status"]; readonly label: string }[] = [
  { value: "ANY", label: "Any" },
  { value: "OPEN", label: "Available" },
  { value: "OFFERED", label: "Offered" },
  { value: "IN_TRANSIT", label: "In transit" },
  { value: "QUARANTINED", label: "In quarantine" },
  { value: "BLOCKED", label: "Blocked" },
];

/** Proves each lot, so that a node cannot make the user hand over one under another's name. */
async function readStock(client: TaskClient, me: Me, { status, after, ...texts }: Query) {
  const part = texts.part === "" ? undefined : (await resolveVersion(client, texts.part)).id;
  const query = { owner: me.id, part, batch: texts.batch || undefined, status, after };
  const { items, next } = await client.api.call(listStock, { ...query, limit: PAGE_LOTS });
  const proven = await Promise.all(
    items.map(async ({ id }): Promise<readonly StockRow[]> => {
      const record = await getIfReadable(client, lots, id);
      const batch = record?.batch && (await client.get(batches, record.batch));
      return record === undefined ? [] : [{ id, record, number: batch?.number }];
    }),
  );
  return { rows: proven.flat().sort((a, b) => Number(b.record.registeredAt - a.record.registeredAt)), next };
}

interface StockListProps {
  readonly me: Me;
  readonly children: (rows: readonly StockRow[]) => ComponentChildren;
}

export function StockList({ me, children }: StockListProps) {
  const [draft, setDraft] = useState(NO_FILTER);
  const [query, setQuery] = useState(NO_FILTER);
  const load = useLiveRead((client) => readStock(client, me, query), [query]);
  const search = (event: Event) => {
    event.preventDefault();
    setQuery(draft);
  };
  return (
    <>
      <form class="filters" aria-label="Filter the stock" onSubmit={search}>
        <TextField label="Part number" value={draft.part} onChange={(part) => setDraft({ ...draft, part })} />
        <TextField
          label="Batch or material"
          value={draft.batch}
          onChange={(batch) => setDraft({ ...draft, batch })}
        />
        <Select
          label="Status"
          options={STATUS_OPTIONS}
          value={draft.status}
          onChange={(status) => setDraft({ ...draft, status })}
        />
        <div>
          <Button submit>Filter</Button>
        </div>
      </form>
      <Loaded load={load}>
        {({ rows, next }) => (
          <>
            {children(rows)}
            {(next ?? query.after) !== undefined && (
              <div>
                <Button small onClick={() => setQuery({ ...query, after: next })}>
                  {next === undefined ? "First page" : "Next page"}
                </Button>
              </div>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
