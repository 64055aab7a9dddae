import { DOMAINS, loadTasks } from "@touchmark/importer/internal/catalog";
import type { AnyTask } from "@touchmark/tasks";
import { isTaskFor } from "@touchmark/tasks/internal/forms";
import { useMe } from "../account/account.ts";
import { findDeclared, isEnabled } from "../declarations/registry.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";
import { useIsPermitted } from "../tasks/permission.ts";

/** The path of the page that a domain declares for the task. Undefined if the task has the default form. */
export function ownPageOf(task: string): string | undefined {
  return findDeclared((it) => it.taskPages, task);
}

export function taskPath({ name }: AnyTask): string {
  return ownPageOf(name) ?? `/tasks/${name}`;
}

/** The user's traits, and whether a task suits the roles of the company and, for staff, the person's own. */
export function useTaskFilter() {
  const me = useMe();
  const isPermitted = useIsPermitted();
  const voter = useCached(
    "is operator",
    async (client) =>
      me?.isVerified === true && (await (await import("@touchmark/tasks/internal/overview")).isVoter(client)),
  );
  const traits: string[] = ["participant", ...(me?.roles ?? [])];
  if (me?.isVerified) traits.push("verified");
  if (valueOfLoad(voter)) traits.push("operator");
  return { traits, isMine: (task: AnyTask) => isTaskFor(task, traits) && isPermitted(task) };
}

/** The tasks of the enabled domains among these. */
export function useTasks(among: readonly string[] = Object.values(DOMAINS).map((it) => it.name)) {
  const domains = Object.values(DOMAINS).filter((it) => isEnabled(it.name) && among.includes(it.name));
  return useLoad(async () => (await Promise.all(domains.map(loadTasks))).flat(), [domains.length]);
}
