import {
  AUDIT_READS,
  type AuditArea,
  type Rights,
  type RoleRights,
  STAFF_READS,
  type StaffArea,
  type StaffRole,
  staffAccess,
} from "@touchmark/engine";
import { catalog, derived } from "../records/all.ts";
import { registry } from "./ledger.ts";

/** Whether any of the roles may send the operation, alone or with an approval. */
export function roleCovers(roles: readonly StaffRole[], operation: string): boolean {
  return staffAccess(roles, registry.operation(operation).rights) !== "denied";
}

/** The names of the operations in a session class. */
export function sessionOperations(session: Rights["session"]): readonly string[] {
  return registry.operations.filter((it) => it.rights.session === session).map((it) => it.name);
}

function combined(parts: readonly (Partial<RoleRights> | undefined)[]): RoleRights {
  return { reads: parts.flatMap((it) => it?.reads ?? []), events: parts.flatMap((it) => it?.events ?? []) };
}

/** A node checks these rights for every record that it serves. There is one entry for each set of areas. */
const rightsByAreas = derived(() => new Map<string, RoleRights>());

function rightsIn(areas: readonly StaffArea[]): RoleRights {
  const distinct = [...new Set(areas)].sort((a, b) => (a < b ? -1 : 1));
  const key = distinct.join();
  const rights =
    rightsByAreas().get(key) ??
    combined(distinct.flatMap((area) => catalog.manifests.map((it) => it.staffAreas?.[area])));
  rightsByAreas().set(key, rights);
  return rights;
}

/** I-20: the records and events that a staff member with these roles may read. */
export function rightsOf(roles: readonly StaffRole[]): RoleRights {
  return rightsIn(roles.flatMap((it) => STAFF_READS[it]));
}

/** I-29: an auditor's rights, added to those that it has as a staff member. */
export function auditRights(areas: readonly AuditArea[], staff: RoleRights | undefined): RoleRights {
  return combined([staff, rightsIn(areas.flatMap((it) => AUDIT_READS[it]))]);
}
