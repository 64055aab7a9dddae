import { contracts } from "@touchmark/state/contracts";
import { tasksIn } from "@touchmark/tasks/internal";
import type { ContractParty, ContractPage as ContractView } from "@touchmark/tasks/internal/contracts";
import * as tasks from "@touchmark/tasks/internal/contracts";
import { Download } from "lucide-preact";
import { ActionButton } from "../../account/action-button.tsx";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { download } from "../../ui/download.ts";
import { Notice } from "../../ui/notice.tsx";
import { Time } from "../../ui/time.tsx";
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
  const { contract } = page;
  const { status, account, dispute, until } = contract;
  return (
    <Card title={HEADLINES[status]}>
      {account?.outageSince !== undefined && (
        <Notice tone="warning">
          The customer reported an outage on <Time value={account.outageSince} />.
        </Notice>
      )}
      {dispute?.until !== undefined && status !== "DISPUTED" && (
        <Notice tone="warning">
          The contract is in dispute, so its charges stay in escrow. The arbiter can rule until{" "}
          <Time value={dispute.until} />. {page.disputeDefault}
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
            primary={status === "ACTIVE" ? [tasks.ruleOnContract] : PRIMARY}
          />
          {party === "customer" && status === "ACTIVE" && <DownloadRight page={page} />}
        </div>
      )}
    </Card>
  );
}

export const describe: Describe<"ctrt"> = async (client, id, me) => {
  // `Statements` reads them once, and not after each block.
  const page = await tasks.showContract(client, { contract: id, limit: 0 });
  return recordView(tasks.showContract, page, {
    next: <Progress page={page} party={PARTIES.find((it) => isMe(me, page.terms[it]))} />,
    statements: <Statements page={page} />,
  });
};
