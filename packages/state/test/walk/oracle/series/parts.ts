/** PT-1, PT-3, PT-4, BM-7: the oracle's model of parts. */
import { show } from "../encoding.ts";
import type { Model, OracleContext } from "../model.ts";
import { addPart } from "../modules/designs.ts";
import type { OpOf } from "../modules/payments.ts";

export function ownerOf(model: Model, version: string): string | undefined {
  return model.designOwners.get(model.versions.get(version)?.design ?? "");
}

export function unitOf(model: Model, version: string): string {
  return model.series.partUnits.get(version) ?? "pcs";
}

export function hasConsent({ model, acting }: OracleContext, version: string): boolean {
  const { partUnits, consents } = model.series;
  return (
    partUnits.has(version) &&
    (ownerOf(model, version) === acting || consents.get(`${version} ${acting}`) === true)
  );
}

/** Expects `code` if the acting company has used this name before. */
export function useName(ctx: OracleContext, name: readonly string[], code: string): void {
  const key = JSON.stringify([ctx.acting, ...name]);
  ctx.check(!ctx.model.series.names.has(key), code);
  ctx.model.series.names.add(key);
}

export function releaseName(ctx: OracleContext, name: readonly string[]): void {
  ctx.model.series.names.delete(JSON.stringify([ctx.acting, ...name]));
}

function checkOwnPart(ctx: OracleContext, version: string): void {
  ctx.check(ownerOf(ctx.model, version) === ctx.acting, "NOT_YOURS");
  ctx.check(ctx.model.series.partUnits.has(version), "WRONG_STATUS");
}

export function register(ctx: OracleContext, { parts, currency }: OpOf<"part.register">): void {
  for (const { number, revision, unit } of parts) {
    useName(ctx, ["part", number, revision], "PART_EXISTS");
    const version = addPart(ctx, ctx.acting ?? "", currency);
    ctx.model.series.partUnits.set(version, unit);
    ctx.model.series.families.set(version, `${ctx.acting} ${number}`);
  }
}

export function correct(ctx: OracleContext, op: OpOf<"part.correct">): void {
  const [{ model }, id] = [ctx, show(op.version)];
  checkOwnPart(ctx, id);
  const isUsed = [...model.lots.values(), ...model.jobs.values()].some((it) => it.version === id);
  ctx.check(!isUsed || op.unit === unitOf(model, id), "WRONG_STATUS");
  model.series.partUnits.set(id, op.unit);
}

/** DV-6 */
export function laterRevisions(model: Model, version: string): readonly string[] {
  const { families } = model.series;
  const all = [...families.keys()].filter((it) => families.get(it) === families.get(version));
  return all.slice(all.indexOf(version) + 1).filter((it) => unitOf(model, it) === unitOf(model, version));
}

export function approveDeviation(ctx: OracleContext, op: OpOf<"part.approveDeviation">): void {
  const [version, maker] = [show(op.version), show(op.maker)];
  checkOwnPart(ctx, version);
  ctx.check(maker !== ctx.acting, "SAME_PARTY");
  ctx.check(
    op.quantity === 0 || ctx.model.series.consents.get(`${version} ${maker}`) === true,
    "WRONG_STATUS",
  );
}

export function share(ctx: OracleContext, op: OpOf<"part.share">): void {
  ctx.check(show(op.with) !== ctx.acting, "SAME_PARTY");
  for (const version of op.versions.map(show)) {
    checkOwnPart(ctx, version);
    ctx.model.series.consents.set(`${version} ${show(op.with)}`, op.mayMake);
  }
}

export function map(ctx: OracleContext, op: OpOf<"part.map">): void {
  const { model, acting } = ctx;
  for (const { version, source } of op.mappings) {
    const part = show(version);
    checkOwnPart(ctx, part);
    if (source.kind !== "version") continue;
    const supplied = show(source.version);
    const before = model.series.mappings.get(`${acting} ${supplied}`);
    if (before === part) continue;
    ctx.check(before === undefined, "ALREADY_MAPPED");
    ctx.check(ownerOf(model, supplied) !== acting, "SAME_PARTY");
    ctx.check(unitOf(model, supplied) === unitOf(model, part), "PART_UNIT_MISMATCH");
    model.series.mappings.set(`${acting} ${supplied}`, part);
  }
}

export function unmap(ctx: OracleContext, { version, source }: OpOf<"part.unmap">): void {
  checkOwnPart(ctx, show(version));
  if (source.kind !== "version") return;
  const key = `${ctx.acting} ${show(source.version)}`;
  ctx.check(ctx.model.series.mappings.get(key) === show(version), "WRONG_STATUS");
  ctx.model.series.mappings.delete(key);
}

export function setBill(ctx: OracleContext, op: OpOf<"part.setBill">): void {
  const { versions, jobs } = ctx.model;
  const id = show(op.version);
  const version = versions.get(id);
  checkOwnPart(ctx, id);
  // I-33: the model does not know who wrote the bill.
  if (show(version?.bill) === show(op.lines)) return;
  ctx.check(![...jobs.values()].some((it) => it.version === id && it.isImport !== true), "BILL_FIXED");
  if (version !== undefined) versions.set(id, { ...version, bill: op.lines });
}
