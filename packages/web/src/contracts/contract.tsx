import { idToText } from "@touchmark/core";
import { contracts } from "@touchmark/state/contracts";
import { tasksIn } from "@touchmark/tasks";
import * as tasks from "@touchmark/tasks/contracts";
import {
  CLOSING_TEXTS,
  type ContractParty,
  type ContractPage as ContractView,
  readContractPage,
} from "@touchmark/tasks/contracts";
import { Download } from "lucide-preact";
import { ActionButton } from "../account/action-button.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { DocumentList } from "../records/document-list.tsx";
import { DesignLink, ParticipantLink, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { isMe } from "../records/own-records.tsx";
import { AmountRow, Notes } from "../records/payouts.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { download } from "../ui/download.ts";
import { Notice } from "../ui/notice.tsx";
import { Time } from "../ui/time.tsx";
import { ContractBadge } from "./contract-badge.tsx";
import { Statements } from "./statements.tsx";

const PARTIES: readonly ContractParty[] = ["provider", "customer", "arbiter"];

interface PageProps {
  readonly page: ContractView;
}

const HEADLINES: Readonly<Record<ContractView["contract"]["status"], string>> = {
  OFFERED: "Waiting for the customer to accept",
  ACTIVE: "The customer may use the unit",
  SUSPENDED: "The funds do not cover this period",
  ENDED: "Waiting for the unit's return",
  RETURNED: "Waiting for the provider to accept the return",
  DISPUTED: "Waiting for the arbiter's ruling",
  CLOSED: "The contract is closed",
  CANCELLED: "The offer was not accepted",
};

const TASKS = tasksIn(tasks);
const PRIMARY = [
  tasks.acceptContract,
  tasks.fundContract,
  tasks.returnContractUnit,
  tasks.closeContract,
  tasks.ruleOnContract,
];

function DownloadRight({ page: { id: contract, serial } }: PageProps) {
  return (
    <ActionButton
      icon={Download}
      title="Download the right of use"
      success="You downloaded the file. Anyone who has a copy can present it to a lock."
      run={(client) => tasks.exportRightOfUse(client, { contract })}
      onDone={({ file }) => download(`${serial.replaceAll(/[^\w-]/g, "_")}.right`, JSON.stringify(file))}
    >
      Right-of-use file
    </ActionButton>
  );
}

function Progress({ page, party }: PageProps & { readonly party: ContractParty | undefined }) {
  const { contract, usableUntil, next } = page;
  const { status, account, outcome, until } = contract;
  return (
    <Card title={HEADLINES[status]}>
      {outcome && <p class="muted">{CLOSING_TEXTS[outcome.reason]}</p>}
      {usableUntil !== undefined && (
        <p class="muted">
          The funds cover its use until <Time value={usableUntil} />.
        </p>
      )}
      {until !== undefined && next !== undefined && (
        <p class="muted">
          The deadline is <Time value={until} />. After that: {next.otherwise.toLowerCase()}
        </p>
      )}
      {account?.outageSince !== undefined && (
        <Notice tone="warning">
          The customer reported an outage on <Time value={account.outageSince} />.
        </Notice>
      )}
      {account?.terminationBy && (
        <Notice>
          <ParticipantName id={account.terminationBy} /> has asked to end the contract with this period.
        </Notice>
      )}
      {party && until !== undefined && (
        <div class="row">
          <RecordTasks
            tasks={TASKS}
            entity={contracts}
            id={page.id}
            record={contract}
            primary={status === "ACTIVE" ? [] : PRIMARY}
          />
          {party === "customer" && status === "ACTIVE" && <DownloadRight page={page} />}
        </div>
      )}
    </Card>
  );
}

function Escrow({ page: { contract, reserved } }: PageProps) {
  const { terms, account, outcome } = contract;
  if (account === undefined) return null;
  const isOpen = outcome === undefined;
  const rows = [
    ["Paid from statements", account.paid, true],
    ["Paid at closing", outcome?.toProvider ?? 0, false],
    ["Refunded", outcome?.refunded ?? 0, !isOpen],
    ["Funds", account.funds - reserved, isOpen],
    ["Reserved for unreported usage", reserved, false],
    ["Deposit", isOpen ? terms.deposit : 0, false],
    ["Overpaid", isOpen ? account.overpaid : 0, false],
    ["Arrears", account.arrears, false],
  ] as const;
  return (
    <Card title="Money">
      <dl class="amounts">
        {rows
          .filter(([, amount, isAlwaysShown]) => amount > 0 || isAlwaysShown)
          .map(([label, amount]) => (
            <AmountRow label={label} amount={amount} currency={terms.currency} />
          ))}
      </dl>
    </Card>
  );
}

export const describe: Describe<"ctrt"> = async (client, id, me) => {
  const page = await readContractPage(client, id);
  const { serial, contract, termNotes, warnings, documents, version, reading } = page;
  const { terms, account } = contract;
  const party = PARTIES.find((it) => isMe(me, terms[it]));
  return {
    name: `Contract for ${serial}`,
    status: <ContractBadge status={contract.status} />,
    description: (
      <>
        <ParticipantName id={terms.customer} /> rents this unit from <ParticipantName id={terms.provider} />
        {terms.meter && `, and pays by the ${terms.meter.slice(0, -1)}`}.
      </>
    ),
    facts: [
      ["Unit", <a href={`/p/${idToText("unit", terms.unit)}`}>{serial}</a>],
      ["Design", version && <DesignLink version={version} />],
      ["Provider", <ParticipantLink id={terms.provider} />],
      ["Customer", <ParticipantLink id={terms.customer} />],
      ["Arbiter", <ParticipantLink id={terms.arbiter} />],
      ["Started", account && <Time value={account.start} />],
      ["Periods settled", account && `${account.settled} of ${account.periods}`],
      ["Meter", reading && `${reading.total.toLocaleString("en-GB")} ${terms.meter}`],
      ["Last reading", reading && <Time value={reading.at} />],
      ["Cap per period", terms.meter && <Money amount={terms.cap} currency={terms.currency} />],
    ],
    aside: <Escrow page={page} />,
    main: (
      <>
        {warnings.map((it) => (
          <Notice tone="danger">{it}</Notice>
        ))}
        <Progress page={page} party={party} />
        <Card title="Terms">
          <Notes notes={termNotes} />
        </Card>
        {documents.length > 0 && (
          <Card title="Documents">
            <DocumentList documents={documents} canRead={() => party !== undefined} />
          </Card>
        )}
      </>
    ),
    bottom: <Statements page={page} />,
  };
};
