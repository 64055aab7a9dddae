import { type WarrantyClaim, warrantyClaims } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { answerWarrantyClaim, ruleOnWarrantyClaim } from "@touchmark/tasks/service";
import { ShieldCheck } from "lucide-preact";
import { ArbiterDraw } from "../governance/arbiter-draw.tsx";
import { ANY } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { statusBadge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { CaseTasks, DocumentLink, laterLifeTabs, SERVICE_TASKS, UnitLink } from "./frame.tsx";

type Row = Found<"wclm", WarrantyClaim>;

type Remedy = NonNullable<WarrantyClaim["answer"]>["remedy"];

const ClaimBadge = statusBadge<WarrantyClaim["status"]>({
  OPEN: ["Waiting for an answer", "info"],
  ANSWERED: ["Answered", "info"],
  DISPUTED: ["With the arbiter", "warning"],
  HONOURED: ["Honoured", "success"],
  REJECTED: ["Rejected", "neutral"],
  UNHONOURED: ["Not honoured", "danger"],
  UNDECIDED: ["Undecided", "warning"],
  WITHDRAWN: ["Withdrawn", "neutral"],
});

const REMEDIES: Readonly<Record<Remedy, string>> = {
  repair: "Repair",
  replacement: "Replacement",
  refund: "Refund",
  none: "No remedy",
};

const CSV_COLUMNS: readonly Column<Row>[] = [
  { header: "Unit", cell: (it) => <UnitLink id={it.record.unit} /> },
  { header: "Status", cell: (it) => <ClaimBadge status={it.record.status} /> },
  { header: "Claimed by", cell: (it) => <ParticipantLink id={it.record.claimant} /> },
  { header: "Claimed on", cell: (it) => <Time value={it.record.openedAt} /> },
  { header: "Owed by", cell: (it) => <ParticipantLink id={it.record.warrantor} /> },
  { header: "Answer", cell: ({ record: { answer } }) => answer && REMEDIES[answer.remedy] },
  { header: "Refund", cell: ({ record: { answer } }) => answer?.refund && <Money {...answer.refund} /> },
  { header: "Deadline", cell: ({ record: { until } }) => until !== undefined && <Time value={until} /> },
];

export const ClaimsPage = listPage({
  entity: warrantyClaims,
  title: "Warranty claims",
  tabs: laterLifeTabs,
  searchHint: "Serial number",
  roles: { [ANY]: "All", claimant: "Made by you", warrantor: "Owed by you" },
  badge: ClaimBadge,
  columns: CSV_COLUMNS,
  card: ({ id, record }) => (
    <li>
      <Claim id={id} record={record} />
    </li>
  ),
  isProven: true,
  empty: {
    icon: ShieldCheck,
    title: "No warranty claims",
    text: "Make a claim from a product that you own. Claims under your own warranties also appear here.",
  },
});

function Claim(props: Row) {
  const { unit, status, claimant, warrantor, arbiters, fee, digest, answer, openedAt, until } = props.record;

  return (
    <Card title={<UnitLink id={unit} />} actions={<ClaimBadge status={status} />}>
      <Details
        items={[
          [
            "Claimed by",
            <>
              <ParticipantLink id={claimant} /> on <Time value={openedAt} />
            </>,
          ],
          ["Owed by", <ParticipantLink id={warrantor} />],
          ["Defect", <DocumentLink by={claimant} digest={digest} />],
          [
            "Answer",
            answer && (
              <>
                {REMEDIES[answer.remedy]} {answer.refund && <Money {...answer.refund} />}
              </>
            ),
          ],
          ["Explanation", answer && <DocumentLink by={warrantor} digest={answer.digest} />],
          ["Arbiter", arbiters[0] && <ParticipantLink id={arbiters[0]} />],
          ["Arbiter's fee", fee && <Money {...fee} />],
          ["Deadline", until === undefined ? undefined : <Time value={until} relative />],
        ]}
      />
      {status === "DISPUTED" && <ArbiterDraw of={{ kind: "warranty", id: props.id }} />}
      {until !== undefined && (
        <CaseTasks
          tasks={SERVICE_TASKS}
          entity={warrantyClaims}
          {...props}
          primary={[answerWarrantyClaim, ruleOnWarrantyClaim]}
        />
      )}
    </Card>
  );
}
