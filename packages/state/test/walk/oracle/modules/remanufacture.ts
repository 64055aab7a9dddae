/** RM-1, RM-8: the oracle's model of remanufacturing quotas and royalties, and of recycling. */
import type { Op } from "../../../../src/modules/all.ts";
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import { coreEffect } from "./cores.ts";
import { payRoyalties } from "./jobs.ts";
import { addLot } from "./lots.ts";
import { checkDebit, createHold, type Effect, type OpOf } from "./payments.ts";
import { claimEffect } from "./warranties.ts";

function grant(ctx: OracleContext, op: OpOf<"licence.grantRemanufacture">): Effect {
  const { model, now: grantedAt } = ctx;
  const version = show(op.version);
  const { design = "", currency = "" } = model.versions.get(version) ?? {};
  ctx.check(model.designOwners.get(design) === ctx.acting, "NOT_YOURS");
  const terms = { version, grantee: show(op.grantee), quota: BigInt(op.quota), period: op.period, grantedAt };
  const royalty = { currency, amount: BigInt(op.royalty) };
  return () => void model.laterLife.grants.set(ctx.newId("licn"), { ...terms, royalty, uses: [] });
}

function remanufacture(ctx: OracleContext, op: OpOf<"unit.remanufacture">): Effect {
  const { model, now, acting: payer = "" } = ctx;
  const [id, unit] = [show(op.licence), show(op.unit)];
  const licence = model.laterLife.grants.get(id);
  ctx.check(licence !== undefined, "LICENCE_MISMATCH");
  if (licence === undefined) return undefined;
  const { version, grantee, quota, period, grantedAt, uses, royalty } = licence;
  ctx.check(grantee === payer, "NOT_YOURS");
  ctx.check(model.jobs.get(model.unitJobs.get(unit) ?? "")?.version === version, "LICENCE_MISMATCH");
  const periodOf = (time: bigint) => (time - grantedAt) / period;
  ctx.check(uses.filter((it) => periodOf(it) === periodOf(now)).length < quota, "REMANUFACTURE_QUOTA");
  const { currency, amount: left } = royalty;
  if (left > 0n) checkDebit(ctx, payer, currency, left);
  return () => {
    model.laterLife.grants.set(id, { ...licence, uses: [...uses, now] });
    if (left === 0n) return;
    const hold = createHold(ctx, {
      payer,
      currency,
      left,
      owner: { kind: "object", id: unit },
      until: undefined,
    });
    payRoyalties(ctx, hold, new Map([[version, left]]), 1n);
  };
}

function recycle(ctx: OracleContext, op: OpOf<"unit.recycle">): Effect {
  const { acting: owner = "", now } = ctx;
  const { shares, recycled } = ctx.model.laterLife;
  const id = show(op.unit);
  ctx.check(!recycled.has(id), "WRONG_STATUS");
  ctx.check(new Set(op.yields.map((it) => it.class)).size === op.yields.length, "DUPLICATE");
  for (const it of op.yields) {
    const share = shares.get(id)?.find((own) => own.class === it.class && own.in === it.in);
    ctx.check(it.quantity > 0, "QUANTITY_ZERO");
    ctx.check(it.quantity <= (share?.quantity ?? 0n), "YIELD_EXCEEDS_SHARE");
  }
  return () => {
    recycled.add(id);
    for (const { class: name, in: unit, quantity } of op.yields) {
      const dates = { producedAt: now, bestBefore: undefined };
      const fields = { class: name, unit, programme: undefined, ...dates, digest: show(op.digest) };
      const history = {
        producers: [owner],
        suppliers: ctx.model.namingConsents.get(owner) ? [owner] : [],
        parents: [],
        certificates: [],
      };
      const lot = addLot(ctx, BigInt(quantity), {
        ...fields,
        ...history,
        owner,
        recycledBps: 10_000n,
        recycledFrom: id,
      });
      ctx.emit("lot.registered", { lot, owner, quantity, ...fields });
    }
  };
}

export function laterLifeEffect(ctx: OracleContext, op: Op): Effect | "other" {
  if (op.kind === "licence.grantRemanufacture") return grant(ctx, op);
  if (op.kind === "unit.remanufacture") return remanufacture(ctx, op);
  if (op.kind === "unit.recycle") return recycle(ctx, op);
  return op.kind.startsWith("core.") ? coreEffect(ctx, op) : claimEffect(ctx, op);
}
