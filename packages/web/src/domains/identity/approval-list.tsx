import { idToText } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { operationsOf } from "@touchmark/tasks/internal";
import { approveRequest, rejectRequest, showApprovals } from "@touchmark/tasks/internal/identity";
import { Read } from "../../account/reads.tsx";
import { SignedOperations, SummaryView } from "../../account/summary-view.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { ErrorNotice } from "../../ui/states.tsx";
import { Time } from "../../ui/time.tsx";

type Shown = Awaited<ReturnType<typeof showApprovals>>[number];

async function readRequests(client: TaskClient): Promise<readonly Shown[]> {
  return (await showApprovals(client, {})).filter((it) => it.mayDecide || it.isOwn);
}

function RequestItem({ request: { id, record, summary, isOwn, obstacle } }: { readonly request: Shown }) {
  const fixed = { approval: idToText("aprq", id) };
  return (
    <li class="stack-tight">
      <SummaryView
        summary={summary}
        items={[
          ["Company", <ParticipantName id={record.company} />],
          ["Expires", <Time value={record.until} />],
        ]}
      />
      <Disclosure summary="Details">
        <div class="stack">
          <SignedOperations ops={operationsOf(record) ?? []} />
        </div>
      </Disclosure>
      {!isOwn && obstacle && <ErrorNotice error={obstacle} />}
      <div class="row">
        {!isOwn && !obstacle && <TaskButton variant="primary" task={approveRequest} fixed={fixed} />}
        <TaskButton task={rejectRequest} fixed={fixed}>
          {isOwn ? "Withdraw" : "Reject"}
        </TaskButton>
      </div>
    </li>
  );
}

/** The requests that the participant has made or can decide. */
export function ApprovalList() {
  return (
    <Read live inline read={readRequests}>
      {(requests) =>
        requests.length > 0 && (
          <Card title="Waiting for approval" description="An approval takes effect at once.">
            <ul class="items">
              {requests.map((it) => (
                <RequestItem key={idToText("aprq", it.id)} request={it} />
              ))}
            </ul>
          </Card>
        )
      }
    </Read>
  );
}
