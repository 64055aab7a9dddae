/** I-20: what each staff role may read for its company. Each operation declares the roles that may send it. */

/** Positions are part of the wire format. */
export const STAFF_ROLES = [
  "buyer",
  "production",
  "finance",
  "approver",
  "viewer",
  "warehouse",
  "quality",
  "administrator",
  "integration",
] as const;
export type StaffRole = (typeof STAFF_ROLES)[number];

/** I-31: the roles that a company can let an administrator grant. */
export const APPOINTABLE_ROLES: readonly StaffRole[] = STAFF_ROLES.filter(
  (it) => it !== "approver" && it !== "administrator" && it !== "integration",
);

export interface RoleRights {
  /** The private keyspaces in which the role reads what its company can read. */
  readonly reads: readonly string[];
  /** The same for events, by the first word of their names. */
  readonly events: readonly string[];
}

/** Each manifest assigns its private keyspaces and events to these areas. Staff cannot read the others. */
export type StaffArea =
  | "orders"
  | "bidding"
  /** Includes the records of files, but not their contents, which need a key. */
  | "goods"
  | "workshop"
  /** A buyer must know whether the company can pay, but needs no list of its payments. */
  | "funds"
  | "accounts"
  | "approvals"
  | "staff"
  /** The company's other records, except for its keys, its auditors and the secrets of its bank. */
  | "company";

export const STAFF_READS: Readonly<Record<StaffRole, readonly StaffArea[]>> = {
  buyer: ["orders", "bidding", "goods", "funds"],
  production: ["orders", "bidding", "goods", "workshop"],
  finance: ["orders", "funds", "accounts"],
  warehouse: ["orders", "goods", "workshop"],
  quality: ["orders", "goods", "workshop"],
  integration: ["orders", "bidding", "goods", "workshop", "funds", "accounts", "approvals", "company"],
  approver: ["orders", "bidding", "goods", "workshop", "funds", "accounts", "approvals"],
  viewer: ["orders", "bidding", "goods", "workshop", "funds", "accounts"],
  administrator: ["staff"],
};

/** I-29: the kinds of record that a company can show an auditor. Positions are part of the wire format. */
export const AUDIT_AREAS = ["production", "orders", "accounts"] as const;
export type AuditArea = (typeof AUDIT_AREAS)[number];

export const AUDIT_READS: Readonly<Record<AuditArea, readonly StaffArea[]>> = {
  production: ["goods", "workshop"],
  orders: ["orders", "bidding"],
  accounts: ["funds", "accounts"],
};
