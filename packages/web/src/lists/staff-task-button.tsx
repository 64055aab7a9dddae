import type { AnyTask } from "@touchmark/tasks";
import { isTaskForStaff } from "@touchmark/tasks/internal/forms";
import { useWorkplace } from "../account/account.ts";
import { TaskButton } from "../tasks/task-controls.tsx";

/** Several departments share a list. This button appears only if the user's staff roles allow its task. */
export function StaffTaskButton<T extends AnyTask>(
  props: Parameters<typeof TaskButton<T>>[0] & { readonly task: T },
) {
  return isTaskForStaff(props.task, useWorkplace()?.roles) ? <TaskButton<T> {...props} /> : null;
}
