import { ROLES, type Role, registry, roleCovers, type StaffRole } from "@touchmark/state";
import type { AnyTask } from "../runtime/task-runner.ts";

/** A company that has only these roles oversees the trade of others. */
const OVERSEERS: readonly Role[] = [
  "registrar",
  "standards",
  "certifier",
  "auditor",
  "arbiter",
  "issuer",
  "attestor",
];

/** `traits` are the company's roles, and the other words of an `audience` that apply to it. */
export function isTaskFor({ audience }: Pick<AnyTask, "audience">, traits: readonly string[]): boolean {
  if (audience !== undefined) return audience.some((it) => traits.includes(it));
  const roles = ROLES.filter((it) => traits.includes(it));
  return traits.includes("verified") && (roles.length === 0 || roles.some((it) => !OVERSEERS.includes(it)));
}

/** Whether the roles allow the task, alone or with an approval. Without roles, the company itself acts. */
export function isTaskForStaff(
  { operations, offeredWith = operations[0] }: AnyTask,
  roles: readonly (StaffRole | "auditor")[] | undefined,
): boolean {
  if (roles === undefined) return true;
  const staffRoles = roles.filter((it) => it !== "auditor");
  return offeredWith !== undefined && roleCovers(staffRoles, offeredWith);
}

/** I-5: whether a suspended company can do any of the task's work. */
export function isTaskForSuspended({ operations }: AnyTask): boolean {
  return operations.length === 0 || operations.some((it) => registry.operation(it).alwaysAllowed === true);
}
