/** The forms of a unit's maintenance page. The ledger decides who may use each one. */

import { InputError } from "@touchmark/client";
import { hexToBytes, type Id } from "@touchmark/core";
import { SERVICE_WORK, type ServiceWork } from "@touchmark/state";
import { resolveParticipant, resolveUnit, type WorkflowClient } from "@touchmark/tasks";
import { textDocument } from "@touchmark/tasks/files";
import {
  authoriseService,
  bindMeter,
  certifyTotals,
  parseMeterValue,
  parseReadings,
  recordService,
  relayReadings,
  reportDamage,
} from "@touchmark/tasks/service";
import { useState } from "preact/hooks";
import { ActionPrompt } from "../account/action-controls.tsx";
import { fileInputOf } from "../records/file-input.ts";
import { ParticipantField } from "../records/participant-field.tsx";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Checkbox, FileField, Select, TextArea, TextField } from "../ui/forms/fields.tsx";
import { parseList } from "../ui/forms/form-input.ts";
import { useForm } from "../ui/forms/use-form.ts";
import { capitalize } from "../ui/text.ts";

export interface Subject {
  readonly unit: Id<"unit">;
  readonly serial: string;
}

const WORK_OPTIONS = SERVICE_WORK.map((value) => ({ value, label: capitalize(value) }));

export function RecordService({
  unit,
  serial,
  parts,
}: Subject & { readonly parts: readonly (Subject & { readonly slot: string })[] }) {
  const [work, setWork] = useState<ServiceWork>("maintenance");
  const [report, setReport] = useState<File>();
  const [values, bind] = useForm({ summary: "", removed: "", spare: "", slot: "" });
  const removed = parts.find((it) => it.slot === values.removed);
  const run = async (client: WorkflowClient) => {
    const spare = values.spare.trim() === "" ? undefined : await resolveUnit(client, values.spare.trim());
    const slot = values.slot.trim() || removed?.slot;
    if (spare !== undefined && slot === undefined)
      throw new InputError("Slot: enter where the part goes", "Correct the field.");
    return await recordService(client, {
      ...{ unit, work, summary: values.summary.trim(), document: report && fileInputOf(report) },
      removed: removed ? [removed.unit] : [],
      installed: spare && slot ? [{ unit: spare.id, slot }] : [],
    });
  };
  const partOptions = [
    { value: "", label: "None" },
    ...parts.map((it) => ({ value: it.slot, label: `${it.slot}: ${it.serial}` })),
  ];
  return (
    <ActionPrompt
      variant="primary"
      buttonLabel="Record service"
      title={`Record service of ${serial}`}
      success="You recorded the work."
      run={run}
    >
      <Select label="Work" value={work} onChange={setWork} options={WORK_OPTIONS} />
      <TextField label="Summary (optional)" hint="The passport shows it." {...bind("summary")} />
      {parts.length > 0 && <Select label="Part to remove" options={partOptions} {...bind("removed")} />}
      <div class="columns field-pair">
        <TextField label="Part to install (optional)" hint="Its serial number or id." {...bind("spare")} />
        <TextField label="Slot" hint="The default is that of the removed part." {...bind("slot")} />
      </div>
      <FileField
        label="Report (optional)"
        hint="It is stored encrypted."
        onChange={([it]) => setReport(it)}
      />
    </ActionPrompt>
  );
}

export function SubmitReadings() {
  const [text, setText] = useState("");
  const run = async (client: WorkflowClient) => await relayReadings(client, parseReadings(text));
  return (
    <ActionPrompt
      buttonLabel="Submit readings"
      title="Submit signed readings"
      success="The new readings are recorded."
      run={run}
      onDone={() => setText("")}
    >
      <TextArea
        label="Readings"
        hint="The lines that the device signed, one reading per line."
        required
        value={text}
        onChange={setText}
      />
    </ActionPrompt>
  );
}

export function Authorise({ unit, serial }: Subject) {
  const [values, bind] = useForm({ name: "", validFor: inDays("30") });
  const run = async (client: WorkflowClient) =>
    authoriseService(client, {
      units: [unit],
      validFor: parseDuration("Valid for", values.validFor),
      organisation: await resolveParticipant(client, values.name.trim()),
    });
  return (
    <ActionPrompt
      small
      buttonLabel="Authorise"
      title={`Authorise work on ${serial}`}
      success="You gave the authorisation."
      run={run}
    >
      <ParticipantField
        label="Workshop or certifier"
        hint="It can also work on the parts inside."
        required
        {...bind("name")}
      />
      <DurationField label="Valid for" required {...bind("validFor")} />
    </ActionPrompt>
  );
}

export function ReportDamage({ unit, serial }: Subject) {
  const [{ reason, needsInspection }, bind] = useForm({ reason: "", needsInspection: true });
  const run = (client: WorkflowClient) =>
    reportDamage(client, { unit, reason: reason.trim(), needsInspection });
  return (
    <ActionPrompt
      buttonLabel="Report damage"
      title={`Report damage to ${serial}`}
      success="You reported the damage."
      run={run}
    >
      <TextField label="What happened" example="Hard landing" required {...bind("reason")} />
      <Checkbox
        label="Require an inspection"
        hint="Until then, the unit cannot be installed or certified, and its passport shows the reason."
        {...bind("needsInspection")}
      />
    </ActionPrompt>
  );
}

export function BindDevice({ unit, serial }: Subject) {
  const [values, bind] = useForm({ key: "", shows: "" });
  const run = async (client: WorkflowClient) => {
    const key = hexToBytes(values.key.trim());
    if (key === undefined)
      throw new InputError("Device key: expected hexadecimal digits", "Correct the field.");
    return await bindMeter(client, { unit, key, values: parseList(values.shows).map(parseMeterValue) });
  };
  return (
    <ActionPrompt
      buttonLabel="Bind a device"
      title={`Bind a meter device to ${serial}`}
      success="You bound the device."
      run={run}
    >
      <TextField label="Device key" hint="Its Ed25519 public key, in hex." required {...bind("key")} />
      <TextField label="It shows now (optional)" example="hours=0" {...bind("shows")} />
    </ActionPrompt>
  );
}

export function CertifyTotals({ unit, serial }: Subject) {
  const [values, bind] = useForm({ totals: "", evidence: "" });
  const run = async (client: WorkflowClient) =>
    await certifyTotals(client, {
      unit,
      totals: parseList(values.totals).map(parseMeterValue),
      document: textDocument(values.evidence),
    });
  return (
    <ActionPrompt
      buttonLabel="Certify totals"
      title={`Certify the totals of ${serial}`}
      success="You certified the totals."
      run={run}
    >
      <TextField label="Totals" example="hours=950, cycles=310" required {...bind("totals")} />
      <TextArea label="Evidence" hint="Anyone can read it." required {...bind("evidence")} />
    </ActionPrompt>
  );
}
