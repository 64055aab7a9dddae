/** The steps that each party of a contract can take in its current status. */

import { equalBytes } from "@touchmark/core";
import type { WorkflowClient } from "@touchmark/tasks";
import {
  acceptContract,
  acceptContractReturn,
  type ContractPage,
  type ContractParty,
  cancelContract,
  defaultFunds,
  disputeContract,
  endOutage,
  exportRightOfUse,
  fundContract,
  reportOutage,
  returnContractUnit,
  ruleOnContract,
  terminateContract,
} from "@touchmark/tasks/contracts";
import { Download } from "lucide-preact";
import { useState } from "preact/hooks";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { Money } from "../records/money.tsx";
import { download } from "../ui/download.ts";
import { Checkbox, RadioGroup, TextArea, TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { optionalAmount } from "./amounts.ts";

interface PageProps {
  readonly page: ContractPage;
}

interface StepProps extends PageProps {
  readonly label: string;
  readonly success: string;
  readonly isPrimary?: boolean;
  readonly run: (
    client: WorkflowClient,
    input: { readonly contract: ContractPage["id"] },
  ) => Promise<unknown>;
}

function Step({ page, label, success, isPrimary, run }: StepProps) {
  return (
    <ActionButton
      variant={isPrimary ? "primary" : undefined}
      title={label}
      success={success}
      run={(client) => run(client, { contract: page.id })}
    >
      {label}
    </ActionButton>
  );
}

/** Accepting a contract also pays its first funds. */
function PayIn({ page: { id: contract, contract: record } }: PageProps) {
  const { terms, account, status } = record;
  const [text, setText] = useState("");
  const isOffer = status === "OFFERED";
  const label = isOffer ? "Accept the contract" : "Add funds";
  const run = async (client: WorkflowClient) => {
    const input = { contract, amount: await optionalAmount(client, text, terms.currency) };
    await (isOffer ? acceptContract(client, input) : fundContract(client, input));
  };
  const hint = (
    <>
      Leave empty to pay <Money amount={defaultFunds(terms, account)} currency={terms.currency} />, which
      covers up to three periods at the cap.
    </>
  );
  return (
    <ActionPrompt
      variant={status === "ACTIVE" ? undefined : "primary"}
      buttonLabel={label}
      title={label}
      success={isOffer ? "The contract has started." : "You added the funds."}
      run={run}
    >
      <TextField
        label="Funds"
        inputMode="decimal"
        unit={terms.currency}
        hint={hint}
        value={text}
        onChange={setText}
      />
    </ActionPrompt>
  );
}

function DownloadRight({ page: { id: contract, serial } }: PageProps) {
  return (
    <ActionButton
      icon={Download}
      title="Download the right of use"
      success="You downloaded the file. Anyone who has a copy can present it to a lock."
      run={(client) => exportRightOfUse(client, { contract })}
      onDone={({ file }) => download(`${serial.replaceAll(/[^\w-]/g, "_")}.right`, JSON.stringify(file))}
    >
      Right-of-use file
    </ActionButton>
  );
}

const REASON_HINT = "Stored encrypted, for the provider, the customer and the arbiter.";

function Dispute({ page }: PageProps) {
  const [reason, setReason] = useState("");
  return (
    <ActionPrompt
      buttonLabel="Open a dispute"
      title="Open a dispute"
      success="You opened a dispute."
      run={(client) => disputeContract(client, { contract: page.id, reason })}
    >
      <TextArea label="What is wrong?" required hint={REASON_HINT} value={reason} onChange={setReason} />
    </ActionPrompt>
  );
}

const WINNERS = [
  { value: "provider", label: "For the provider", hint: "The customer pays your fee." },
  { value: "customer", label: "For the customer", hint: "The provider pays your fee." },
] as const;

interface RulingForm {
  readonly winner: (typeof WINNERS)[number]["value"];
  readonly award: string;
  readonly isReturned: boolean;
  readonly reason: string;
}

function Rule({ page: { id: contract, contract: record } }: PageProps) {
  const { currency } = record.terms;
  const isReturned = record.account?.returnedAt !== undefined;
  const [form, bind] = useForm<RulingForm>({ winner: "customer", award: "", isReturned, reason: "" });
  return (
    <ActionPrompt
      variant="primary"
      buttonLabel="Rule on the dispute"
      title="Rule on the dispute"
      success="Your ruling closed the contract."
      run={async (client) =>
        ruleOnContract(client, {
          ...form,
          contract,
          award: await optionalAmount(client, form.award, currency),
        })
      }
    >
      <RadioGroup label="Decision" options={WINNERS} {...bind("winner")} />
      <TextField
        label="Award to the provider"
        inputMode="decimal"
        unit={currency}
        hint="If empty, a provider that wins gets the deposit, and the cap for periods without readings."
        {...bind("award")}
      />
      <Checkbox label="The provider has the unit back" {...bind("isReturned")} />
      <TextArea label="Reasons" required hint={REASON_HINT} {...bind("reason")} />
    </ActionPrompt>
  );
}

interface ActionsProps extends PageProps {
  readonly party: ContractParty;
}

function RunningActions({ page, party }: ActionsProps) {
  const { status, account, terms } = page.contract;
  if (account === undefined) return null;
  const { outageSince, terminationBy, settled, periods } = account;
  const canUse = party === "customer" && status === "ACTIVE";
  const hasAsked = terminationBy !== undefined && equalBytes(terminationBy, terms[party]);
  return (
    <>
      {party === "customer" && <PayIn page={page} />}
      {canUse && <DownloadRight page={page} />}
      {canUse && outageSince === undefined && (
        <Step page={page} label="Report an outage" success="You reported the outage." run={reportOutage} />
      )}
      {outageSince !== undefined && (
        <Step page={page} label="End the outage" success="The outage is over." run={endOutage} />
      )}
      {settled + 1 < periods && !hasAsked && (
        <Step page={page} label="End early" success="Your request is recorded." run={terminateContract} />
      )}
    </>
  );
}

export function ContractActions({ page, party }: ActionsProps) {
  const { status, account } = page.contract;
  if (party === "arbiter") return status === "DISPUTED" ? <Rule page={page} /> : null;
  if (status === "ACTIVE" || status === "SUSPENDED") return <RunningActions page={page} party={party} />;
  const isCustomer = party === "customer";
  const canClose = !isCustomer && account?.returnedAt !== undefined && status !== "CLOSED";
  const cancel = isCustomer ? "Decline the offer" : "Withdraw the offer";
  return (
    <>
      {status === "OFFERED" && isCustomer && <PayIn page={page} />}
      {status === "OFFERED" && (
        <Step page={page} label={cancel} success="The offer is cancelled." run={cancelContract} />
      )}
      {status === "ENDED" && isCustomer && (
        <Step
          page={page}
          isPrimary
          label="Return the unit"
          success="You declared the return."
          run={returnContractUnit}
        />
      )}
      {canClose && (
        <Step
          page={page}
          isPrimary
          label="Accept the return"
          success="The contract is closed."
          run={acceptContractReturn}
        />
      )}
      {status === (isCustomer ? "ENDED" : "RETURNED") && <Dispute page={page} />}
    </>
  );
}
