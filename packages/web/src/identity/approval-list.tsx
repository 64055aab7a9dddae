import { equalBytes, type Id, idToText } from "@touchmark/core";
import type { ApprovalRequest } from "@touchmark/state";
import type { Summary, TaskClient } from "@touchmark/tasks";
import {
  approveRequest,
  describeApproval,
  listEmployers,
  operationsOf,
  pendingApprovals,
  rejectRequest,
} from "@touchmark/tasks/identity";
import { Read } from "../account/reads.tsx";
import { ParticipantName } from "../records/links.tsx";
import { OperationView } from "../records/operation-view.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Time } from "../ui/time.tsx";

interface Shown {
  readonly id: Id<"aprq">;
  readonly record: ApprovalRequest;
  readonly summary: Summary;
  readonly isOwn: boolean;
}

async function readRequests(client: TaskClient): Promise<readonly Shown[]> {
  const [me, employers] = [await client.me(), await listEmployers(client)];
  const ofCompany = async (company: Id<"acct">, mayDecide: boolean) => {
    const found = (await pendingApprovals(client, company)).map((it) => ({
      ...it,
      isOwn: equalBytes(it.record.requester, me),
    }));
    return found.filter((it) => mayDecide || it.isOwn);
  };
  const all = await Promise.all([
    ofCompany(me, true),
    ...employers.map((it) => ofCompany(it.company, it.staff.roles.includes("approver"))),
  ]);
  return await Promise.all(
    all.flat().map(async (it) => ({ ...it, summary: await describeApproval(client, it.record) })),
  );
}

function RequestItem({ request: { id, record, summary, isOwn } }: { readonly request: Shown }) {
  const fixed = { approval: idToText("aprq", id) };
  return (
    <li class="stack-tight">
      <h3>{summary.title}</h3>
      <Details
        items={[
          ["Company", <ParticipantName id={record.company} />],
          ...summary.lines.map((it) => [it.label, it.value] as const),
          ["Expires", <Time value={record.until} />],
        ]}
      />
      <Disclosure summary="Details">
        <div class="stack">
          {operationsOf(record)?.map((op) => (
            <OperationView op={op} />
          ))}
        </div>
      </Disclosure>
      <div class="row">
        {!isOwn && <TaskButton variant="primary" task={approveRequest} fixed={fixed} />}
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
