import { InputError } from "@touchmark/client";
import { timeFromText } from "@touchmark/client/text";
import { idToText, type Nanos } from "@touchmark/core";
import { certificates, jobs, machines, type RecallSource } from "@touchmark/state";
import { resolve, resolveAnyLot, resolveVersion, type WorkflowClient } from "@touchmark/tasks";
import { openRecall } from "@touchmark/tasks/recalls";
import { TriangleAlert } from "lucide-preact";
import { useLocation } from "preact-iso";
import { useMe } from "../account/account.ts";
import { ActionPrompt } from "../account/action-controls.tsx";
import { Select, TextArea, TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { resolveUnitList, UNITS_HINT } from "./unit-names.ts";

const SOURCES = [
  { value: "lot", label: "Lot", hint: "Its id, or its material if that names only one lot" },
  { value: "version", label: "Design", hint: "Its title, or the id of a version" },
  { value: "job", label: "Job", hint: "Its id" },
  { value: "machine", label: "Machine", hint: "Its serial number or id" },
  { value: "units", label: "Units", hint: UNITS_HINT },
] as const;

interface Values extends Readonly<Record<"name" | "from" | "to" | "reason" | "certificate", string>> {
  readonly kind: RecallSource["kind"];
}

const TIME_EXAMPLE = "2026-03-31T12:00Z";

function parseTime(text: string): Nanos {
  const time = timeFromText(text.trim(), Date.now());
  if (time === undefined)
    throw new InputError(`${JSON.stringify(text)} is not a time`, `Enter a time such as ${TIME_EXAMPLE}.`);
  return time;
}

async function sourceOf(client: WorkflowClient, { kind, name, from, to }: Values): Promise<RecallSource> {
  const text = name.trim();
  switch (kind) {
    case "lot":
      return { kind, id: (await resolveAnyLot(client, text)).id };
    case "version":
      return { kind, id: (await resolveVersion(client, text)).id };
    case "job":
      return { kind, id: (await resolve(client, jobs, text)).id };
    case "machine":
      return {
        kind,
        id: (await resolve(client, machines, text)).id,
        from: parseTime(from),
        to: parseTime(to),
      };
    case "units":
      return { kind, ids: await resolveUnitList(client, text) };
  }
}

export function OpenRecallPrompt() {
  const { route } = useLocation();
  const isCertifier = useMe()?.roles.includes("certifier");
  const [values, bind] = useForm<Values>({
    kind: "lot",
    name: "",
    from: "",
    to: "",
    reason: "",
    certificate: "",
  });
  const { label, hint } = SOURCES.find((it) => it.value === values.kind) ?? SOURCES[0];
  const run = async (client: WorkflowClient) => {
    const certificate = values.certificate.trim();
    const own = certificate === "" ? [] : [(await resolve(client, certificates, certificate)).id];
    return await openRecall(client, {
      source: await sourceOf(client, values),
      reason: values.reason.trim(),
      certificates: own,
    });
  };
  return (
    <ActionPrompt
      variant="primary"
      icon={TriangleAlert}
      buttonLabel="Open a recall"
      title="Open a recall"
      success="The recall is open."
      run={run}
      onDone={({ recall }) => route(`/recalls/${idToText("rcll", recall)}`)}
    >
      <Select label="What to recall" options={SOURCES} {...bind("kind")} />
      <TextField label={label} hint={hint} required {...bind("name")} />
      {values.kind === "machine" && (
        <>
          <TextField label="From" example={TIME_EXAMPLE} required {...bind("from")} />
          <TextField label="To" example={TIME_EXAMPLE} required {...bind("to")} />
        </>
      )}
      <TextArea
        label="Reason"
        hint="The defect and what holders should do. Every affected passport shows it."
        required
        {...bind("reason")}
      />
      {isCertifier && (
        <TextField
          label="Your certificate (optional)"
          hint="Its id. A lot of your programme needs none."
          {...bind("certificate")}
        />
      )}
    </ActionPrompt>
  );
}
