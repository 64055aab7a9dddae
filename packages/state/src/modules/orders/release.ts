/**
 * what must be there before the buyer's money goes without the buyer's word (`release`), as far as it can be
 * there: inspections, certificates and seals before a unit leaves, the buyer's own proofs when it has arrived.
 */
import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { certificates, unitCertificates } from "../certification/records.ts";
import { readCertificate } from "../certification/standing.ts";
import { jobs } from "../fabrication/records.ts";
import { isIndependent } from "../identity/guards.ts";
import { lots } from "../materials/records.ts";
import type { Seal } from "../seals/records.ts";
import { hasReceiveProof, sealsOf, sealsReady } from "../seals/standing.ts";
import { units } from "../units/records.ts";
import { isHeldBy } from "../units/unit.ts";
import type { Order, Terms } from "./records.ts";

/** Why units can't leave yet: of these three the maker isn't to blame, of the rest it is. */
export type Obstacle = "inspection" | "activation" | "doubt" | "quality" | "seal" | "certificates";

const NOT_THE_MAKERS: ReadonlySet<Obstacle> = new Set(["inspection", "activation", "doubt"]);

export function obstaclesOf(ctx: Context, { terms, units: ids, status }: Order): ReadonlySet<Obstacle> {
  const found = new Set<Obstacle>();
  for (const id of ids) {
    if (status === "READY" && isWithInspector(ctx, id, terms)) found.add("inspection");
    if (terms.releaseInspection) {
      const { quality } = ctx.need(units, id);
      if (quality === "NONE") found.add("inspection");
      if (quality === "FAIL") found.add("quality");
    }
    const obstacle = sealObstacle(ctx, id, terms);
    if (obstacle !== undefined) found.add(obstacle);
  }
  if (terms.releaseCertificates && !areCertified(ctx, ids, terms)) found.add("certificates");
  return found;
}

/** It may have judged the units, and keep them all the same; not where it offers them back. */
function isWithInspector(ctx: Context, unit: Id<"unit">, { inspector, maker }: Terms): boolean {
  const record = ctx.need(units, unit);
  const isOfferedBack = record.offer !== undefined && equalBytes(record.offer.to, maker);
  return inspector !== undefined && isHeldBy(record, inspector) && !isOfferedBack;
}

function sealObstacle(ctx: Context, unit: Id<"unit">, terms: Terms): Obstacle | undefined {
  if (sealsReady(ctx, unit, terms)) return undefined;
  const seals = sealsOf(ctx, unit);
  if (seals.some((seal) => isDoubted(ctx, seal, terms.maker))) return "doubt";
  const awaitsInspector =
    terms.activation === "inspector" && seals.length > 0 && seals.every(({ status }) => isSound(status));
  return awaitsInspector ? "activation" : "seal";
}

/** By whomever, but for the maker's own: an issuer that calls its seals back must not make a maker lose its bond. */
function isDoubted(ctx: Context, { status, suspendedBy }: Seal, maker: Id<"acct">): boolean {
  return (
    status === "SUSPECT" || (suspendedBy !== undefined && isIndependent(ctx, suspendedBy, maker, ctx.now))
  );
}

function isSound(status: string): boolean {
  return status === "ACTIVE" || status === "BOUND";
}

/** whether all that keeps the units from leaving is what others owe the maker. */
export function isOnlyOthersFault(obstacles: ReadonlySet<Obstacle>): boolean {
  return obstacles.size > 0 && [...obstacles].every((it) => NOT_THE_MAKERS.has(it));
}

/** Whether the money goes without the buyer's word: all of `release` is met, by units that the buyer has. */
export function isEvidenceComplete(ctx: Context, id: Id<"ordr">, order: Order): boolean {
  const { terms, units: made, received } = order;
  const { releaseSeal, releaseInspection, releaseCertificates } = terms;
  if (!(releaseSeal || releaseInspection || releaseCertificates)) return false;
  if (received.length < made.length) return false;
  if (releaseSeal && !made.every((unit) => hasReceiveProof(ctx, unit, id))) return false;
  const obstacles = obstaclesOf(ctx, order);
  return !(obstacles.has("inspection") || obstacles.has("quality") || obstacles.has("certificates"));
}

/** Each unit has what is asked of units, and each lot that its job took has what is asked of lots. */
function areCertified(ctx: Context, ids: readonly Id<"unit">[], terms: Terms): boolean {
  const jobIds = distinct(ids.map((id) => ctx.need(units, id).job));
  const lotIds = distinct(jobIds.flatMap((job) => ctx.need(jobs, job).lots.map((it) => it.lot)));
  const papers = new Papers(ctx);
  return (
    ids.every((id) => papers.cover(ctx.get(unitCertificates, id) ?? [], terms.unitStandards)) &&
    lotIds.every((lot) => papers.cover(ctx.need(lots, lot).certificates, terms.lotStandards))
  );
}

function distinct<T extends Uint8Array>(ids: readonly T[]): readonly T[] {
  return [...new Map(ids.map((id) => [bytesToKey(id), id])).values()];
}

/** Certificates, each read once: 256 units may have come out of thousands of lots, which share most of theirs. */
class Papers {
  private readonly ctx: Context;
  private readonly read = new Map<string, string | undefined>();

  constructor(ctx: Context) {
    this.ctx = ctx;
  }

  cover(papers: readonly Id<"cert">[], standards: Terms["lotStandards"]): boolean {
    if (standards.length === 0) return true;
    const met = new Set(papers.map((id) => this.standardOf(id)));
    return standards.every((standard) => met.has(bytesToKey(standard)));
  }

  /** For which standard it is good now, if for any. */
  private standardOf(id: Id<"cert">): string | undefined {
    const { ctx, read } = this;
    const name = bytesToKey(id);
    if (!read.has(name)) {
      const isValid = readCertificate(ctx, id, ctx.now) === "VALID";
      read.set(name, isValid ? bytesToKey(ctx.need(certificates, id).standard) : undefined);
    }
    return read.get(name);
  }
}
