/** Finds steps in the `JobOrderList` of ISA-95 Job Control (OPC 10031-4) and Machinery Jobs (OPC 40001-3). */
import { idFromText, isRejection, type Nanos } from "@touchmark/core";
import type { Item } from "../../machine-data/input.ts";
import { numberField, textField } from "../json-field.ts";

export interface JobOrder {
  readonly id: string;
  /** The `StateNumber` of the top-level state. */
  readonly state: number;
}

const STATES = { running: 3, interrupted: 4, ended: 5 } as const;

/** Parses a list of `ISA95JobOrderAndStateDataType`. Undefined for any other value. */
export function readJobOrders(list: unknown): readonly JobOrder[] | undefined {
  if (!Array.isArray(list)) return undefined;
  const orders: JobOrder[] = [];
  for (const entry of list) {
    const id = textField(entry, "jobOrder", "jobOrderID");
    const state = numberField(entry, "state", "0", "stateNumber");
    if (id === undefined || state === undefined) return undefined;
    orders.push({ id, state });
  }
  return orders;
}

function stepStart({ id }: JobOrder, time: Nanos): Item {
  const job = idFromText("job", id);
  return {
    kind: "step-start",
    time,
    job: isRejection(job) ? undefined : job,
    parameters: { "job-order": id },
  };
}

/** `active` is the id of the job order whose step is open. A machine has at most one open step. */
export function followJobOrders(
  active: string | undefined,
  orders: readonly JobOrder[],
  time: Nanos,
): { readonly active: string | undefined; readonly items: readonly Item[] } {
  const state = orders.find((it) => it.id === active)?.state;
  const next = orders.find((it) => it.state === STATES.running);
  // The standard's Interrupted state is a pause, from which the job order can resume.
  const isPaused = state === STATES.interrupted && next === undefined;
  if (state === STATES.running || isPaused) return { active, items: [] };

  const items: Item[] = [];
  if (active !== undefined) {
    items.push({ kind: "step-end", time, outcome: state === STATES.ended ? "completed" : "interrupted" });
  }
  if (next !== undefined) items.push(stepStart(next, time));
  return { active: next?.id, items };
}
