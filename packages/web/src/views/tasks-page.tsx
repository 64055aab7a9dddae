/** Every task, with its default form. */

import { InputError } from "@touchmark/client";
import type { AnyTask, TaskResult } from "@touchmark/tasks";
import { domainsOf, loadTasks } from "@touchmark/tasks/internal/domains";
import { withRecordNames } from "@touchmark/tasks/internal/forms";
import { SearchX } from "lucide-preact";
import { useState } from "preact/hooks";
import { useRoute } from "preact-iso";
import { useRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { isEnabled } from "../declarations/registry.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { NamedLink } from "../records/record-link.tsx";
import { TaskForm } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Checkbox, TextField } from "../ui/forms/fields.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { EmptyCard, Loaded } from "../ui/states.tsx";
import { humanize } from "../ui/text.ts";
import { DisabledPage } from "./disabled-page.tsx";
import { findTasks, ownPageOf, taskPath, useDomainTasks, useTaskFilter } from "./task-pages.ts";

const BACK = { href: "/tasks", label: "All tasks" };

/** For example "receivable" for "finance.receivable.sell". It tells apart tasks that have the same title. */
function nounOf({ name }: AnyTask): string {
  const words = name.split(".").slice(0, -1);
  return words.findLast((it) => it !== "create") ?? "";
}

function TaskItem({ task }: { readonly task: AnyTask }) {
  return (
    <li>
      <a href={taskPath(task)}>{task.title}</a> <Badge>{nounOf(task)}</Badge>
      <p class="muted small">{task.summary}.</p>
    </li>
  );
}

export function TasksPage() {
  const [[search, setSearch], load] = [useState(""), useDomainTasks()];
  const isSearching = search !== "";
  const [[showsAll, setShowsAll], isMine] = [useState(false), useTaskFilter()];
  return (
    <Page title="All tasks" description="What you can do with your roles." narrow>
      <TextField label="Search tasks" type="search" value={search} onChange={setSearch} />
      <Checkbox label="Include the tasks of other roles" value={showsAll} onChange={setShowsAll} />
      <Loaded load={load}>
        {(domains) => {
          const offered = domains.flatMap((it) => it.tasks).filter((it) => showsAll || isMine(it));
          const matches = findTasks(offered, search);
          const found = domains
            .map((it) => ({ ...it, tasks: matches.filter((task) => it.tasks.includes(task)) }))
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

function ReportView({ report: { message, details } }: { readonly report: TaskResult }) {
  const named = useRead((client) => withRecordNames(client, message), [message]);
  const show = (text: string) => (/^[a-z]+1[a-z0-9]{38}$/.test(text) ? <NamedLink id={text} /> : text);
  const items = Object.entries(details).map(
    ([name, value]) => [humanize(name), [value].flat().map((it) => <div key={it}>{show(it)}</div>)] as const,
  );
  return (
    <Card>
      <Notice tone="success">{valueOfLoad(named) ?? message}</Notice>
      <Details items={items} />
    </Card>
  );
}

function LoadedTask({ task }: { readonly task: AnyTask }) {
  const [{ query }, [report, setReport]] = [useRoute(), useState<TaskResult>()];
  const page = ownPageOf(task.name);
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
    for (const domain of domainsOf(name.split(".")[0] ?? "")) {
      const task = (await loadTasks(domain)).find((it) => it.name === name);
      if (task !== undefined) return { task, domain: domain.name };
    }
    throw new InputError(
      "there is no task at this address",
      "Check that you copied the whole link.",
      "NOT_FOUND",
    );
  };
  const load = useLoad(read, [name]);
  if (load.status !== "done") return <PendingPage title="Task" back={BACK} load={load} />;
  const { task, domain } = load.value;
  return isEnabled(domain) ? <LoadedTask key={name} task={task} /> : <DisabledPage domain={domain} />;
}
