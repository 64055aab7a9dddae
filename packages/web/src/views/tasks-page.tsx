/** Every task, with its default form. */

import { InputError } from "@touchmark/client";
import type { AnyTask, TaskReport } from "@touchmark/tasks";
import { DOMAINS, findTask } from "@touchmark/tasks/domains";
import { useState } from "preact/hooks";
import { useRoute } from "preact-iso";
import { SignedIn } from "../account/signed-in.tsx";
import { useLoad } from "../network/use-load.ts";
import { recordHref } from "../records/ids.ts";
import { TaskForm } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";
import { TASK_PAGES } from "./task-pages.ts";

const BACK = { href: "/tasks", label: "All tasks" };

function readDomains() {
  return Promise.all(Object.values(DOMAINS).map(async ({ title, load }) => ({ title, tasks: await load() })));
}

/** For example "receivable" for "finance.receivable.sell". It tells apart tasks that have the same title. */
function nounOf({ name }: AnyTask): string {
  const words = name.split(".").slice(0, -1);
  return words.findLast((it) => it !== "create") ?? "";
}

function TaskList({
  title,
  tasks,
  isOpen,
}: {
  readonly title: string;
  readonly tasks: readonly AnyTask[];
  readonly isOpen: boolean;
}) {
  if (tasks.length === 0) return null;
  return (
    <Card>
      <Disclosure key={isOpen} summary={`${title} (${tasks.length})`} startsOpen={isOpen} keepsContent>
        <ul class="items disclosed">
          {tasks.map((it) => (
            <li key={it.name}>
              <a href={TASK_PAGES[it.name] ?? `/tasks/${it.name}`}>{it.title}</a> <Badge>{nounOf(it)}</Badge>
              <p class="muted small">{it.summary}.</p>
            </li>
          ))}
        </ul>
      </Disclosure>
    </Card>
  );
}

export function TasksPage() {
  const [[search, setSearch], load] = [useState(""), useLoad(readDomains, [])];
  const words = search.toLowerCase().split(" ");
  const matches = (it: AnyTask) =>
    words.every((word) => `${it.name} ${it.title} ${it.summary}`.toLowerCase().includes(word));
  return (
    <Page title="All tasks" description="Everything that a participant can do on this network." narrow>
      <TextField label="Search tasks" type="search" value={search} onChange={setSearch} />
      <Loaded load={load}>
        {(domains) =>
          domains.map((it) => (
            <TaskList
              key={it.title}
              title={it.title}
              tasks={it.tasks.filter(matches)}
              isOpen={search !== ""}
            />
          ))
        }
      </Loaded>
    </Page>
  );
}

function ReportView({ report: { message, fields = {} } }: { readonly report: TaskReport }) {
  const show = (text: string) =>
    /^[a-z]+1[a-z0-9]{38}$/.test(text) ? <a href={recordHref(text)}>{text}</a> : text;
  const items = Object.entries(fields).map(
    ([name, value]) =>
      [
        capitalize(name),
        value !== undefined && show(typeof value === "string" ? value : JSON.stringify(value)),
      ] as const,
  );
  return (
    <Card>
      <Notice tone="success">{message}</Notice>
      <Details items={items} />
    </Card>
  );
}

function LoadedTask({ task }: { readonly task: AnyTask }) {
  const [{ query }, [report, setReport]] = [useRoute(), useState<TaskReport>()];
  const page = TASK_PAGES[task.name];
  // A file control cannot show a preset that a link has chosen.
  const initial = Object.fromEntries(
    Object.entries(query).filter(([name]) => task.input[name]?.kind.control.kind !== "file"),
  );
  const form = () => (
    <Card>
      {page === undefined ? (
        <TaskForm task={task} initial={initial} onDone={setReport} />
      ) : (
        <a href={page}>This task has its own page.</a>
      )}
    </Card>
  );
  return (
    <Page title={task.title} description={`${task.summary}. ${task.details ?? ""}`} back={BACK} narrow>
      {report === undefined ? <SignedIn to="do this">{form}</SignedIn> : <ReportView report={report} />}
    </Page>
  );
}

export function TaskPage() {
  const name = useRoute().params["task"] ?? "";
  const read = async () => {
    const task = await findTask(name);
    if (task !== undefined) return task;
    throw new InputError(
      "there is no task at this address",
      "Check that you copied the whole link.",
      "NOT_FOUND",
    );
  };
  const load = useLoad(read, [name]);
  if (load.status === "done") return <LoadedTask task={load.value} />;
  return <PendingPage title="Task" back={BACK} load={load} />;
}
