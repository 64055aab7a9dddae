/** N-217: the steps of a bill of process that an order's units still need. */
import { type ProcessStep, processOf } from "@touchmark/client/files";
import { compareProcess, PROCESS_EVENTS_MAX } from "@touchmark/client/light";
import { bytesToHex, type Id, utf8ToBytes } from "@touchmark/core";
import {
  decodeStored,
  designVersions,
  type Order,
  threadEventSchema,
  type Unit,
  unitEvents,
} from "@touchmark/state";
import { queryEach, textIn } from "../../indexer/database.ts";
import type { InboxContext } from "../../indexer/inbox-rule.ts";
import type { InboxRead } from "../../indexer/inbox-source.ts";

const PROCESSES = `SELECT m.digest, m.process FROM records r CROSS JOIN versions v CROSS JOIN metadata m
  WHERE r.id IN (?) AND r.status IN ('MAKING', 'READY') AND v.id = r.version AND m.digest = v.process_digest AND m.process IS NOT NULL`;

/** Returns the steps of each of these orders. Without a valid file, there are none. */
export async function loadProcesses(
  { sql, ctx }: InboxRead,
  orderIds: readonly string[],
): Promise<(order: Order) => readonly ProcessStep[]> {
  const rows = await queryEach(sql, PROCESSES, orderIds);
  const files = new Map(rows.map((it) => [textIn(it, "digest"), utf8ToBytes(textIn(it, "process"))]));
  return ({ terms }) => {
    const version = files.size === 0 ? undefined : ctx.get(designVersions, terms.version);
    return (version?.processDigest && processOf(version, files.get(bytesToHex(version.processDigest)))) ?? [];
  };
}

/** The first step after the unit's job that has no record. */
export function nextStep(
  ctx: InboxContext,
  steps: readonly ProcessStep[],
  unit: Unit & { readonly id: Id<"unit"> },
): ProcessStep | undefined {
  if (steps.every((it) => it.by === "machine") || unit.seq > PROCESS_EVENTS_MAX) return undefined;
  const events = Array.from({ length: unit.seq }, (_, seq) => {
    const stored = ctx.require(unitEvents, { unit: unit.id, seq });
    const event = decodeStored(threadEventSchema, stored.event, unitEvents.name);
    return { kind: event.kind, disclosed: { event } };
  });
  return compareProcess(steps, { unit, events, job: undefined }).find((it) => it.status === "missing")?.step;
}
