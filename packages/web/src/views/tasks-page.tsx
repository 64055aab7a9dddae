/** Every task, with its default form. */

import { InputError } from "@touchmark/client";
import type { AnyTask, TaskReport } from "@touchmark/tasks";
import { DOMAINS, findTask } from "@touchmark/tasks/domains";
import { SearchX } from "lucide-preact";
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
import { EmptyCard, Loaded } from "../ui/states.tsx";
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

function TaskItem({ task }: { readonly task: AnyTask }) {
  return (
    <li>
      <a href={TASK_PAGES[task.name] ?? `/tasks/${task.name}`}>{task.title}</a> <Badge>{nounOf(task)}</Badge>
      <p class="muted small">{task.summary}.</p>
    </li>
  );
}

export function TasksPage() {
  const [[search, setSearch], load] = [useState(""), useLoad(readDomains, [])];
  const isSearching = search !== "";
  const words = search.toLowerCase().split(" ");
  const matches = (it: AnyTask) =>
    words.every((word) => `${it.name} ${it.title} ${it.summary}`.toLowerCase().includes(word));
  return (
    <Page title="All tasks" description="Everything that a participant can do on this network." narrow>
      <TextField label="Search tasks" type="search" value={search} onChange={setSearch} />
      <Loaded load={load}>
        {(domains) => {
          const found = domains
            .map((it) => ({ ...it, tasks: it.tasks.filter(matches) }))
            .filter((it) => it.tasks.length > 0);
          if (found.length === 0) return <EmptyCard icon={SearchX} title="No task matches your search" />;
          return (
            <Card>
              {found.map(({ title, tasks }) => (
                <Disclosure
                  key={`${title} ${isSearching}`}
                  summary={`${title} (${tasks.length})`}
                  startsOpen={isSearching}
                  keepsContent
                >
                  <ul class="items disclosed">
                    {tasks.map((it) => (
                      <TaskItem key={it.name} task={it} />
                    ))}
                  </ul>
                </Disclosure>
              ))}
            </Card>
          );
        }}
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
  const [lead = "", ...paragraphs] = task.details?.split("\n\n") ?? [];
  return (
    <Page title={task.title} description={`${task.summary}. ${lead}`} back={BACK} narrow>
      {paragraphs.length > 0 && (
        <Disclosure summary="More details">
          <div class="stack-tight">
            {paragraphs.map((it) => (
              <p key={it}>{it}</p>
            ))}
          </div>
        </Disclosure>
      )}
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
