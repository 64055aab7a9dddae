/** Answers questions about rights from the declarations of the ledger's operations. */
import { type Rights, staffAccess } from "../store/rights.ts";
import type { StaffRole } from "../store/staff-roles.ts";
import { registry } from "./all.ts";

/** Whether any of the roles may send the operation, alone or with an approval. */
export function roleCovers(roles: readonly StaffRole[], operation: string): boolean {
  return staffAccess(roles, registry.operation(operation).rights) !== "denied";
}

/** The names of the operations in a session class. */
export function sessionOperations(session: Rights["session"]): readonly string[] {
  return registry.operations.filter((it) => it.rights.session === session).map((it) => it.name);
}
