import { bytesToHex, idToText } from "@touchmark/core";
import { fileDigests, type Proposal, proposals } from "@touchmark/state";
import { getIfReadable } from "@touchmark/tasks";
import { describeCustodyImpact } from "@touchmark/tasks/files";
import {
  ballotsOf,
  describeAction,
  isPendingProposal,
  parameterChangeOf,
  readParameter,
  tallyProposal,
} from "@touchmark/tasks/governance";
import type { Describe } from "../declarations/record-view.ts";
import { ParticipantLink } from "../records/links.tsx";
import { Time } from "../ui/time.tsx";
import { parameterValueText } from "./parameter-labels.ts";
import { ProposalBadge, proposalTitle } from "./proposal-labels.tsx";
import { MemberTally, ValidatorTally } from "./tally.tsx";
import { Voting } from "./voting.tsx";

const OUTCOMES: Readonly<Record<Proposal["status"], string>> = {
  OPEN: "The proposal passes as soon as enough operators are in favour.",
  PASSED: "The proposal has passed. The votes are counted again when it is due to take effect.",
  EXECUTED: "The proposal passed and has taken effect.",
  REJECTED: "The proposal did not get enough votes.",
  VETOED: "The operators passed the proposal, but the members vetoed it.",
  FAILED: "The proposal passed, but then lost votes or could no longer be carried out.",
};

/** Everything that a voter decides on is proven. */
export const describe: Describe<"prop"> = async (client, id, me) => {
  const record = await client.require(proposals, id);
  const { action, status, proposer, openedAt, closesAt, executesAt } = record;
  const parameter = parameterChangeOf(action)?.name;
  const [title, effect, tally, current, document, custody] = await Promise.all([
    proposalTitle(client, action),
    describeAction(client, action),
    tallyProposal(client, record),
    parameter && readParameter(client, parameter),
    action.kind === "fund.spend"
      ? getIfReadable(client, fileDigests, { registrant: proposer, digest: action.digest })
      : undefined,
    describeCustodyImpact(client, record),
  ]);
  const ballots = me && (await ballotsOf(client, { id, record }, tally));
  const subject = action.kind === "fund.spend" ? action.to : "participant" in action && action.participant;
  const justification = document ? (
    <a href={`/files/${idToText("file", document)}`}>Open the document</a>
  ) : (
    action.kind === "fund.spend" && `Not published. Its SHA-256 is ${bytesToHex(action.digest)}`
  );
  return {
    name: title,
    status: <ProposalBadge status={status} />,
    description: OUTCOMES[status],
    facts: [
      ["Exact effect", effect !== title && <bdi>{effect}</bdi>],
      ["Current value", current && parameterValueText(current.name, current.value)],
      ["Effect on files", custody],
      ["Concerns", subject && <ParticipantLink id={subject} />],
      ["Justification", justification],
      ["Proposed by", <ParticipantLink id={proposer} />],
      ["Opened", <Time value={openedAt} />],
      ["Voting closes", status === "OPEN" && <Time value={closesAt} />],
      ["Takes effect", status === "PASSED" && executesAt !== undefined && <Time value={executesAt} />],
      ["Took effect", status === "EXECUTED" && executesAt !== undefined && <Time value={executesAt} />],
    ],
    hasFactsFirst: true,
    main: <ValidatorTally record={record} tally={tally} />,
    aside: (
      <>
        {isPendingProposal(record) && <Voting proposal={id} ballots={ballots} />}
        {tally.isVetoable && <MemberTally record={record} />}
      </>
    ),
  };
};
