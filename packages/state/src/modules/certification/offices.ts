/** Which participants hold an accreditation. */
import type { Id, Nanos } from "@touchmark/core";
import { type Context, hasRole, participants, refuse, type StateView } from "@touchmark/engine";
import {
  type Accreditation,
  accreditationHolders,
  accreditations,
  type Office,
} from "../../records/certification.ts";

/** the accreditation's status at `now`, even if its expiry timer has not run yet. */
export function accreditationStatus({ status, until }: Accreditation, now: Nanos): Accreditation["status"] {
  const isExpired = now > until && status !== "REVOKED";
  return isExpired ? "EXPIRED" : status;
}

/** The role needed for each kind of accreditation ("office"). A laboratory only has to be verified. */
const ROLE_BY_OFFICE = { certifier: "certifier", auditor: "auditor", lab: undefined } as const;

export function isEligibleFor(state: StateView, holder: Id<"acct">, office: Office, now: Nanos): boolean {
  const participant = state.get(participants, holder);
  const role = ROLE_BY_OFFICE[office];
  if (participant?.status !== "VERIFIED") return false;
  return role === undefined || hasRole(participant, role, now);
}

/** The accreditation under which the holder may act at `now`, if any. */
export function accreditationOf(
  state: StateView,
  key: Pick<Accreditation, "standard" | "holder" | "office">,
  now: Nanos,
): Id<"accr"> | undefined {
  const id = state.get(accreditationHolders, key);
  const record = id === undefined ? undefined : state.get(accreditations, id);
  if (record === undefined || accreditationStatus(record, now) !== "ACTIVE") return undefined;
  return isEligibleFor(state, key.holder, key.office, now) ? id : undefined;
}

/** The acting participant's accreditation for the first of `offices` it holds. Refuses if it has none. */
export function requireAccredited(
  ctx: Context,
  standard: Id<"stnd">,
  ...offices: readonly Office[]
): Id<"accr"> {
  for (const office of offices) {
    const id = accreditationOf(ctx, { standard, holder: ctx.acting, office }, ctx.now);
    if (id !== undefined) return id;
  }
  return refuse("NOT_ACCREDITED", { standard });
}
