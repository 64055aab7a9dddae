import type { Op } from "../../../../src/modules/all.ts";
import { show } from "../encoding.ts";
import type { ModelProgramme, OracleContext } from "../model.ts";
import type { StandardsBodies } from "./lots.ts";
import { checkNotClosed, type Effect, type OpOf } from "./payments.ts";

/** the status at this time, whether or not the timer has run. */
function statusAt({ status, lapsesAt, to }: ModelProgramme, now: bigint): ModelProgramme["status"] {
  if (status === "APPLIED" && now > lapsesAt) return "LAPSED";
  return (status === "ACTIVE" || status === "SUSPENDED") && now > to ? "ENDED" : status;
}

/** checks that the acting producer can register this quantity under the programme now. */
export function checkCapacity(
  ctx: OracleContext,
  id: string,
  material: { readonly class: string; readonly unit: string },
  quantity: bigint,
): Effect {
  const programme = ctx.model.programmes.get(id);
  ctx.check(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return undefined;
  const status = statusAt(programme, ctx.now);
  ctx.check(programme.producer === ctx.acting, "NOT_YOURS");
  ctx.check(programme.class === material.class && programme.unit === material.unit, "PROGRAMME_MISMATCH");
  ctx.check(ctx.now >= programme.from && status !== "ENDED", "NOT_IN_PERIOD");
  ctx.check(status === "ACTIVE" || status === "ENDED", "WRONG_STATUS");
  const used = programme.used + quantity;
  ctx.check(used <= programme.capacity, "CAPACITY_EXCEEDED");
  return () => void ctx.model.programmes.set(id, { ...programme, used });
}

function apply(ctx: OracleContext, op: OpOf<"programme.apply">): Effect {
  const { acting: producer = "", now, model } = ctx;
  const { unit, from, to } = op;
  const [standard, capacity] = [show(op.standard), BigInt(op.capacity)];
  const maxTerm = ctx.parameter("programmeMax");
  const applicationDeadline = now + ctx.parameter("applicationTerm");
  const lapsesAt = applicationDeadline < to ? applicationDeadline : to;
  checkNotClosed(ctx);
  ctx.check(capacity > 0n, "QUANTITY_ZERO");
  ctx.check(from < to && to <= from + maxTerm && from <= now + maxTerm, "DEADLINE_OUT_OF_BOUNDS");
  ctx.check(lapsesAt > now, "DEADLINE_PASSED");
  return () => {
    const id = ctx.newId("prog");
    const application = { producer, standard, class: op.class, unit, capacity, from, to, lapsesAt };
    const rest = { used: 0n, certifier: undefined, suspendedBy: undefined, status: "APPLIED" } as const;
    model.programmes.set(id, { ...application, ...rest });
    model.setTimer("programme.lapses", lapsesAt, id);
    ctx.emit("programme.applied", { programme: id, ...application });
  };
}

function certify(ctx: OracleContext, op: OpOf<"programme.certify">): Effect {
  const { model, acting: certifier } = ctx;
  const id = show(op.programme);
  const programme = model.programmes.get(id);
  ctx.check(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return undefined;
  ctx.check(statusAt(programme, ctx.now) === "APPLIED", "WRONG_STATUS");
  ctx.check(programme.to > ctx.now, "DEADLINE_PASSED");
  ctx.check(model.assessors.has(`${programme.producer} ${certifier}`), "NOT_APPOINTED");
  return () => {
    model.programmes.set(id, { ...programme, certifier, status: "ACTIVE" });
    model.cancelTimer("programme.lapses", id);
    model.setTimer("programme.ends", programme.to, id);
    ctx.emit("programme.certified", { programme: id, certifier, audit: op.audit });
  };
}

type Decision = OpOf<"programme.amend" | "programme.suspend" | "programme.reinstate" | "programme.revoke">;

/** Operations by the programme's certifier or standards body. */
function decide(ctx: OracleContext, op: Decision, bodies: StandardsBodies): Effect {
  const { acting: by, model } = ctx;
  const id = show(op.programme);
  const programme = model.programmes.get(id);
  ctx.check(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return undefined;
  const isCertifier = programme.certifier === by;
  ctx.check(isCertifier || bodies.get(programme.standard) === by, "NOT_YOURS");
  const status = statusAt(programme, ctx.now);
  const put = (changes: Partial<ModelProgramme>) =>
    void model.programmes.set(id, { ...programme, ...changes });
  switch (op.kind) {
    case "programme.amend": {
      const capacity = BigInt(op.capacity);
      const isIncrease = capacity > programme.capacity;
      ctx.check(status === "ACTIVE" || status === "SUSPENDED", "WRONG_STATUS");
      ctx.check(capacity >= programme.used, "CAPACITY_BELOW_USED");
      ctx.check(!isIncrease || op.audit !== undefined, "AUDIT_MISSING");
      return () => {
        put({ capacity });
        ctx.emit("programme.amended", {
          programme: id,
          by,
          capacity,
          audit: isIncrease ? op.audit : undefined,
        });
      };
    }
    case "programme.suspend": {
      const isTakeover = status === "SUSPENDED" && !isCertifier && programme.suspendedBy !== by;
      ctx.check(status === "ACTIVE" || isTakeover, "WRONG_STATUS");
      return () => {
        put({ suspendedBy: by, status: "SUSPENDED" });
        ctx.emit("programme.suspended", { programme: id, by, reason: op.reason });
      };
    }
    case "programme.reinstate":
      ctx.check(status === "SUSPENDED", "WRONG_STATUS");
      ctx.check(!isCertifier || programme.suspendedBy === by, "NOT_YOURS");
      return () => {
        put({ suspendedBy: undefined, status: "ACTIVE" });
        ctx.emit("programme.reinstated", { programme: id, by });
      };
    case "programme.revoke":
      ctx.check(status === "ACTIVE" || status === "SUSPENDED", "WRONG_STATUS");
      return () => {
        put({ status: "REVOKED" });
        model.cancelTimer("programme.ends", id);
        ctx.emit("programme.revoked", { programme: id, by, reason: op.reason });
      };
  }
}

export function programmeEffect(ctx: OracleContext, op: Op, bodies: StandardsBodies): Effect | "other" {
  switch (op.kind) {
    case "assessor.appoint":
      ctx.check(ctx.acting !== show(op.assessor), "SAME_PARTY");
      return () => void ctx.model.assessors.add(`${ctx.acting} ${show(op.assessor)}`);
    case "assessor.dismiss": {
      const pair = `${ctx.acting} ${show(op.assessor)}`;
      ctx.check(ctx.model.assessors.has(pair), "WRONG_STATUS");
      return () => void ctx.model.assessors.delete(pair);
    }
    case "programme.apply":
      return apply(ctx, op);
    case "programme.certify":
      return certify(ctx, op);
    case "programme.amend":
    case "programme.suspend":
    case "programme.reinstate":
    case "programme.revoke":
      return decide(ctx, op, bodies);
    default:
      return "other";
  }
}

export function expireProgramme(
  ctx: OracleContext,
  kind: "programme.lapses" | "programme.ends",
  id: string,
): void {
  const programme = ctx.model.programmes.get(id);
  ctx.check(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return;
  const isLapse = kind === "programme.lapses";
  ctx.model.programmes.set(id, { ...programme, status: isLapse ? "LAPSED" : "ENDED" });
  ctx.emit(isLapse ? "programme.lapsed" : "programme.ended", { programme: id });
}
