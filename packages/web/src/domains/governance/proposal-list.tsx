import { nextProposalStep } from "@touchmark/api";
import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Proposal, proposals } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import { isPendingProposal, listProposals, proposalState } from "@touchmark/tasks/internal/governance";
import { Landmark } from "lucide-preact";
import type { List } from "../../lists/list.ts";
import { useCached } from "../../records/cache.ts";
import { Name, ParticipantLink } from "../../records/links.tsx";
import { statusBadge } from "../../ui/badge.tsx";
import { Time } from "../../ui/time.tsx";
import { proposalTitle } from "./proposal-labels.tsx";

type Row = Found<"prop", Proposal>;

/** The title comes from the proven record, so a node cannot disguise a proposal. */
async function provenTitle(client: TaskClient, { id }: Pick<Row, "id">): Promise<string> {
  const proposal = await client.require(proposals, id);
  return await proposalTitle(client, proposal.action);
}

function ProposalLink({ id }: Pick<Row, "id">) {
  const text = idToText("prop", id);
  const title = useCached(`proposal ${text}`, (client) => provenTitle(client, { id }));
  return (
    <a href={`/governance/${text}`}>
      <Name load={title} fallback={shortId("prop", id)} />
    </a>
  );
}

function Timing({ record }: Pick<Row, "record">) {
  const step = nextProposalStep(record);
  const pending = record.status === "OPEN" ? "Closes" : "Executes";
  return (
    <span class="muted">
      {step ? pending : "Opened"} <Time value={step?.until ?? record.openedAt} relative />
    </span>
  );
}

const ProposalBadge = statusBadge(proposalState.badges);
const rank = (it: Row) => Number(!isPendingProposal(it.record));

export const PROPOSALS: List<"prop", Proposal> = {
  entity: proposals,
  title: "Proposals",
  source: {
    read: async (client) => (await listProposals(client)).toSorted((a, b) => rank(a) - rank(b)),
    order: "Pending first",
    nameOf: provenTitle,
  },
  searchHint: "Title",
  badges: proposalState.badges,
  columns: [
    { header: "Proposal", cell: (it) => <ProposalLink id={it.id} /> },
    { header: "Proposed by", wideOnly: true, cell: (it) => <ParticipantLink id={it.record.proposer} /> },
    { header: "Timing", wideOnly: true, cell: (it) => <Timing record={it.record} /> },
    { header: "Status", number: true, cell: (it) => <ProposalBadge status={it.record.status} /> },
  ],
  empty: {
    icon: Landmark,
    title: "No proposals yet",
    text: "When a validator's operator proposes a change, you can follow the vote here.",
  },
};
