import { type Id, idToText } from "@touchmark/core";
import { type Ballots, type MemberBallot, voteOnProposal } from "@touchmark/tasks/internal/governance";
import { ThumbsDown, ThumbsUp } from "lucide-preact";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";

const OPERATOR_TEXTS = {
  open: "You have not voted yet.",
  for: "You voted in favour. You can change your vote until the proposal takes effect.",
  against: "You voted against. You can change your vote until the proposal takes effect.",
} as const;

const MEMBER_TEXTS: Readonly<Record<MemberBallot, string>> = {
  open: "You have one vote, and you cannot change it.",
  for: "You voted in favour.",
  against: "You voted against.",
  notVerified: "Only verified participants can vote.",
  tooNew: "You cannot vote, because you were verified after this proposal opened.",
};

interface VoteButtonProps {
  readonly proposal: Id<"prop">;
  readonly approves: boolean;
  readonly asMember: boolean;
}

/** The ledger accepts a vote only from the participant key, so a session cannot sign it. */
function VoteButton(props: VoteButtonProps) {
  const { proposal, approves, asMember } = props;
  const fixed = {
    proposal: idToText("prop", proposal),
    approves: approves ? "yes" : "no",
    asMember: `${asMember}`,
    wait: "false",
  };
  return (
    <TaskButton task={voteOnProposal} fixed={fixed} icon={approves ? ThumbsUp : ThumbsDown}>
      Vote {approves ? "in favour" : "against"}
    </TaskButton>
  );
}

interface BallotProps {
  readonly title: string;
  readonly text: string;
  readonly choices: readonly boolean[];
}

function Ballot({ title, text, choices, ...vote }: BallotProps & Omit<VoteButtonProps, "approves">) {
  return (
    <section class="stack-tight" aria-label={title}>
      <h3>{title}</h3>
      <p class="muted small">{text}</p>
      {choices.length > 0 && (
        <div class="row">
          {choices.map((approves) => (
            <VoteButton {...vote} approves={approves} />
          ))}
        </div>
      )}
    </section>
  );
}

/** `ballots` is undefined for a visitor. */
export function Voting({
  proposal,
  ballots,
}: {
  readonly proposal: Id<"prop">;
  readonly ballots: Ballots | undefined;
}) {
  if (ballots === undefined) {
    return (
      <Card title="Your vote">
        <div>
          <ButtonLink href="/sign-in">Sign in to vote</ButtonLink>
        </div>
      </Card>
    );
  }
  const { operator, member } = ballots;
  return (
    <Card title="Your vote">
      {operator && (
        <Ballot
          title="As an operator"
          text={OPERATOR_TEXTS[operator]}
          choices={[true, false].filter((it) => operator !== (it ? "for" : "against"))}
          proposal={proposal}
          asMember={false}
        />
      )}
      {member && (
        <Ballot
          title="As a member"
          text={MEMBER_TEXTS[member]}
          choices={member === "open" ? [true, false] : []}
          proposal={proposal}
          asMember
        />
      )}
      {(operator ?? member) === undefined && (
        <p class="muted small">Only the validators' operators vote on this kind of proposal.</p>
      )}
    </Card>
  );
}
