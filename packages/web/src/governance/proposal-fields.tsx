/** The fields that each kind of proposal needs. */

import { PARAMETER_NAMES, parameterOf, ROLES, TRADING_ROLES } from "@touchmark/state";
import { listParkedTimers, parkedSubjects, readParameter } from "@touchmark/tasks/governance";
import { disableableOperations } from "@touchmark/tasks/identity";
import type { ComponentType } from "preact";
import { useClient } from "../account/account.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { ParticipantField } from "../records/participant-field.tsx";
import { DurationField } from "../ui/forms/duration-field.tsx";
import { FileField, Select, TextField } from "../ui/forms/fields.tsx";
import { humanize } from "../ui/text.ts";
import { PARAMETER_LABELS, parameterValueText } from "./parameter-labels.ts";
import type { Draft, ProposalKind } from "./proposal-draft.ts";

interface FieldsProps {
  readonly draft: Draft;
  readonly change: (fields: Partial<Draft>) => void;
}

const UNIT_HINTS = {
  basisPoints: "Enter hundredths of a percent: 150 is 1.5%.",
  minorUnits: "Enter minor units, such as cents.",
  mebibytes: "Enter a number of MiB.",
  switch: "Enter 1 for yes or 0 for no.",
} as const;

function ParameterFields({ draft: { parameter, value }, change }: FieldsProps) {
  const client = useClient();
  const row = valueOfLoad(useLoad(() => readParameter(client, parameter), [client, parameter]));
  const options = PARAMETER_NAMES.filter((it) => parameterOf(it).by !== "genesis")
    .map((it) => ({ value: it, label: PARAMETER_LABELS[it].label }))
    .sort((a, b) => a.label.localeCompare(b.label));
  const { unit } = PARAMETER_LABELS[parameter];
  const format =
    parameterOf(parameter).unit === "duration"
      ? "Enter a duration such as 14d, 12h or 30m."
      : unit && UNIT_HINTS[unit];
  const bounds =
    row && `It is now ${parameterValueText(parameter, row.value)}, and can be from ${row.min} to ${row.max}.`;
  return (
    <>
      <Select
        label="Parameter"
        options={options}
        value={parameter}
        onChange={(it) => change({ parameter: it, value: "" })}
      />
      <TextField
        label="New value"
        required
        hint={[format, bounds].join(" ").trim()}
        value={value}
        onChange={(it) => change({ value: it })}
      />
    </>
  );
}

function Participant({ draft, change }: FieldsProps) {
  return (
    <ParticipantField
      required
      label="Participant"
      value={draft.participant}
      onChange={(participant) => change({ participant })}
    />
  );
}

function RoleFields(props: FieldsProps) {
  const { draft, change } = props;
  const isGrant = draft.kind === "role.grant";
  const roles = ROLES.filter((it) => !(isGrant && TRADING_ROLES.has(it)));
  return (
    <>
      <Participant {...props} />
      <Select
        label="Role"
        hint={isGrant && "A registrar grants the trading roles, such as designer and maker."}
        options={roles.map((it) => ({ value: it, label: humanize(it) }))}
        value={draft.role}
        onChange={(role) => change({ role })}
      />
      {isGrant && (
        <DurationField
          label="Valid for"
          hint="Leave it empty for a role that does not expire."
          value={draft.validFor}
          onChange={(validFor) => change({ validFor })}
        />
      )}
    </>
  );
}

/** The first option is empty, so that nobody proposes the default by accident. */
function optionsOf(values: readonly string[]) {
  return [{ value: "", label: "Choose one" }, ...values.map((value) => ({ value, label: value }))];
}

function Currency({ draft, change }: FieldsProps) {
  const options = optionsOf(valueOfLoad(useCurrencyCodes()) ?? []);
  return (
    <Select
      label="Currency"
      required
      options={options}
      value={draft.currency}
      onChange={(currency) => change({ currency })}
    />
  );
}

function SpendingFields(props: FieldsProps) {
  const { draft, change } = props;
  return (
    <>
      <ParticipantField
        required
        hint="A name or id"
        label="Recipient"
        value={draft.participant}
        onChange={(participant) => change({ participant })}
      />
      <Currency {...props} />
      <TextField
        label="Amount"
        required
        inputMode="decimal"
        value={draft.amount}
        onChange={(amount) => change({ amount })}
      />
      <FileField
        label="Justification"
        required
        hint="This document is published, so that members can read it before they vote."
        onChange={([file]) => change({ file })}
      />
    </>
  );
}

