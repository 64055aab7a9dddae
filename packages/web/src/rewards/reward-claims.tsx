/** A programme's claims, and the forms that make and decide them. */

import { idToText } from "@touchmark/core";
import { type Reward, type RewardClaim, rewardClaims, rewards } from "@touchmark/state/rewards";
import type { Found } from "@touchmark/tasks";
import { tasksIn } from "@touchmark/tasks";
import * as tasks from "@touchmark/tasks/rewards";
import { type DescribedClaim, REWARD_ACTIVITY_NAMES } from "@touchmark/tasks/rewards";
import { Gift } from "lucide-preact";
import { useMe } from "../account/account.ts";
import { ParticipantLink } from "../records/links.tsx";
import { moneyColumn } from "../records/money.tsx";
import { isMe } from "../records/own-records.tsx";
import { recordPath } from "../records/record-link.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { statusBadge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Empty } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

const ClaimBadge = statusBadge<RewardClaim["status"]>({
  PENDING: ["Pending", "warning"],
  PAID: ["Paid", "success"],
  REJECTED: ["Rejected", "danger"],
  LAPSED: ["Lapsed", "neutral"],
});

const TASKS = tasksIn(tasks);

function ClaimStatus({ claim: { id, record } }: { readonly claim: DescribedClaim }) {
  const me = useMe();
  const { status, attestors, reason, until } = record;

  const canDecide = status === "PENDING" && attestors.some((it) => isMe(me, it));
  return (
    <>
      {canDecide ? (
        <div class="row">
          <RecordTasks
            small
            tasks={TASKS}
            entity={rewardClaims}
            id={id}
            record={record}
            primary={[tasks.acceptRewardClaims]}
          />
        </div>
      ) : (
        <ClaimBadge status={status} />
      )}
      {status === "PENDING" && (
        <p class="muted small">
          Lapses <Time relative value={until} />
        </p>
      )}
      {reason !== undefined && (
        <p class="muted small">
          <bdi>{reason}</bdi>
        </p>
      )}
    </>
  );
}

function WorkLink({ claim: { record, work } }: { readonly claim: DescribedClaim }) {
  const { kind, id } = record.work;
  return (
    <a href={kind === "kit" ? recordPath(idToText("kit", id)) : `/p/${idToText("unit", id)}`}>
      <bdi>{work}</bdi>
    </a>
  );
}

interface RewardClaimsProps {
  readonly reward: Found<"rwrd", Reward>;
  readonly claims: readonly DescribedClaim[];
}

export function RewardClaims({ reward, claims }: RewardClaimsProps) {
  const { rates, currency } = reward.record;
  const activity = rates.map((it) => ({ value: it.activity, label: REWARD_ACTIVITY_NAMES[it.activity] }));
  const columns: readonly Column<DescribedClaim>[] = [
    { header: "Work", cell: (it) => <WorkLink claim={it} /> },
    { header: "Claimed by", wideOnly: true, cell: ({ record }) => <ParticipantLink id={record.claimant} /> },
    moneyColumn("Amount", ({ record }) => [record.amount, currency]),
    { header: "Status", cell: (it) => <ClaimStatus claim={it} /> },
  ];
  return (
    <Card
      title="Claims"
      actions={
        <RecordTasks
          tasks={TASKS}
          entity={rewards}
          {...reward}
          primary={[tasks.claimRewards]}
          choices={{ activity }}
        />
      }
    >
      <PagedTable
        label="Claims"
        columns={columns}
        rows={claims}
        keyOf={(it) => idToText("rwcl", it.id)}
        empty={<Empty icon={Gift} title="No claims to show" />}
      />
    </Card>
  );
}
