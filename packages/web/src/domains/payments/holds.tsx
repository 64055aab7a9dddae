import type { HoldPurpose } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { type Hold, holds } from "@touchmark/state";
import { type Found, type TaskClient, tasksIn } from "@touchmark/tasks/internal";
import {
  type CurrencyBalance,
  type ProvenHold,
  readHolds,
  readHoldsOfOthers,
  unexplainedHeld,
} from "@touchmark/tasks/internal/payments";
import * as payments from "@touchmark/tasks/payments";
import { useLiveRead, useRead } from "../../account/reads.tsx";
import { findDeclared } from "../../declarations/registry.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { recordHref } from "../../records/ids.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { Money, moneyColumn } from "../../records/money.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Loaded } from "../../ui/states.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { humanize } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { PaidFor } from "./paid-for.tsx";

function labelOf(purpose: HoldPurpose) {
  const [name, outcome] = findDeclared((it) => it.holdLabels, purpose) ?? [humanize(purpose), ""];
  return { name, outcome };
}

function Subject({ hold: { owner, record } }: { readonly hold: ProvenHold }) {
  if (owner.kind === "object") return <PaidFor record={record} />;
  return <ParticipantLink id={owner.kind === "parties" ? owner.payee : owner.issuer} />;
}

function HoldTasks({ id, record }: Found<"hold", Hold>) {
  return (
    <div class="row">
      <RecordTasks small tasks={tasksIn(payments)} entity={holds} id={id} record={record} />
    </div>
  );
}

const COLUMNS: readonly Column<ProvenHold>[] = [
  {
    header: "Held for",
    cell: (it) => (
      <>
        <div>{labelOf(it.purpose).name}</div>
        <Subject hold={it} />
        {it.owner.kind === "parties" && <HoldTasks id={it.id} record={it} />}
      </>
    ),
  },
  {
    header: "What happens next",
    wideOnly: true,
    cell: ({ purpose, until }) => (
      <span class="muted">
        {labelOf(purpose).outcome}
        {until !== undefined && (
          <>
            . Otherwise it returns on <Time value={until} />
          </>
        )}
      </span>
    ),
  },
  moneyColumn("Amount", (it) => [it.left, it.currency]),
];

/** Keeps the list short, so that the statement below it is easy to find. */
const ROWS_AT_FIRST = 6;

/** The proven totals show whether the node's list is complete. */
async function readReconciled(client: TaskClient, balances: readonly CurrencyBalance[]) {
  const listed = await readHolds(client);
  const gaps = balances
    .map((it) => ({ currency: it.currency, amount: unexplainedHeld(it, listed) }))
    .filter((it) => it.amount > 0);
  return { listed: listed.toSorted((a, b) => a.record.localeCompare(b.record) || b.left - a.left), gaps };
}

export function Holds({ balances }: { readonly balances: readonly CurrencyBalance[] }) {
  // Each hold needs a proof, so they are read again only when a balance changes.
  const amounts = balances.map((it) => `${it.free} ${it.held}`).join();
  const load = useRead((client) => readReconciled(client, balances), [amounts]);
  return (
    <Card
      title="On hold"
      description="This money is still yours, but you cannot spend it. Each amount is verified."
    >
      <Loaded load={load}>
        {({ listed, gaps }) => (
          <>
            <PagedTable
              step={ROWS_AT_FIRST}
              label="Holds"
              columns={COLUMNS}
              rows={listed}
              keyOf={(it) => idToText("hold", it.id)}
            />
            {gaps.map((it) => (
              <Notice tone="warning" title="This list is incomplete">
                The node did not list the holds for another <Money {...it} />.
              </Notice>
            ))}
          </>
        )}
      </Loaded>
    </Card>
  );
}

const OTHERS_COLUMNS: readonly Column<Found<"hold", Hold>>[] = [
  {
    header: "Payer",
    cell: (it) => (
      <>
        <ParticipantLink id={it.record.payer} />
        <HoldTasks {...it} />
      </>
    ),
  },
  {
    header: "Paid to",
    cell: ({ id, record: { owner } }) =>
      owner.kind === "parties" ? (
        <ParticipantLink id={owner.payee} />
      ) : (
        <a href={recordHref(idToText("hold", id))}>The payer's bank</a>
      ),
  },
  {
    header: "Expires",
    wideOnly: true,
    cell: ({ record: { until } }) => until !== undefined && <Time value={until} />,
  },
  moneyColumn("Amount", ({ record }) => [record.left, record.currency]),
];

/** The holds that the viewer can release, cancel or pay out. It renders nothing if there are none. */
export function HoldsOfOthers() {
  const load = useLiveRead(readHoldsOfOthers);
  if (load.status === "loading" || valueOfLoad(load)?.length === 0) return null;
  return (
    <Card
      title="Set aside by others"
      description="You are the payee, the releaser or the issuer of this money."
    >
      <Loaded load={load}>
        {(rows) => (
          <Table
            label="Holds of others"
            columns={OTHERS_COLUMNS}
            rows={rows}
            keyOf={(it) => idToText("hold", it.id)}
          />
        )}
      </Loaded>
    </Card>
  );
}
