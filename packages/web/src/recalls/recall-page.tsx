import { completionOf, listRecalledUnits, type RecalledUnit, SEARCH_PAGE_MAX } from "@touchmark/api";
import { allItems } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { recallFunds, recalls } from "@touchmark/state";
import { type TaskClient, tasksIn } from "@touchmark/tasks";
import * as recallTasks from "@touchmark/tasks/recalls";
import { describeRecallSource, extendRecall, readRecallProgress } from "@touchmark/tasks/recalls";
import { useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import { useLiveRead, useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { parseId } from "../records/ids.ts";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { RecordTasks, TaskButton } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { lines } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { humanize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { PassportLink } from "../units/labels.tsx";
import { RecallStatus } from "./recall-status.tsx";

/** The list of affected units has the button that extends the recall. */
const TASKS = tasksIn(recallTasks).filter((it) => it !== extendRecall);

async function readRecall(client: TaskClient, text: string | undefined) {
  const id = parseId("rcll", text);
  const [record, fund] = await Promise.all([client.require(recalls, id), client.get(recallFunds, id)]);
  return { id, record, fund, source: await describeRecallSource(client, record.source) };
}

export function RecallPage() {
  const me = useMe();
  const text = useRoute().params["recall"];
  const load = useLiveRead((client) => readRecall(client, text), [text]);
  const recall = valueOfLoad(load);
  return (
    <Page
      title="Recall"
      back={{ href: "/recalls", label: "Recalls" }}
      badge={recall && <RecallStatus status={recall.record.status} />}
      actions={
        recall && (
          <RecordTasks
            tasks={TASKS}
            primary={[recallTasks.fundRecall]}
            entity={recalls}
            id={recall.id}
            record={recall.record}
          />
        )
      }
    >
      <Loaded load={load}>
        {({ id, record, fund, source }) => (
          <>
            <Card
              details={[
                ["Reason", <bdi>{record.reason}</bdi>],
                ["Recalls", <bdi>{source}</bdi>],
                [record.as === "certifier" ? "Certifier" : "Issuer", <ParticipantLink id={record.issuer} />],
                ["Opened", <Time value={record.openedAt} />],
                ["Refund per unit", fund && <Money amount={fund.perUnit} currency={fund.currency} />],
                ["Claim by", fund && <Time value={fund.until} />],
              ]}
            />
            {me && <Reach recall={id} isOpen={record.status === "OPEN"} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

const COLUMNS: readonly Column<RecalledUnit>[] = [
  { header: "Unit", cell: (it) => <PassportLink unit={it.id} serial={it.serial} /> },
  {
    header: "Installed in",
    cell: ({ assemblies }) => lines(assemblies.map((it) => <PassportLink unit={it.id} serial={it.serial} />)),
  },
  {
    header: "Owner",
    cell: ({ owner }) => (owner ? <ParticipantLink id={owner} /> : <span class="muted">Private</span>),
  },
  {
    header: "Held by",
    wideOnly: true,
    cell: ({ custodian }) => custodian && <ParticipantLink id={custodian} />,
  },
  {
    header: "Remedy",
    cell: ({ remedy }) =>
      remedy ? <Badge tone="success">{humanize(remedy)}</Badge> : <Badge>None yet</Badge>,
  },
];

/** These queries are costly for a large recall, so they do not run again with each block. */
function Reach({ recall, isOpen }: { readonly recall: Id<"rcll">; readonly isOpen: boolean }) {
  const read = (client: TaskClient) =>
    Promise.all([
      readRecallProgress(client, recall),
      allItems(
        (after) => client.api.call(listRecalledUnits, { id: recall, limit: SEARCH_PAGE_MAX, after }),
        SEARCH_PAGE_MAX,
      ),
    ]);
  const load = useRead(read, [idToText("rcll", recall)]);
  const extend = (
    <TaskButton small task={extendRecall} fixed={{ recall: idToText("rcll", recall) }} onDone={load.reload}>
      {isOpen ? "Extend the recall" : "Clear the assemblies"}
    </TaskButton>
  );
  return (
    <Card title="Affected units" description="From the node's index, without proofs." actions={extend}>
      <Loaded load={load}>
        {([progress, items]) => (
          <>
            {progress.pendingLinks > 0 && (
              <Notice tone="warning" title="The recall has not reached every lot and job">
                Extend it, so that the ledger asks buyers of those units for an acknowledgement.
              </Notice>
            )}
            <p>
              <strong>{completionOf(progress)}% complete.</strong> Of {progress.units} affected,{" "}
              {progress.repaired} repaired, {progress.replaced} replaced, {progress.refunded} refunded and{" "}
              {progress.outOfService} out of service.
            </p>
            <PagedTable
              label="Affected units"
              columns={COLUMNS}
              rows={items}
              keyOf={(it) => idToText("unit", it.id)}
            />
            {items.length === SEARCH_PAGE_MAX && (
              <p class="muted small">
                Run <code>touchmark service recall units</code> for the full list.
              </p>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
