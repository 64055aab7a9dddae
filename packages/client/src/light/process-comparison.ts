/** N-217: compares a bill of process with a unit's records. Passports, orders and the inbox all use this. */
import type { ThreadEntry } from "@touchmark/api";
import { equalBytes, type Id } from "@touchmark/core";
import { isEvent, isEventName, type PublicUnit } from "@touchmark/state";
import type { ProcessStep } from "../files/catalogue/process.ts";

export type StepStatus = "done" | "missing" | "reordered" | "failed" | "hidden";

export type StepSigner =
  | { readonly kind: "machine"; readonly id: Id<"mach"> }
  | { readonly kind: "participant"; readonly id: Id<"acct"> };

export interface StepResult {
  readonly step: ProcessStep;
  readonly status: StepStatus;
  readonly signer?: StepSigner;
  /** The machine recorded this step and others, but the reader cannot see in which order. */
  readonly isOrderHidden?: boolean;
}

/** An event's kind is proven even if its fields are withheld. */
export interface ProcessEvent {
  readonly kind: string;
  readonly disclosed: Pick<NonNullable<ThreadEntry["disclosed"]>, "event"> | undefined;
}

/** The parts that the reader may not see are undefined. */
export interface ProcessRecords {
  readonly unit: Pick<PublicUnit, "maker" | "quality" | "batch">;
  readonly job:
    | { readonly machine: Id<"mach"> | undefined; readonly stepsDone?: readonly string[] }
    | undefined;
  /** The whole digital thread, oldest first. */
  readonly events: readonly ProcessEvent[] | undefined;
}

/** Orders and inboxes examine many units, so they skip a digital thread with more events. */
export const PROCESS_EVENTS_MAX = 256;

const STATUS_TEXTS: Readonly<Record<StepStatus, string>> = {
  done: "recorded",
  missing: "not recorded",
  reordered: "recorded out of order",
  failed: "failed",
  hidden: "not visible",
};

export function stepStatusText({
  status,
  isOrderHidden,
}: Pick<StepResult, "status" | "isOrderHidden">): string {
  return isOrderHidden ? "recorded, sequence not visible" : STATUS_TEXTS[status];
}

export function isStepVerified({
  status,
  isOrderHidden,
}: Pick<StepResult, "status" | "isOrderHidden">): boolean {
  return status === "done" && !isOrderHidden;
}

export const PROCESS_UNAVAILABLE =
  "The design's bill of process is unavailable or invalid, so its steps cannot be checked.";

/**
 * Compares a unit's records with its bill of process, and gives each step a status. Steps other than a
 * machine's are matched with events in order, and no event counts for two steps. A step is reordered if all
 * of its unused events precede the event of an earlier step.
 */
export function compareProcess(
  steps: readonly ProcessStep[],
  records: ProcessRecords,
): readonly StepResult[] {
  const { unit } = records;
  // A piece of a batch had no digital thread while it was made.
  const events = unit.batch === undefined ? records.events && productionEvents(records.events) : undefined;
  const finalInspection = steps.findLast((it) => it.by === "inspection");
  const used = new Set<number>();

  return steps.map((step): StepResult => {
    if (step.by === "machine") return machineResult(step, steps, records.job);
    const isFinal = step === finalInspection;
    if (isFinal && (unit.quality === "FAIL" || unit.quality === "CONCESSION")) {
      return { step, status: "failed", ...lastInspector(events ?? []) };
    }
    if (events === undefined) return { step, status: "hidden" };

    const candidates = recordsOf(step, events, unit.maker, isFinal).filter((it) => !used.has(it.at));
    const previous = Math.max(-1, ...used);
    const later = candidates.filter((it) => it.at > previous);
    const found = later.find((it) => it.by !== undefined) ?? later[0] ?? candidates[0];
    if (found === undefined) return { step, status: "missing" };
    if (found.by === undefined) return { step, status: "hidden" };

    used.add(found.at);
    const status = found.at > previous ? "done" : "reordered";
    return { step, status, signer: { kind: "participant", id: found.by } };
  });
}

/** The ledger lets a job make units only after its machine has recorded every required step, in any order. */
function machineResult(
  step: ProcessStep,
  steps: readonly ProcessStep[],
  job: ProcessRecords["job"],
): StepResult {
  if (job === undefined) return { step, status: "hidden" };
  const { machine, stepsDone } = job;
  if (machine === undefined || stepsDone?.includes(step.name) === false) return { step, status: "missing" };

  const signer = { kind: "machine", id: machine } as const;
  if (stepsDone === undefined) {
    return { step, status: "done", signer, isOrderHidden: steps[1]?.by === "machine" };
  }

  const earlier = steps.slice(0, steps.indexOf(step));
  const isEarly = earlier.some((it) => stepsDone.indexOf(it.name) > stepsDone.indexOf(step.name));
  return { step, status: isEarly ? "reordered" : "done", signer };
}

/** The events from before the maker sold the unit. A later owner must not be able to complete or spoil its process. */
function productionEvents(events: readonly ProcessEvent[]): readonly ProcessEvent[] {
  const first = events[0]?.disclosed?.event;
  const isOrdered = isEvent(first, "unit.made") && first.order !== undefined;
  // A sale from stock looks like a change of custody. Only a later inspection shows that the maker kept the unit.
  const inspected = events.findLastIndex((it) => isEventName(it.kind, "job.inspected"));
  const end = events.findIndex(({ kind }, at) =>
    isOrdered ? isEventName(kind, "unit.paid") : at > inspected && isEventName(kind, "unit.accepted"),
  );
  return end < 0 ? events : events.slice(0, end);
}

function lastInspector(events: readonly ProcessEvent[]): Pick<StepResult, "signer"> {
  const event = events.findLast((it) => isEventName(it.kind, "job.inspected"))?.disclosed?.event;
  return isEvent(event, "job.inspected") ? { signer: { kind: "participant", id: event.inspector } } : {};
}

/** The positions of the events that can stand for a step. A withheld event has no signer. */
function recordsOf(
  { name, by }: ProcessStep,
  events: readonly ProcessEvent[],
  maker: Id<"acct">,
  isFinalInspection: boolean,
): readonly { readonly at: number; readonly by?: Id<"acct"> }[] {
  if (by === "seal") {
    const retired = events.filter((it) => isEventName(it.kind, "seal.retired")).length;
    // Only a unit's owner can attach a seal.
    return events
      .flatMap((it, at) => (isEventName(it.kind, "seal.bound") ? { at, by: maker } : []))
      .slice(retired);
  }
  const changed = isFinalInspection
    ? events.findLastIndex((it) =>
        isEventName(it.kind, "unit.reworked", "unit.partInstalled", "unit.partRemoved"),
      )
    : -1;
  return events.flatMap(({ kind, disclosed }, at) => {
    if (at < changed || !isEventName(kind, by === "service" ? "service.recorded" : "job.inspected")) {
      return [];
    }
    const event = disclosed?.event;
    if (isEvent(event, "service.recorded")) {
      return event.summary.split(":")[0] === name ? { at, by: event.organisation } : [];
    }
    if (isEvent(event, "job.inspected")) {
      return event.verdict === "PASS" && !equalBytes(event.inspector, maker)
        ? { at, by: event.inspector }
        : [];
    }
    return { at };
  });
}
