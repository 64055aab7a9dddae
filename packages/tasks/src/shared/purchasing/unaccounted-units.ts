/** A receipt that reports a unit missing does not change the unit's record, so only its owner's node can say. */
import { listSerialStock, UNACCOUNTED_QUERY_UNITS_MAX } from "@touchmark/api";
import { withinRateLimit } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import type { Unit } from "@touchmark/state";
import { unlessUnindexed } from "../../declarations/read-fields.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";

interface NamedUnit {
  readonly id: string;
  readonly record: Unit;
}

function canBeUnaccounted({ status, isInTransit }: Unit): boolean {
  return (status === "MADE" || status === "LIVE") && !isInTransit;
}

/** The node's unproven answer. It leaves out the units of owners whose stock the caller cannot read. */
export async function findUnaccountedUnits(
  { api, signal }: TaskClient,
  named: readonly NamedUnit[],
): Promise<ReadonlySet<string>> {
  const candidates = named.filter((it) => canBeUnaccounted(it.record));
  const byOwner = Map.groupBy(candidates, ({ record }) => record.owner && idToText("acct", record.owner));

  const found = new Set<string>();
  for (const owned of byOwner.values()) {
    const owner = owned[0]?.record.owner;
    if (owner === undefined) continue;

    for (const some of batchesOf(owned, UNACCOUNTED_QUERY_UNITS_MAX)) {
      const query = { owner, unaccountedAmong: some.map((it) => it.id).join(), signal };
      const page = await withinRateLimit(() => api.call(listSerialStock, query)).catch(unlessUnindexed);
      for (const item of page?.items ?? []) found.add(item.record);
    }
  }
  return found;
}

interface Lookup {
  /** Emptied when the lookup starts. */
  readonly waiting: NamedUnit[];
  readonly result: Promise<ReadonlySet<string>>;
}

const lastLookups = new WeakMap<TaskClient, Lookup>();

/** Each row of a page reads its own state. A client runs one lookup at a time, and the waiting rows share the next. */
export async function isUnitUnaccounted(client: TaskClient, unit: NamedUnit): Promise<boolean> {
  let lookup = lastLookups.get(client);
  if (lookup === undefined || lookup.waiting.length === 0) {
    const waiting: NamedUnit[] = [];
    const previous = Promise.allSettled([lookup?.result]);
    lookup = { waiting, result: previous.then(() => findUnaccountedUnits(client, waiting.splice(0))) };
    lastLookups.set(client, lookup);
  }

  lookup.waiting.push(unit);
  return (await lookup.result).has(unit.id);
}
