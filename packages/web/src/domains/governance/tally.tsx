import { type Id, idToText } from "@touchmark/core";
import { isVetoed, type Proposal } from "@touchmark/state";
import { isPendingProposal, type Tally } from "@touchmark/tasks/internal/governance";
import { ParticipantLink } from "../../records/links.tsx";
import { Badge, type Tone } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import { Notice } from "../../ui/notice.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { countOf } from "../../ui/text.ts";
import "./governance.css";

interface Vote {
  readonly voter: Id<"acct">;
  readonly label: string;
  readonly tone: Tone;
}

const COLUMNS: readonly Column<Vote>[] = [
  { header: "Operator", cell: (it) => <ParticipantLink id={it.voter} /> },
  { header: "Vote", number: true, cell: (it) => <Badge tone={it.tone}>{it.label}</Badge> },
];

function votesOf(voters: readonly Id<"acct">[], label: string, tone: Tone): readonly Vote[] {
  return voters.map((voter) => ({ voter, label, tone }));
}

/** The validator set may have changed since a vote ended, so only a pending proposal has a threshold. */
export function ValidatorTally({ record, tally }: { readonly record: Proposal; readonly tally: Tally }) {
  const isPending = isPendingProposal(record);
  const cast = (approves: boolean) =>
    record.votes.filter((it) => it.approves === approves).map((it) => it.participant);
  const { inFavour, against, notVoted } = isPending
    ? tally
    : { inFavour: cast(true), against: cast(false), notVoted: [] };
  const votes = [
    ...votesOf(inFavour, "In favour", "success"),
    ...votesOf(notVoted, "Not voted", "neutral"),
    ...votesOf(against, "Against", "danger"),
  ];
  return (
    <Card title="Validators' votes">
      <div class="row-between">
        <strong>
          {inFavour.length} in favour, {against.length} against
        </strong>
        {isPending && <span class="muted small">Needs {countOf(tally.needed, "vote")} in favour</span>}
      </div>
      <div class="tally" aria-hidden="true">
        {votes.map(({ tone }, index) => (
          <span class={`tone-${tone} ${isPending && index + 1 === tally.needed ? "tally-threshold" : ""}`} />
        ))}
      </div>
      <Table label="Votes" columns={COLUMNS} rows={votes} keyOf={(it) => idToText("acct", it.voter)} />
    </Card>
  );
}

export function MemberTally({ record }: { readonly record: Proposal }) {
  const { membersFor, membersAgainst } = record;
  return (
    <Card
      title="Members' votes"
      description="Members veto the proposal if their votes against it outnumber both their votes for it and half of the approving validators. Each legal entity has one vote."
    >
      <Details
        items={[
          ["In favour", countOf(membersFor, "member")],
          ["Against", countOf(membersAgainst, "member")],
        ]}
      />
      {isPendingProposal(record) && isVetoed(record) && (
        <Notice tone="warning">With these votes, the proposal will be vetoed.</Notice>
      )}
    </Card>
  );
}
