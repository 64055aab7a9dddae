import type { AnyTask } from "@touchmark/tasks";
import { isTaskForStaff, isTaskForSuspended } from "@touchmark/tasks/internal/forms";
import { useMe, useWorkplace } from "../account/account.ts";

/** Whether the company's status and, for staff, the person's roles allow a task. */
export function useIsPermitted(): (task: AnyTask) => boolean {
  const me = useMe();
  const roles = useWorkplace()?.roles;
  return (task) => isTaskForStaff(task, roles) && (!me?.isSuspended || isTaskForSuspended(task));
}
