import { bytesToHex, idToText } from "@touchmark/core";
import { fileDigests, type Proposal } from "@touchmark/state";
import { getIfReadable } from "@touchmark/tasks/internal";
import {
  ballotsOf,
  isPendingProposal,
  parameterChangeOf,
  readParameter,
  showProposal,
} from "@touchmark/tasks/internal/governance";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { ParticipantLink } from "../../records/links.tsx";
import { parameterValueText } from "./parameter-labels.ts";
import { proposalTitle } from "./proposal-labels.tsx";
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
  const shown = await showProposal(client, { proposal: id });
  const { record, effect, tally } = shown;
  const { action, status, proposer } = record;
  const parameter = parameterChangeOf(action)?.name;
  const [title, current, document] = await Promise.all([
    proposalTitle(client, action),
    parameter && readParameter(client, parameter),
    action.kind === "fund.spend"
      ? getIfReadable(client, fileDigests, { registrant: proposer, digest: action.digest })
      : undefined,
  ]);
  const ballots = me && (await ballotsOf(client, { id, record }, tally));
  const subject = action.kind === "fund.spend" ? action.to : "participant" in action && action.participant;
  const justification = document ? (
    <a href={`/files/${idToText("file", document)}`}>Open the document</a>
  ) : (
    action.kind === "fund.spend" && `Not published. Its SHA-256 is ${bytesToHex(action.digest)}`
  );
  const view = recordView(showProposal, shown);
  return {
    ...view,
    name: title,
    description: OUTCOMES[status],
    facts: [
      ["Exact effect", effect !== title && <bdi>{effect}</bdi>],
      ["Current value", current && parameterValueText(current.name, current.value)],
      ["Concerns", subject && <ParticipantLink id={subject} />],
      ["Justification", justification],
      ...(view.facts ?? []),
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
