/** A unit's condition, warranties and recycled content, from the entries of an open passport. */
import type { Id, Nanos } from "@touchmark/core";
import {
  type Keyspace,
  type RecycledShare,
  recycledContent,
  type UnitCondition,
  unhonouredWarranties,
  unitConditions,
  unitWarranties,
  type Warranty,
} from "@touchmark/state";

const WORK = ["remanufactured", "reconditioned", "repaired", "recycled"] as const;

export interface LaterLifeWork<Party> {
  readonly label: UnitCondition["label"];
  readonly by: Party;
  readonly at: Nanos;
}

export interface LaterLifeWarranty<Party> extends Omit<Warranty, "warrantor" | "arbiter" | "pausedBefore"> {
  readonly warrantor: Party;
  readonly arbiter: Party | undefined;
  /** How many of the warrantor's warranties, on any unit, have an unhonoured claim. */
  readonly warrantorUnhonoured: number;
}

export interface LaterLife<Party> {
  /** Undefined for a unit in its original condition. */
  readonly label: UnitCondition["label"] | undefined;
  /** The latest work of each kind, newest first. */
  readonly work: readonly LaterLifeWork<Party>[];
  /** Newest first. They may have ended. */
  readonly warranties: readonly LaterLifeWarranty<Party>[];
  readonly recycledContent: readonly RecycledShare[];
}

/** `get` must prove every entry and every absence. `partyOf` describes a participant. */
export async function readLaterLife<Party>(
  get: <K, V>(space: Keyspace<K, V>, key: K) => Promise<V | undefined>,
  partyOf: (id: Id<"acct">) => Promise<Party>,
  unit: Id<"unit">,
): Promise<LaterLife<Party>> {
  const [condition, issued, content] = await Promise.all([
    get(unitConditions, unit),
    get(unitWarranties, unit),
    get(recycledContent, unit),
  ]);
  const done = WORK.flatMap((label) => {
    const it = condition?.[label];
    return it === undefined ? [] : [{ ...it, label }];
  }).sort((a, b) => Number(b.at - a.at));
  const describe = async ({ pausedBefore: _, ...it }: Warranty): Promise<LaterLifeWarranty<Party>> => {
    const [warrantor, arbiter, warrantorUnhonoured = 0] = await Promise.all([
      partyOf(it.warrantor),
      it.arbiter && partyOf(it.arbiter),
      get(unhonouredWarranties, it.warrantor),
    ]);
    return { ...it, warrantor, arbiter, warrantorUnhonoured };
  };
  const [work, warranties] = await Promise.all([
    Promise.all(done.map(async (it) => ({ ...it, by: await partyOf(it.by) }))),
    Promise.all((issued?.warranties ?? []).toReversed().map(describe)),
  ]);
  return { label: condition?.label, work, warranties, recycledContent: content ?? [] };
}

/** For example "37.5% recycled PLA". @beta */
export function recycledShareText({ class: material, bps }: RecycledShare): string {
  return `${bps / 100}% recycled ${material}`;
}
