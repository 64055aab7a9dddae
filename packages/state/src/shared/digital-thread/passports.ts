/**
 * U-24: a unit's result depends on its parts and its assemblies, but its label must not open their passports. The
 * ledger therefore copies problems up to the assemblies, and publishes an assembly's state under one-way handles.
 */
import { type Digest, equalBytes, type Id } from "@touchmark/core";
import { type ChainHasher, type Context, chainDigest, type Keyspace } from "@touchmark/engine";
import { assemblyCounters, unitUsage } from "../../records/meters.ts";
import { SEAL_PROBLEMS, type Seal, sealSlots, seals } from "../../records/seals.ts";
import {
  assemblyFlags,
  namingConsents,
  PART_PROBLEMS,
  type PartProblem,
  type PublicUnit,
  type Unit,
  units,
} from "../../records/units.ts";

/** There are two, because a restricted passport shows no usage. */
export function handlesOf(chain: ChainHasher, id: Id<"unit">) {
  return {
    flagHandle: chainDigest(chain, "assembly-flag", id),
    counterHandle: chainDigest(chain, "assembly-counters", id),
  };
}

/** N-162: the events that a chip's response can cause. */
export const CHALLENGE_EVENTS: readonly string[] = ["seal.proven", "seal.suspected", "seal.tampered"];

/** Lets the sender of a chip's response recognise it in a restricted passport, which has no txids. */
export function challengeHandle(chain: ChainHasher, txid: Digest): Digest {
  return chainDigest(chain, "challenge-handle", txid);
}

/** U-25: whether the readers of the assembly's details may learn the part's id, and so its maker. */
export function showsPart(ctx: Context, assembly: Unit, { passport, maker }: Unit): boolean {
  // The maker still reads the details after a sale, and must not learn its customer's other suppliers.
  if (assembly.passport === "restricted" && assembly.owner && equalBytes(assembly.owner, assembly.maker)) {
    return true;
  }
  return (
    passport === "open" && (equalBytes(maker, assembly.maker) || ctx.get(namingConsents, maker) === true)
  );
}

/** Updates the entries under the unit's handles. An entry that would tell its parts nothing is absent. */
export function publishAssembly(ctx: Context, id: Id<"unit">): void {
  const { children, flag, flagHandle, counterHandle } = ctx.require(units, id);
  const { meters = [], device, installedAt } = ctx.get(unitUsage, id) ?? {};
  const own = handlesOf(ctx.chain, id);
  const set = <V>(space: Keyspace<Digest, V>, key: Digest, hasContent: boolean, value: NoInfer<V>) => {
    if (children.length > 0 && (hasContent || flagHandle !== undefined)) ctx.put(space, key, value);
    else if (ctx.get(space, key) !== undefined) ctx.remove(space, key);
  };
  set(assemblyFlags, own.flagHandle, flag !== "none", { flag, flagHandle });
  set(assemblyCounters, own.counterHandle, meters.length > 0 || device !== undefined, {
    meters,
    device: device && { at: device.at, meters: device.meters.map(({ meter }) => ({ meter })) },
    installedAt,
    counterHandle,
  });
}

/** The problems of a unit and of every part inside it. */
export function problemsOf(ctx: Context, id: Id<"unit">, unit: Unit): readonly PartProblem[] {
  const statuses = (ctx.get(sealSlots, id) ?? []).map((it) => ctx.require(seals, it.seal).status);
  const found = [...unit.partProblems, ...ownProblemsOf(unit, statuses)];
  return PART_PROBLEMS.filter((it) => found.includes(it));
}

/** The problems of a unit whose bound seals have these statuses, without those of its parts. */
export function ownProblemsOf(unit: PublicUnit, statuses: readonly Seal["status"][]): readonly PartProblem[] {
  const { flag, compromisedSeal, unsealedSlots } = unit;
  const found: (string | undefined)[] = statuses.map((it) => SEAL_PROBLEMS[it]);
  if (flag !== "none") found.push(flag === "stolen" ? "FLAGGED_STOLEN" : "FLAGGED_LOST");
  if (unit.quality === "FAIL" || unit.isReworked) found.push("INSPECTION_FAILED");
  if (compromisedSeal !== undefined) {
    found.push(compromisedSeal.status === "SUSPECT" ? "SEAL_RETIRED_SUSPECT" : "SEAL_TAMPERED");
  }
  if (unsealedSlots.length > 0) found.push("SEAL_REMOVED");
  else if (statuses.length === 0) found.push("NO_SEAL");
  return PART_PROBLEMS.filter((it) => found.includes(it));
}
