/** Starts, finishes or ends a job that is open. */
import { parseMeasurement } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions, JOB_UNITS_MAX, type Job, lots, machines, type Version } from "@touchmark/state";
import { type Found, versionTitle, type WorkflowClient } from "@touchmark/tasks";
import { endJob, finishJob, materialKindsOf, serialPrefixOf, startJob } from "@touchmark/tasks/production";
import { useState } from "preact/hooks";
import { useClient } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { hasMachineKey, machineKeys } from "../account/machine-keys.ts";
import { useLoad } from "../network/use-load.ts";
import type { ButtonStyle } from "../ui/button.tsx";
import { TextArea, TextField } from "../ui/forms/fields.tsx";
import { parseCount, parseList } from "../ui/forms/form-input.ts";
import { Loaded, LoadingText } from "../ui/states.tsx";
import { familiarUnit, quantityText } from "../units/labels.tsx";
import { LoadMachineKey } from "./load-machine-key.tsx";

interface JobProps {
  readonly job: Found<"job", Job>;
  /** For a row of a table. */
  readonly small?: boolean;
}

async function readContext(client: WorkflowClient, job: Job) {
  const [machine, version, title] = await Promise.all([
    client.require(machines, job.machine),
    client.require(designVersions, job.version),
    versionTitle(client, job.version),
  ]);
  return { machine, version, prefix: serialPrefixOf(title) };
}

type JobContext = Awaited<ReturnType<typeof readContext>>;

export function JobActions({ job, small = false }: JobProps) {
  const client = useClient();
  const context = useLoad(() => readContext(client, job.record), [client, idToText("job", job.id)]);
  const [action, past] =
    job.record.made === 0 ? (["abort", "aborted"] as const) : (["close", "closed"] as const);
  const label = action === "abort" ? "Abort the job" : "Close the job";
  return (
    <div class="row">
      <Loaded load={context} loading={<LoadingText />}>
        {(it) => <NextJobAction job={job} small={small} {...it} />}
      </Loaded>
      <ActionButton
        variant="quiet"
        small={small}
        title={label}
        success={`You ${past} the job. Its unused material is available again.`}
        run={(it) => endJob(it, { job: job.id, action })}
      >
        {label}
      </ActionButton>
    </div>
  );
}

function NextJobAction({ job, small, machine, version, prefix }: JobProps & JobContext) {
  const { status, stepsDone, made, qty } = job.record;
  const style = { small, variant: small ? undefined : "primary" } as const;
  const hasKey = useLoad(() => hasMachineKey(machine), [machine], { live: true });
  const needsKey = status === "OPEN" || version.requiredSteps.some((it) => !stepsDone.includes(it));
  if (made === qty) return null;
  return (
    <Loaded load={hasKey} loading={<LoadingText />}>
      {(isHeld) => {
        if (needsKey && !isHeld) return <LoadMachineKey machine={machine} small={small} />;
        if (status === "RUNNING") return <FinishJob key={made} {...{ job, version, prefix, style }} />;
        return (
          <ActionButton
            {...style}
            title="Start the job"
            success="The job is running."
            run={(client) => startJob(client, { job: job.id, machineKeys })}
          >
            Start the job
          </ActionButton>
        );
      }}
    </Loaded>
  );
}

interface FinishJobProps extends Pick<JobProps, "job"> {
  readonly version: Version;
  readonly prefix: string;
  readonly style: ButtonStyle;
}

interface UsedField {
  readonly name: string;
  /** The unit in which the user types the quantity. */
  readonly unit: string;
  /** Absent if the design lists no materials. The field is then required. */
  readonly range?: string;
}

async function usedFieldsOf(
  client: WorkflowClient,
  job: Job,
  { materials }: Version,
): Promise<readonly UsedField[]> {
  if (materials.length > 0)
    return materials.map(({ class: name, unit, min, max }) => ({
      name,
      unit: familiarUnit(max, unit),
      range: `${quantityText(min, unit)} to ${quantityText(max, unit)}`,
    }));
  const reserved = await Promise.all(
    job.lots.filter((it) => it.reserved > 0).map((it) => client.require(lots, it.lot)),
  );
  return materialKindsOf(reserved).map(({ class: name, unit }) => ({ name, unit }));
}

function FinishJob(props: FinishJobProps) {
  const client = useClient();
  const fields = useLoad(() => usedFieldsOf(client, props.job.record, props.version), [client]);
  return (
    <Loaded load={fields} loading={<LoadingText />}>
      {(it) => <FinishJobForm {...props} fields={it} />}
    </Loaded>
  );
}

function FinishJobForm({
  job,
  fields,
  prefix,
  style,
}: FinishJobProps & { readonly fields: readonly UsedField[] }) {
  const left = job.record.qty - job.record.made;
  const [qty, setQty] = useState(`${left}`);
  const [scrap, setScrap] = useState("0");
  const [serials, setSerials] = useState("");
  const [used, setUsed] = useState<Readonly<Record<number, string>>>({});
  const run = (client: WorkflowClient) => {
    const failed = parseCount("Failed pieces", scrap, 0, JOB_UNITS_MAX);
    return finishJob(client, {
      job: job.id,
      qty: parseCount("Good units", qty, failed === 0 ? 1 : 0, left),
      scrap: failed,
      serials: serials.trim() === "" ? undefined : parseList(serials),
      used: fields.flatMap(({ name, unit }, at) => {
        const text = used[at]?.trim();
        return text ? [{ name, measurement: parseMeasurement(text + unit) }] : [];
      }),
      machineKeys,
    });
  };
  return (
    <ActionPrompt
      {...style}
      buttonLabel="Finish the job"
      title="Finish the job"
      success="You recorded what the job made."
      run={run}
    >
      <div class="columns field-pair">
        <TextField label="Good units" inputMode="numeric" required value={qty} onChange={setQty} />
        <TextField label="Failed pieces" inputMode="numeric" required value={scrap} onChange={setScrap} />
      </div>
      <TextArea
        label="Serial numbers (optional)"
        hint={`One on each line. If you leave this empty, the units get the next free numbers after “${prefix}-”.`}
        value={serials}
        onChange={setSerials}
      />
      {fields.map(({ name, unit, range }, at) => (
        <TextField
          label={`Total ${name} used${range === undefined ? "" : " (optional)"}`}
          required={range === undefined}
          hint={
            range &&
            `The design allows ${range} for each piece. If you leave this empty, the middle of that range is recorded.`
          }
          inputMode="decimal"
          unit={unit}
          value={used[at] ?? ""}
          onChange={(text) => setUsed({ ...used, [at]: text })}
        />
      ))}
    </ActionPrompt>
  );
}
