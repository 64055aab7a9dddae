import type { AnyTask } from "@touchmark/tasks";
import { bestMatches, isTaskFor, isTaskForStaff } from "@touchmark/tasks/forms";
import { useMe, useWorkplace } from "../account/account.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";

/** The pages of the tasks that need a value from the browser, such as a new key, and so have no default form. */
export const TASK_PAGES: Readonly<Record<string, string>> = {
  "channel.create": "/channels",
  "channel.join": "/channels",
  "file.download": "/files",
  "production.machine.create": "/workshop",
  "production.machine.rotate": "/workshop",
  "production.machine.accept": "/workshop",
  "unit.code.check": "/labels",
  "unit.code.create": "/labels",
  "unit.seal.create": "/workshop/seals",
  "participant.rotate": "/account",
  "participant.session.create": "/account",
  "participant.staff.appoint": "/account/staff",
  "participant.set-recovery-key": "/account",
};

export function taskPath({ name }: AnyTask): string {
  return TASK_PAGES[name] ?? `/tasks/${name}`;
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
