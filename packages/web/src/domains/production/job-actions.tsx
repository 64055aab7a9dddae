/** Starts, finishes or ends a job that is open. */

import { quantityText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions, type Job, lots, machines, materialsOf } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import {
  acknowledgeJobRecalls,
  cancelJob,
  closeJob,
  finishJob,
  machineOfJob,
  materialKindsOf,
  readLotLines,
  startJob,
  unacknowledgedRecalls,
} from "@touchmark/tasks/internal/production";
import { hasMachineKey } from "../../account/machine-keys.ts";
import { Read, useLiveRead } from "../../account/reads.tsx";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { WarningBadges } from "../../records/warnings.tsx";
import { TaskButton, useStartTask } from "../../tasks/task-controls.tsx";
import { Button, type ButtonStyle } from "../../ui/button.tsx";
import { Loaded } from "../../ui/states.tsx";
import { familiarUnit } from "../units/labels.tsx";
import { type Quantity, useQuantities } from "../units/quantities.tsx";
import { LoadMachineKey } from "./load-machine-key.tsx";

interface JobProps {
  readonly job: Found<"job", Job>;
  /** For a row of a table. */
  readonly small?: boolean;
}

async function readContext(client: TaskClient, job: Job) {
  const [machine, version] = await Promise.all([
    client.require(machines, machineOfJob(job)),
    client.require(designVersions, job.version),
  ]);
  return { machine, version };
}

type JobContext = Awaited<ReturnType<typeof readContext>>;

export function JobActions({ job, small = false }: JobProps) {
  const fixed = { job: idToText("job", job.id) };
  const recalls = useLiveRead((client) => unacknowledgedRecalls(client, job.id, job.record), [fixed.job]);
  return (
    <div class="row">
      <WarningBadges of={job.record.lots.map((it) => idToText("lot", it.lot))} />
      {valueOfLoad(recalls)?.some((it) => it.code === "LOT_RECALLED") && (
        <TaskButton small={small} task={acknowledgeJobRecalls} fixed={fixed} />
      )}
      <Read read={(client) => readContext(client, job.record)} inputs={[idToText("job", job.id)]} inline>
        {(it) => <NextJobAction job={job} small={small} {...it} />}
      </Read>
      <TaskButton
        variant="quiet"
        small={small}
        task={job.record.made === 0 ? cancelJob : closeJob}
        fixed={fixed}
      />
    </div>
  );
}

function NextJobAction({ job, small, machine, version }: JobProps & JobContext) {
  const { status, stepsDone, made, quantity } = job.record;
  const style = { small, variant: small ? undefined : "primary" } as const;
  const hasKey = useLoad(() => hasMachineKey(machine), [machine], { live: true });
  const start = useStartTask();

  const needsKey = status === "OPEN" || version.requiredSteps.some((it) => !stepsDone.includes(it));
  if (made === quantity) return null;

  return (
    <Loaded load={hasKey} inline>
      {(isHeld) => {
        if (needsKey && !isHeld) return <LoadMachineKey machine={machine} small={small} />;
        if (status === "RUNNING") {
          return (
            <Read inline key={made} read={(client) => readUsedFields(client, job.record)}>
              {(fields) => <FinishJob job={job} style={style} fields={fields} />}
            </Read>
          );
        }
        return (
          <Button {...style} onClick={() => start(startJob, { target: idToText("job", job.id) })}>
            Start the job
          </Button>
        );
      }}
    </Loaded>
  );
}

interface FinishJobProps extends Pick<JobProps, "job"> {
  readonly fields: readonly Quantity[];
  readonly style: ButtonStyle;
}

async function readUsedFields(client: TaskClient, job: Job): Promise<readonly Quantity[]> {
  const lines = await readLotLines(client, job.version);
  if (lines.length > 0) {
    return materialsOf(lines).map(({ class: name, unit, min, max }) => ({
      name,
      label: `Total ${name} used (optional)`,
      hint: `The design allows ${quantityText(min, unit)} to ${quantityText(max, unit)} for each piece. If you leave this empty, the middle of that range is recorded.`,
      unit: familiarUnit(max, unit),
      required: false,
    }));
  }
  const reserved = await Promise.all(
    job.lots.filter((it) => it.reserved > 0).map((it) => client.require(lots, it.lot)),
  );
  return materialKindsOf(reserved).map(({ class: name, unit }) => ({
    name,
    label: `Total ${name} used`,
    unit,
    required: true,
  }));
}

function FinishJob({ job, fields, style }: FinishJobProps) {
  const { entries: used, controls } = useQuantities(fields);
  const fixed = { job: idToText("job", job.id), used };
  return <TaskButton {...style} task={finishJob} fixed={fixed} note={controls} />;
}
