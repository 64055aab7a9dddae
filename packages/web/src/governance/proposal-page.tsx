import { bytesToHex, idToText } from "@touchmark/core";
import { fileDigests, type Proposal, proposals } from "@touchmark/state";
import { getIfReadable, type TaskClient } from "@touchmark/tasks";
import { describeCustodyImpact } from "@touchmark/tasks/files";
import {
  ballotsOf,
  describeAction,
  isPendingProposal,
  parameterChangeOf,
  readParameter,
  tallyProposal,
} from "@touchmark/tasks/governance";
import { useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { parseId } from "../records/ids.ts";
import { CopyableId, ParticipantLink } from "../records/links.tsx";
import { Card } from "../ui/card.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { Time } from "../ui/time.tsx";
import { parameterValueText } from "./parameter-labels.ts";
import { ProposalBadge, proposalTitle } from "./proposal-labels.tsx";
import { MemberTally, ValidatorTally } from "./tally.tsx";
import { Voting } from "./voting.tsx";

const BACK = { href: "/governance", label: "Governance" };

const OUTCOMES: Readonly<Record<Proposal["status"], string>> = {
  OPEN: "The proposal passes as soon as enough operators are in favour.",
  PASSED: "The proposal has passed. The votes are counted again when it is due to take effect.",
  EXECUTED: "The proposal passed and has taken effect.",
  REJECTED: "The proposal did not get enough votes.",
  VETOED: "The operators passed the proposal, but the members vetoed it.",
  FAILED: "The proposal passed, but then lost votes or could no longer be carried out.",
};

/** Everything that a voter decides on is proven. */
async function readView(client: TaskClient, text: string | undefined, isSignedIn: boolean) {
  const id = parseId("prop", text);
  const record = await client.require(proposals, id);
  const { action, proposer } = record;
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
  const ballots = isSignedIn ? await ballotsOf(client, { id, record }, tally) : undefined;
  return { id, record, title, effect, tally, current, document, custody, ballots };
}

type View = Awaited<ReturnType<typeof readView>>;

function Justification({ view: { record, document } }: { readonly view: View }) {
  if (document !== undefined) return <a href={`/files/${idToText("file", document)}`}>Open the document</a>;
  if (record.action.kind !== "fund.spend") return null;
  return (
    <>
      Not published. Its SHA-256 is <code>{bytesToHex(record.action.digest)}</code>
    </>
  );
}

function About({ view }: { readonly view: View }) {
  const { id, record, title, effect, current } = view;
  const { action, status, proposer, openedAt, closesAt, executesAt } = record;
  const subject = action.kind === "fund.spend" ? action.to : "participant" in action && action.participant;
  return (
    <Card
      title="Details"
      details={[
        ["Exact effect", effect !== title && <bdi>{effect}</bdi>],
        ["Current value", current && parameterValueText(current.name, current.value)],
        ["Effect on files", view.custody],
        ["Concerns", subject && <ParticipantLink id={subject} />],
        ["Justification", action.kind === "fund.spend" && <Justification view={view} />],
        ["Proposed by", <ParticipantLink id={proposer} />],
        ["Opened", <Time value={openedAt} />],
        ["Voting closes", status === "OPEN" && <Time value={closesAt} />],
        ["Takes effect", status === "PASSED" && executesAt !== undefined && <Time value={executesAt} />],
        ["Took effect", status === "EXECUTED" && executesAt !== undefined && <Time value={executesAt} />],
        ["Id", <CopyableId kind="prop" id={id} />],
      ]}
    />
  );
}

function LoadedProposal({ view }: { readonly view: View }) {
  const { id, record, title, tally, ballots } = view;
  return (
    <Page
      title={title}
      badge={<ProposalBadge status={record.status} />}
      description={OUTCOMES[record.status]}
      back={BACK}
    >
      <div class="with-aside">
        <div class="stack">
          <About view={view} />
          <ValidatorTally record={record} tally={tally} />
        </div>
        <div class="stack">
          {isPendingProposal(record) && <Voting proposal={id} ballots={ballots} />}
          {tally.isVetoable && <MemberTally record={record} />}
        </div>
      </div>
    </Page>
  );
}

export function ProposalPage() {
  const { params } = useRoute();
  const isSignedIn = useMe() !== undefined;
  const load = useLiveRead((client) => readView(client, params["proposal"], isSignedIn));
  if (load.status === "done") return <LoadedProposal view={load.value} />;
  return <PendingPage title="Proposal" back={BACK} load={load} />;
}
