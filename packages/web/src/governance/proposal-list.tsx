import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Proposal, proposals } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { isPendingProposal, listProposals } from "@touchmark/tasks/governance";
import { Landmark } from "lucide-preact";
import { Read } from "../account/reads.tsx";
import { useCached } from "../records/cache.ts";
import { Name, ParticipantLink } from "../records/links.tsx";
import { Card } from "../ui/card.tsx";
import { Empty } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { ProposalBadge, proposalTitle } from "./proposal-labels.tsx";

type Row = Found<"prop", Proposal>;

/** The title comes from the proven record, so a node cannot disguise a proposal. */
function ProposalLink({ id }: Pick<Row, "id">) {
  const text = idToText("prop", id);
  const title = useCached(`proposal ${text}`, async (client) =>
    proposalTitle(client, (await client.require(proposals, id)).action),
  );

  return (
    <a href={`/governance/${text}`}>
      <Name load={title} fallback={shortId("prop", id)} />
    </a>
  );
}

function Timing({ record: { status, closesAt, executesAt, openedAt } }: Pick<Row, "record">) {
  const pending =
    status === "OPEN" ? (["Closes", closesAt] as const) : (["Takes effect", executesAt] as const);
  const [label, time = openedAt] = status === "OPEN" || status === "PASSED" ? pending : ["Opened"];
  return (
    <span class="muted">
      {label} <Time value={time} relative />
    </span>
  );
}

const COLUMNS: readonly Column<Row>[] = [
  { header: "Proposal", cell: (it) => <ProposalLink id={it.id} /> },
  { header: "Proposed by", wideOnly: true, cell: (it) => <ParticipantLink id={it.record.proposer} /> },
  { header: "Timing", wideOnly: true, cell: (it) => <Timing record={it.record} /> },
  { header: "Status", number: true, cell: (it) => <ProposalBadge status={it.record.status} /> },
];

const EMPTY = (
  <Empty icon={Landmark} title="No proposals yet">
    When a validator's operator proposes a change, you can follow the vote here.
  </Empty>
);

/** Pending proposals come first. */
export function ProposalList() {
  const rank = (it: Row) => Number(!isPendingProposal(it.record));
  return (
    <Card>
      <Read live read={listProposals}>
        {(all) => (
          <>
            <PagedTable
              label="Proposals"
              columns={COLUMNS}
              rows={all.toSorted((a, b) => rank(a) - rank(b))}
              keyOf={(it) => idToText("prop", it.id)}
              empty={EMPTY}
            />
            {all.length > 0 && (
              <p class="muted small">
                This node lists the proposals. Each proposal's page verifies its status and votes.
              </p>
            )}
          </>
        )}
      </Read>
    </Card>
  );
}
