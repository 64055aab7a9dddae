import type { AnyTask } from "@touchmark/tasks";
import { bestMatches, isTaskFor, isTaskForStaff } from "@touchmark/tasks/forms";
import { useMe, useWorkplace } from "../account/account.ts";
import { findDeclared } from "../declarations/registry.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";

/** Undefined if the task has the default form. */
export function ownPageOf(task: string): string | undefined {
  return findDeclared((it) => it.taskPages, task);
}

export function taskPath({ name }: AnyTask): string {
  return ownPageOf(name) ?? `/tasks/${name}`;
}

export function findTasks(tasks: readonly AnyTask[], text: string): readonly AnyTask[] {
  return bestMatches(tasks, text, (it) => [it.title, it.name, it.summary]);
}

/** Whether a task suits the roles of the company and, for staff, the person's own. */
export function useTaskFilter(): (task: AnyTask) => boolean {
  const [me, staffRoles] = [useMe(), useWorkplace()?.roles];
  const voter = useCached(
    "is operator",
    async (client) =>
      me?.isVerified === true && (await (await import("@touchmark/tasks/overview")).isVoter(client)),
  );
  const traits: string[] = ["participant", ...(me?.roles ?? [])];
  if (me?.isVerified) traits.push("verified");
  if (valueOfLoad(voter)) traits.push("operator");
  return (task) => isTaskFor(task, traits) && isTaskForStaff(task, staffRoles);
}
