/** What the owner can do with a version. */

import { InputError } from "@touchmark/client";
import { parseMoney } from "@touchmark/client/text";
import type { Version } from "@touchmark/state";
import { type Found, resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import {
  approveRemix,
  grantLicence,
  repriceDesign,
  retireDesign,
  reviseDesign,
} from "@touchmark/tasks/designs";
import { useState } from "preact/hooks";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { fileInputOf } from "../records/file-input.ts";
import { ParticipantField } from "../records/participant-field.tsx";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Checkbox, FileField, TextField } from "../ui/forms/fields.tsx";
import { withAdvice, withDuplicateAdvice } from "./advice.ts";

interface ActionProps extends Found<"vers", Version> {
  readonly onDone: () => void;
}

export function DesignActions(props: ActionProps) {
  const { status, policy, remix } = props.record;
  const isLive = status === "LIVE";
  return (
    <div class="row">
      {isLive && <Reprice {...props} />}
      {isLive && policy !== "open" && <GrantLicence {...props} />}
      {isLive && remix === "approval" && <ApproveRemix {...props} />}
      {status !== "CONTESTED" && <Revise {...props} />}
      {isLive && (
        <ActionButton
          small
          title="Retire the design"
          success="You retired the design."
          run={(it) => retireDesign(it, { version: props.id })}
          onDone={props.onDone}
        >
          Retire
        </ActionButton>
      )}
    </div>
  );
}

function findParticipant(client: WorkflowClient, text: string) {
  return withAdvice(
    "NOT_FOUND",
    "Check the spelling, or paste the participant's id.",
    resolveParticipant(client, text.trim()),
  );
}

function parseUnits(text: string): number {
  if (/^[1-9]\d{0,4}$/.test(text.trim())) return Number(text);
  throw new InputError(
    `${JSON.stringify(text)} is not a number of units`,
    "Enter a whole number from 1 to 99999.",
  );
}

function Reprice({ id: version, record: { currency }, onDone }: ActionProps) {
  const [text, setText] = useState("");
  const run = async (client: WorkflowClient) =>
    repriceDesign(client, { version, price: parseMoney(text.trim(), await client.currency(currency)) });
  return (
    <ActionPrompt
      small
      buttonLabel="Change royalty"
      title="Change the royalty"
      success="You changed the royalty."
      run={run}
      onDone={onDone}
    >
      <TextField
        required
        label="New royalty per unit"
        inputMode="decimal"
        unit={currency}
        value={text}
        onChange={setText}
        hint="Existing orders keep their royalty. Makers' current offers end."
      />
    </ActionPrompt>
  );
}

function GrantLicence({ id, onDone }: ActionProps) {
  const [maker, setMaker] = useState("");
  const [units, setUnits] = useState("10");
  const [term, setTerm] = useState(inDays("90"));
  const run = async (client: WorkflowClient) =>
    grantLicence(client, {
      subject: { kind: "version", id },
      quota: parseUnits(units),
      validFor: parseDuration("Valid for", term),
      grantee: await findParticipant(client, maker),
    });
  return (
    <ActionPrompt
      small
      buttonLabel="Grant licence"
      title="Grant a licence"
      success="You granted the licence."
      run={run}
      onDone={onDone}
    >
      <ParticipantField
        required
        withRole="maker"
        label="Maker"
        hint="A name or an id. The maker can then download the design file."
        value={maker}
        onChange={setMaker}
      />
      <TextField
        required
        label="Units that may be made"
        inputMode="numeric"
        value={units}
        onChange={setUnits}
      />
      <DurationField required label="Valid for" value={term} onChange={setTerm} />
    </ActionPrompt>
  );
}

function ApproveRemix({ id: version, onDone }: ActionProps) {
  const [name, setName] = useState("");
  const run = async (client: WorkflowClient) =>
    approveRemix(client, { version, designer: await findParticipant(client, name) });
  return (
    <ActionPrompt
      small
      buttonLabel="Approve remix"
      title="Let a designer remix this design"
      success="The designer may now publish a remix."
      run={run}
      onDone={onDone}
    >
      <ParticipantField
        required
        withRole="designer"
        label="Designer"
        hint="A name or an id. An approval cannot be withdrawn."
        value={name}
        onChange={setName}
      />
    </ActionPrompt>
  );
}

function Revise({ record: { design, currency }, onDone }: ActionProps) {
  const [files, setFiles] = useState<readonly File[]>([]);
  const [retirePrevious, setRetirePrevious] = useState(true);
  const run = (client: WorkflowClient) => {
    const [file] = files.map(fileInputOf);
    if (file === undefined) throw new InputError("no file was chosen", "Choose the new design file.");
    return withDuplicateAdvice(reviseDesign(client, { design, currency, file, retirePrevious }));
  };
  return (
    <ActionPrompt
      small
      buttonLabel="New version"
      title="Publish a new version"
      success="You published a new version."
      run={run}
      onDone={onDone}
    >
      <FileField
        required
        label="Design file"
        hint="It keeps the newest version's title, pictures, terms and tolerances."
        onChange={setFiles}
      />
      <Checkbox
        label="Retire the previous version"
        hint="Existing orders continue."
        value={retirePrevious}
        onChange={setRetirePrevious}
      />
    </ActionPrompt>
  );
}
