/** The user's common tasks, a search of all others, and the default form of each. */

import { InputError } from "@touchmark/client";
import type { AnyTask, TaskResult } from "@touchmark/tasks";
import { domainsOf, loadTasks } from "@touchmark/tasks/internal/domains";
import {
  COMMON_TASKS,
  findTasks,
  groupTasks,
  TASKS_SHOWN_MAX,
  withRecordNames,
} from "@touchmark/tasks/internal/forms";
import { SearchX } from "lucide-preact";
import { useState } from "preact/hooks";
import { useRoute } from "preact-iso";
import { useRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { isEnabled } from "../declarations/registry.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { NamedLink } from "../records/record-link.tsx";
import { SuggestedLink } from "../tasks/suggestions.tsx";
import { TaskForm } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Checkbox, TextField } from "../ui/forms/fields.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { EmptyCard, Loaded } from "../ui/states.tsx";
import { humanize } from "../ui/text.ts";
import { DisabledPage } from "./disabled-page.tsx";
import { ownPageOf, taskPath, useTaskFilter, useTasks } from "./task-pages.ts";
import "./tasks-page.css";

const BACK = { href: "/tasks", label: "Tasks" };

/** For example "receivable" for "finance.receivable.sell". It tells apart tasks that have the same title. */
function nounOf({ name }: AnyTask): string {
  const words = name.split(".").slice(0, -1);
  return words.findLast((it) => it !== "create") ?? "";
}

function TaskList({ tasks, hasNouns }: { readonly tasks: readonly AnyTask[]; readonly hasNouns?: boolean }) {
  return (
    <ul class="items">
      {tasks.map((task) => (
        <li key={task.name}>
          <a href={taskPath(task)}>{task.title}</a> {hasNouns && <Badge>{nounOf(task)}</Badge>}
          <p class="muted small">{task.summary}.</p>
        </li>
      ))}
    </ul>
  );
}

function FoundTasks({ tasks }: { readonly tasks: readonly AnyTask[] }) {
  if (tasks.length === 0) return <EmptyCard icon={SearchX} title="No task matches your search" />;
  return (
    <Card>
      <TaskList tasks={tasks.slice(0, TASKS_SHOWN_MAX)} hasNouns />
      {tasks.length > TASKS_SHOWN_MAX && (
        <p class="muted small">More tasks match. Add a word to find them.</p>
      )}
    </Card>
  );
}

export function TasksPage() {
  const [search, setSearch] = useState("");
  const [showsAll, setShowsAll] = useState(false);
  const load = useTasks();
  const { traits, isMine } = useTaskFilter();
  const only = useRoute().query["show"];
  const isSearching = search.trim() !== "";
  const common = (tasks: readonly AnyTask[]) => {
    const groups = groupTasks(COMMON_TASKS, tasks.filter(isMine), traits);
    const chosen = groups.filter((it) => it.title === only);
    if (groups.length === 0) return <EmptyCard icon={SearchX} title="Your roles have no common tasks" />;
    return (
      <div class="task-groups">
        {(chosen.length > 0 ? chosen : groups).map((it) => (
          <Card key={it.title} title={it.title}>
            <TaskList tasks={it.tasks} />
          </Card>
        ))}
      </div>
    );
  };
  return (
    <Page
      title="Tasks"
      description="The common tasks of your roles. Search for any other, or open the record that it is about."
      {...(only !== undefined && { back: BACK })}
    >
      <TextField
        label="Search tasks"
        type="search"
        example="Such as BOM, ship or stocktake"
        value={search}
        onChange={setSearch}
      />
      {isSearching && (
        <Checkbox label="Include the tasks of other roles" value={showsAll} onChange={setShowsAll} />
      )}
      <Loaded load={load}>
        {(tasks) =>
          isSearching ? (
            <FoundTasks tasks={findTasks(showsAll ? tasks : tasks.filter(isMine), search)} />
          ) : (
            common(tasks)
          )
        }
      </Loaded>
    </Page>
  );
}

function reportedValue(text: string) {
  if (/^[a-z]+1[a-z0-9]{38}$/.test(text)) return <NamedLink id={text} />;
  return text.startsWith("http") && URL.canParse(text) ? (
    <Copyable text={text} shown={`${new URL(text).origin}/…`} />
  ) : (
    text
  );
}

function ReportView({ report, onRestart }: { readonly report: TaskResult; readonly onRestart: () => void }) {
  const { message, details, next = [] } = report;
  const named = useRead((client) => withRecordNames(client, message), [message]);
  const items = Object.entries(details).map(
    ([name, value]) =>
      [humanize(name), [value].flat().map((it) => <div key={it}>{reportedValue(it)}</div>)] as const,
  );
  return (
    <Card>
      <Notice tone="success">{valueOfLoad(named) ?? message}</Notice>
      <Details items={items} />
      <div class="row">
        {next
          .filter((it) => it.by === undefined)
          .map((it) => (
            <SuggestedLink suggestion={it} class="button" />
          ))}
        <Button variant="quiet" onClick={onRestart}>
          Enter another
        </Button>
      </div>
    </Card>
  );
}

function LoadedTask({ task }: { readonly task: AnyTask }) {
  const { query } = useRoute();
  const [report, setReport] = useState<TaskResult>();
  // A new key empties the form, so that nobody sends a request twice.
  const [requests, setRequests] = useState(0);
  const page = ownPageOf(task.name);
  // A file control cannot show a preset that a link has chosen.
  const initial = Object.fromEntries(
    Object.entries(query).filter(([name]) => task.input[name]?.kind.control.kind !== "file"),
  );
  const form = () => (
    <Card>
      {page === undefined ? (
        <TaskForm
          key={requests}
          task={task}
          initial={initial}
          onDone={setReport}
          onRequested={() => setRequests(requests + 1)}
        />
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
      {report === undefined ? (
        <SignedIn to="do this">{form}</SignedIn>
      ) : (
        <ReportView report={report} onRestart={() => setReport(undefined)} />
      )}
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
