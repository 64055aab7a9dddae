/** The rights that each operation declares. There are no defaults, so an undecided right does not compile. */
import type { StaffRole } from "./staff-roles.ts";

/** L-8: the sessions that may sign an operation. The ledger itself checks only `by` and the session's scope. */
type SessionClass =
  /**
   * The browser's session lists it. No spending limit bounds an operation that gives away or destroys property,
   * grants a right, chooses a counterparty or decides a case, so those are not daily work.
   */
  | "daily"
  /** BK-11: the session of an issuer's server lists it. */
  | "bank"
  /** Only a session that was granted for this purpose lists it. */
  | "scoped"
  /** `by` excludes sessions, as it must for keys and governance. */
  | "never";

/**
 * I-21: what an operation costs a company when its staff sign it. Each text appears in the operations reference.
 * An approver signs as staff too, so everything that is counted also binds approvers.
 */
export type StaffCost =
  /** What the operation counts against the signer's limit and grants. */
  | { readonly counted: string }
  /** Why the company loses nothing. Counting money or an effect on goods is then a fault (L-50). */
  | { readonly none: string }
  /** Why no limit can measure the loss. Every role then needs an approval. */
  | { readonly approver: string };

export interface Rights {
  /**
   * I-20: the roles that may send the operation within their limit. A company's own systems decide about its goods
   * and documents, so `integration` needs no approval for those. Every API key of its server gets this role's rights.
   */
  readonly staff: readonly StaffRole[];
  /** The roles that may send it only with an approval. Its counted cost then binds the approver. */
  readonly withApproval?: readonly StaffRole[];
  readonly session: SessionClass;
  /**
   * L-57: whether it still works when the storage budget or quota is used up, as settlement, disputes, warnings and
   * revocations must. Programs would use up that reserve with frequent operations. Payments, sign-ins and inspections
   * are therefore "basic" and get half of it, a "renewal" of devices has its own share, and routine reports
   * get none.
   */
  readonly essential: boolean | "basic" | "renewal";
}

/** I-20: an operation needs no approval if any of the roles may send it alone. */
export function staffAccess(
  roles: readonly StaffRole[],
  { staff, withApproval }: Rights,
): "alone" | "withApproval" | "denied" {
  if (staff.some((it) => roles.includes(it))) return "alone";
  return withApproval?.some((it) => roles.includes(it)) ? "withApproval" : "denied";
}