function NewCurrencyFields({ draft, change }: FieldsProps) {
  return (
    <>
      <TextField
        label="Currency code"
        required
        example="USD"
        value={draft.currency}
        onChange={(currency) => change({ currency })}
      />
      <TextField
        label="Decimal places"
        required
        inputMode="numeric"
        value={draft.decimals}
        onChange={(decimals) => change({ decimals })}
      />
      <ParticipantField
        required
        withRole="issuer"
        label="Issuer"
        hint="Mints the currency. It needs the role issuer."
        value={draft.issuer}
        onChange={(issuer) => change({ issuer })}
      />
      <ParticipantField
        required
        withRole="attestor"
        label="Attestor"
        hint="Confirms the reserves. It must be independent, and have the role attestor."
        value={draft.attestor}
        onChange={(attestor) => change({ attestor })}
      />
    </>
  );
}

function ValidatorRequest({ change }: FieldsProps) {
  const hint = (
    <>
      The new operator creates this file on its node, with <code>touchmark node validator request</code>.
    </>
  );
  return (
    <FileField
      label="Validator request"
      required
      accept=".json"
      hint={hint}
      onChange={([file]) => change({ file })}
    />
  );
}

function Operation({ draft, change }: FieldsProps) {
  const options = optionsOf(disableableOperations().toSorted());
  return (
    <Select
      label="Operation"
      required
      options={options}
      value={draft.operation}
      onChange={(operation) => change({ operation })}
    />
  );
}

function VersionFields({ draft, change }: FieldsProps) {
  return (
    <>
      <TextField
        label="Ledger version"
        required
        inputMode="numeric"
        value={draft.version}
        onChange={(version) => change({ version })}
      />
      <TextField
        label="First block"
        inputMode="numeric"
        hint="Nodes that do not support the version stop here. Leave it empty to choose a block that leaves time for the vote."
        value={draft.height}
        onChange={(height) => change({ height })}
      />
    </>
  );
}

function StorageFields({ draft, change }: FieldsProps) {
  const hint = "Leave it empty for the limit that applies to everyone.";
  return (
    <>
      <Participant draft={draft} change={change} />
      <TextField
        label="Daily budget in MiB"
        inputMode="numeric"
        hint={hint}
        value={draft.dailyBudget}
        onChange={(dailyBudget) => change({ dailyBudget })}
      />
      <TextField
        label="State quota in MiB"
        inputMode="numeric"
        hint={hint}
        value={draft.stateQuota}
        onChange={(stateQuota) => change({ stateQuota })}
      />
    </>
  );
}

function RecallField({ draft, change }: FieldsProps) {
  return (
    <TextField label="Recall id" required value={draft.recall} onChange={(recall) => change({ recall })} />
  );
}

function PauseField({ draft, change }: FieldsProps) {
  return (
    <DurationField
      label="Pause for"
      required
      hint="Every period for a response pauses. The pause cannot be ended early."
      value={draft.pause}
      onChange={(pause) => change({ pause })}
    />
  );
}

function useParkedTimers() {
  const client = useClient();
  return valueOfLoad(useLoad(() => listParkedTimers(client), [client]));
}

function ParkedTimerCount() {
  const page = useParkedTimers();
  return <p>A timer is parked if it fails because of a bug. {page && `Parked now: ${page.count}.`}</p>;
}

function ParkedTimerField({ draft, change }: FieldsProps) {
  const page = useParkedTimers();
  const options = (page?.timers ?? []).map((it) => ({
    value: `${it.number}`,
    label: `${it.number}: ${it.name} of ${parkedSubjects(it)}`,
  }));
  return (
    <Select
      label="Parked timer"
      required
      hint={
        page?.count === 0 ? "No timers are parked." : "The record ends, and its money returns to the payers."
      }
      options={[{ value: "", label: "Choose one" }, ...options]}
      value={draft.parked}
      onChange={(parked) => change({ parked })}
    />
  );
}

export const PROPOSAL_FIELDS: Readonly<Record<ProposalKind, ComponentType<FieldsProps>>> = {
  "params.set": ParameterFields,
  "storage.set": StorageFields,
  "fund.spend": SpendingFields,
  "role.grant": RoleFields,
  "role.withdraw": RoleFields,
  "participant.suspend": Participant,
  "participant.reinstate": Participant,
  "recovery.stop": Participant,
  "recall.withdraw": RecallField,
  "arbiter.add": Participant,
  "arbiter.remove": Participant,
  "validator.add": ValidatorRequest,
  "validator.remove": Participant,
  "currency.license": NewCurrencyFields,
  "currency.pause": Currency,
  "currency.resume": Currency,
  "kind.withdraw": Operation,
  "kind.restore": Operation,
  "version.activate": VersionFields,
  "timer.pause": PauseField,
  "timer.retry": ParkedTimerCount,
  "timer.refund": ParkedTimerField,
};
