/** A programme's claims, and the forms that make and decide them. */

import { equalBytes, idToText } from "@touchmark/core";
import type { Reward, RewardClaim } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import {
  approveRewardClaims,
  claimRewards,
  type DescribedClaim,
  REWARD_ACTIVITY_NAMES,
  rejectRewardClaim,
  resolveWork,
} from "@touchmark/tasks/rewards";
import { Gift } from "lucide-preact";
import { useState } from "preact/hooks";
import { useMe } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { recordPath } from "../records/record-link.tsx";
import { Badge, type Tone } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { parseList } from "../ui/forms/form-input.ts";
import { useForm } from "../ui/forms/use-form.ts";
import { Empty } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

const STATUSES: Readonly<Record<RewardClaim["status"], readonly [label: string, tone: Tone]>> = {
  PENDING: ["Pending", "warning"],
  PAID: ["Paid", "success"],
  REJECTED: ["Rejected", "danger"],
  LAPSED: ["Lapsed", "neutral"],
};

function ClaimPrompt({ reward: { id, record } }: { readonly reward: Found<"rwrd", Reward> }) {
  const [form, bind] = useForm({ activity: record.rates[0]?.activity ?? "repair", subjects: "" });
  const options = record.rates.map(({ activity }) => ({
    value: activity,
    label: REWARD_ACTIVITY_NAMES[activity],
  }));
  const isKit = form.activity === "kit";
  return (
    <ActionPrompt
      variant="primary"
      buttonLabel="Claim a reward"
      title="Claim a reward"
      success="Your claim waits for an attestor."
      run={async (client) => {
        const work = await Promise.all(
          parseList(form.subjects).map((it) => resolveWork(client, form.activity, it)),
        );
        return await claimRewards(client, { reward: id, work });
      }}
      onDone={() => bind("subjects").onChange("")}
    >
      <Select label="Kind of work" options={options} {...bind("activity")} />
      <TextField
        label={isKit ? "Kits" : "Units"}
        hint={`${isKit ? "The titles of their designs" : "Their serial numbers"} or their ids, with commas between them.`}
        required
        {...bind("subjects")}
      />
    </ActionPrompt>
  );
}

function Decision({ claim }: { readonly claim: DescribedClaim["id"] }) {
  const [reason, setReason] = useState("");
  return (
    <div class="row">
      <ActionButton
        small
        variant="primary"
        title="Approve the claim"
        success="The claim is paid."
        run={(client) => approveRewardClaims(client, { claims: [claim] })}
      >
        Approve
      </ActionButton>
      <ActionPrompt
        small
        buttonLabel="Reject"
        title="Reject the claim"
        success="You rejected the claim."
        run={(client) => rejectRewardClaim(client, { claim, reason: reason.trim() })}
      >
        <TextField
          label="Reason"
          hint="The claimant and the funder can read it."
          required
          value={reason}
          onChange={setReason}
        />
      </ActionPrompt>
    </div>
  );
}

function ClaimStatus({ claim: { id, record } }: { readonly claim: DescribedClaim }) {
  const me = useMe();
  const { status, attestors, reason, until } = record;
  const [label, tone] = STATUSES[status];
  const canDecide = status === "PENDING" && attestors.some((it) => me !== undefined && equalBytes(it, me.id));
  return (
    <>
      {canDecide ? <Decision claim={id} /> : <Badge tone={tone}>{label}</Badge>}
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
  const me = useMe();
  const { status, currency, attestors } = reward.record;
  const canClaim = status === "OPEN" && me !== undefined && !attestors.some((it) => equalBytes(it, me.id));
  const columns: readonly Column<DescribedClaim>[] = [
    { header: "Work", cell: (it) => <WorkLink claim={it} /> },
    { header: "Claimed by", wideOnly: true, cell: ({ record }) => <ParticipantLink id={record.claimant} /> },
    {
      header: "Amount",
      number: true,
      cell: ({ record }) => <Money amount={record.amount} currency={currency} />,
    },
    { header: "Status", cell: (it) => <ClaimStatus claim={it} /> },
  ];
  return (
    <Card title="Claims" actions={canClaim && <ClaimPrompt reward={reward} />}>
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
