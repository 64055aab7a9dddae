import type { Op } from "../../../src/modules/all.ts";
import type { Deed, Scheme } from "./book.ts";
import type { Bodies } from "./goods.ts";
import { type Effect, needOpener, type OpOf } from "./money.ts";
import { show } from "./names.ts";

/** what it is by the clock, whether or not a timer has said so. */
function statusAt({ status, lapsesAt, to }: Scheme, now: bigint): Scheme["status"] {
  if (status === "APPLIED" && now > lapsesAt) return "LAPSED";
  return (status === "ACTIVE" || status === "SUSPENDED") && now > to ? "ENDED" : status;
}

/** so much of it, by its producer, for these goods, now. */
export function needCapacity(
  deed: Deed,
  id: string,
  goods: { readonly class: string; readonly unit: string },
  quantity: bigint,
): Effect {
  const programme = deed.book.programmes.get(id);
  deed.need(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return undefined;
  const status = statusAt(programme, deed.now);
  deed.need(programme.producer === deed.acting, "NOT_YOURS");
  deed.need(programme.class === goods.class && programme.unit === goods.unit, "PROGRAMME_MISMATCH");
  deed.need(deed.now >= programme.from && status !== "ENDED", "NOT_IN_PERIOD");
  deed.need(status === "ACTIVE" || status === "ENDED", "WRONG_STATUS");
  const used = programme.used + quantity;
  deed.need(used <= programme.capacity, "CAPACITY_EXCEEDED");
  return () => void deed.book.programmes.set(id, { ...programme, used });
}

function apply(deed: Deed, op: OpOf<"programme.apply">): Effect {
  const { acting: producer = "", now, book } = deed;
  const { unit, from, to } = op;
  const [standard, capacity] = [show(op.standard), BigInt(op.capacity)];
  const longest = deed.parameter("programmeMax");
  const term = now + deed.parameter("applicationTerm");
  const lapsesAt = term < to ? term : to;
  needOpener(deed);
  deed.need(capacity > 0n, "QUANTITY_ZERO");
  deed.need(from < to && to <= from + longest && from <= now + longest, "DEADLINE_OUT_OF_BOUNDS");
  deed.need(lapsesAt > now, "DEADLINE_PASSED");
  return () => {
    const id = deed.newId("prog");
    const asked = { producer, standard, class: op.class, unit, capacity, from, to, lapsesAt };
    const rest = { used: 0n, certifier: undefined, suspendedBy: undefined, status: "APPLIED" } as const;
    book.programmes.set(id, { ...asked, ...rest });
    book.setAlarm("programme.lapses", lapsesAt, id);
    deed.tell("programme.applied", { programme: id, ...asked });
  };
}

function certify(deed: Deed, op: OpOf<"programme.certify">): Effect {
  const { book, acting: certifier } = deed;
  const id = show(op.programme);
  const programme = book.programmes.get(id);
  deed.need(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return undefined;
  deed.need(statusAt(programme, deed.now) === "APPLIED", "WRONG_STATUS");
  deed.need(programme.to > deed.now, "DEADLINE_PASSED");
  return () => {
    book.programmes.set(id, { ...programme, certifier, status: "ACTIVE" });
    book.stopAlarm("programme.lapses", id);
    book.setAlarm("programme.ends", programme.to, id);
    deed.tell("programme.certified", { programme: id, certifier, audit: op.audit });
  };
}

type Decision = OpOf<"programme.amend" | "programme.suspend" | "programme.reinstate" | "programme.revoke">;

/** Steps of the one who certified it, or of the body above. */
function decide(deed: Deed, op: Decision, bodies: Bodies): Effect {
  const { acting: by, book } = deed;
  const id = show(op.programme);
  const programme = book.programmes.get(id);
  deed.need(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return undefined;
  const isCertifier = programme.certifier === by;
  deed.need(isCertifier || bodies.get(programme.standard) === by, "NOT_YOURS");
  const status = statusAt(programme, deed.now);
  const put = (changes: Partial<Scheme>) => void book.programmes.set(id, { ...programme, ...changes });
  switch (op.kind) {
    case "programme.amend": {
      const capacity = BigInt(op.capacity);
      const isMore = capacity > programme.capacity;
      deed.need(status === "ACTIVE" || status === "SUSPENDED", "WRONG_STATUS");
      deed.need(capacity >= programme.used, "CAPACITY_BELOW_USED");
      deed.need(!isMore || op.audit !== undefined, "AUDIT_MISSING");
      return () => {
        put({ capacity });
        deed.tell("programme.amended", { programme: id, by, capacity, audit: isMore ? op.audit : undefined });
      };
    }
    case "programme.suspend": {
      const isTakeover = status === "SUSPENDED" && !isCertifier && programme.suspendedBy !== by;
      deed.need(status === "ACTIVE" || isTakeover, "WRONG_STATUS");
      return () => {
        put({ suspendedBy: by, status: "SUSPENDED" });
        deed.tell("programme.suspended", { programme: id, by, reason: op.reason });
      };
    }
    case "programme.reinstate":
      deed.need(status === "SUSPENDED", "WRONG_STATUS");
      deed.need(!isCertifier || programme.suspendedBy === by, "NOT_YOURS");
      return () => {
        put({ suspendedBy: undefined, status: "ACTIVE" });
        deed.tell("programme.reinstated", { programme: id, by });
      };
    case "programme.revoke":
      deed.need(status === "ACTIVE" || status === "SUSPENDED", "WRONG_STATUS");
      return () => {
        put({ status: "REVOKED" });
        book.stopAlarm("programme.ends", id);
        deed.tell("programme.revoked", { programme: id, by, reason: op.reason });
      };
  }
}

/** What an operation on programmes asks of times, capacity and status, and does. */
export function programmeEffect(deed: Deed, op: Op, bodies: Bodies): Effect | "other" {
  switch (op.kind) {
    case "programme.apply":
      return apply(deed, op);
    case "programme.certify":
      return certify(deed, op);
    case "programme.amend":
    case "programme.suspend":
    case "programme.reinstate":
    case "programme.revoke":
      return decide(deed, op, bodies);
    default:
      return "other";
  }
}

/** A programme's time is over, or that of the application for it. */
export function ringProgramme(deed: Deed, kind: "programme.lapses" | "programme.ends", id: string): void {
  const programme = deed.book.programmes.get(id);
  deed.need(programme !== undefined, "NOT_FOUND");
  if (programme === undefined) return;
  const isLapse = kind === "programme.lapses";
  deed.book.programmes.set(id, { ...programme, status: isLapse ? "LAPSED" : "ENDED" });
  deed.tell(isLapse ? "programme.lapsed" : "programme.ended", { programme: id });
}
