import { DAILY_TASKS, groupTasks } from "@touchmark/tasks/internal/forms";
import { valueOfLoad } from "../network/use-load.ts";
import { ButtonLink } from "../ui/button.tsx";
import { taskPath, useTaskFilter, useTasks } from "../views/task-pages.ts";

const DAILY_DOMAINS = ["imports", "purchasing", "production", "recalls"];

/** The tasks of these steps are equally likely, so their buttons do not start the first. */
const PAGES: Readonly<Record<string, string>> = { Import: "/import", Correct: "/tasks?show=Correct" };

/** One button for each step of a factory's day that the user's roles allow. */
export function DailyTasks() {
  const tasks = valueOfLoad(useTasks(DAILY_DOMAINS)) ?? [];
  const { traits, isMine } = useTaskFilter();

  const groups = groupTasks(DAILY_TASKS, tasks.filter(isMine), traits);
  if (groups.length === 0) return null;
  return (
    <nav class="row" aria-label="Daily tasks">
      {groups.map(({ title, tasks: [first] }) => {
        const isUsual = DAILY_TASKS.some((it) => it.tasks[0] === first?.name);
        return (
          <ButtonLink
            key={title}
            href={PAGES[title] ?? (first && isUsual ? taskPath(first) : `/tasks?show=${title}`)}
          >
            {title}
          </ButtonLink>
        );
      })}
      <ButtonLink variant="quiet" href="/tasks">
        More tasks
      </ButtonLink>
    </nav>
  );
}
