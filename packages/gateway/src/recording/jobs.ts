/** Chooses the job to which a machine's activity belongs. */
import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idFromText, idToText, isRejection, SECOND } from "@touchmark/core";
import { jobs } from "@touchmark/state";
import { findRelated, getIfReadable, type TaskClient } from "@touchmark/tasks/internal";
import { machineOfJob } from "@touchmark/tasks/internal/production";
import type { BodyOf } from "../buffer/event.ts";
import type { QueuedEvent } from "../buffer/queue.ts";
import type { MachineJob } from "../machine-data/input.ts";

/** Allows for a machine's clock that is slightly behind the validators' clocks. */
const CLOCK_TOLERANCE = 10n * SECOND;
const CHOOSE_ADVICE = "Choose its job with `touchmark production gateway retry EVENT --job JOB`.";

/** Running jobs come first, and then the earliest deadline. */
export async function activeJobs(client: TaskClient, machine: Id<"mach">): Promise<readonly MachineJob[]> {
  const found = await findRelated(
    client,
    jobs,
    idToText("mach", machine),
    (it) => (it.status === "RUNNING" || it.status === "OPEN") && equalBytes(machineOfJob(it), machine),
  );
  const rank = ({ status }: MachineJob) => (status === "RUNNING" ? 0 : 1);
  return found
    .map(({ id, record }) => ({ id, ...record }))
    .sort((a, b) => rank(a) - rank(b) || Number(a.dueBy - b.dueBy));
}

async function namedJob(client: TaskClient, machine: Id<"mach">, id: Id<"job">): Promise<MachineJob> {
  const job = await getIfReadable(client, jobs, id);
  if (job?.machine !== undefined && equalBytes(job.machine, machine)) return { id, ...job };
  throw new InputError(`${shortId("job", id)} is not a job of this machine`, CHOOSE_ADVICE, "NOT_YOURS");
}

/** The only running job, or else the only open one. A running job that has made all its units comes last. */
function currentJob(active: readonly MachineJob[]): MachineJob {
  const groups = [
    active.filter((it) => it.status === "RUNNING" && it.made < it.quantity),
    active.filter((it) => it.status === "OPEN"),
    active,
  ];
  const [job, ...others] = groups.find((it) => it.length > 0) ?? [];
  if (job === undefined) {
    throw new InputError(
      "the machine has no open job",
      "Open one with `touchmark production job create`, and run `touchmark production gateway retry`.",
      "NOT_FOUND",
    );
  }
  if (others.length === 0) return job;
  // A machine's key cannot search by the prefix of an id.
  const names = [job, ...others].map((it) => idToText("job", it.id)).join(", ");
  throw new InputError(`the machine has several jobs: ${names}`, CHOOSE_ADVICE, "AMBIGUOUS");
}

export async function assignJob(
  client: TaskClient,
  machine: Id<"mach">,
  event: QueuedEvent,
  { job: reported, isImported }: BodyOf<"jobStart" | "step" | "batch">,
): Promise<MachineJob> {
  if (event.job !== undefined) return await namedJob(client, machine, event.job);
  if (reported !== undefined) {
    const id = idFromText("job", reported);
    if (!isRejection(id)) return await namedJob(client, machine, id);
    throw new InputError(
      `the machine reported ${JSON.stringify(reported)}, which is not a job id`,
      CHOOSE_ADVICE,
    );
  }
  const job = currentJob(await activeJobs(client, machine));
  // During an outage, the owner may have closed the job that this work was for, and opened the next one.
  if (isImported || event.isRetried || job.openedAt <= event.to + CLOCK_TOLERANCE) return job;
  throw new InputError(
    `the machine's job ${shortId("job", job.id)} was opened after this work had ended`,
    "If the work belongs to it, run `touchmark production gateway retry`.",
    "AMBIGUOUS",
  );
}
