import type { InboxItem } from "@touchmark/api";
import { getInbox } from "@touchmark/api";
import { type AnyTask, type Entries, suggestedEntries, type TaskClient } from "@touchmark/tasks";
import { findTask } from "@touchmark/tasks/domains";
import { inboxSuggestions, inboxSummary } from "@touchmark/tasks/views";
import {
  Bell,
  CircleCheck,
  ClipboardList,
  Factory,
  Landmark,
  type LucideIcon,
  MessageSquareQuote,
  Package,
  TriangleAlert,
} from "lucide-preact";
import { Read } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { recordHref } from "../records/ids.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { Empty } from "../ui/states.tsx";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { inboxLink } from "./inbox-links.ts";
import { TASK_PAGES } from "./task-pages.ts";
import "../records/trade.css";

/** By the first word of the action. */
const ICONS: Readonly<Record<string, LucideIcon>> = {
  order: ClipboardList,
  rfq: MessageSquareQuote,
  job: Factory,
  machine: Factory,
  lot: Package,
  unit: Package,
  proposal: Landmark,
  recall: TriangleAlert,
};

type LinkedItem = InboxItem & {
  readonly href: string;
  readonly tasks: readonly { readonly task: AnyTask; readonly fixed: Entries }[];
};

async function withLinks(client: TaskClient, item: InboxItem): Promise<LinkedItem> {
  const tasks = (await inboxSuggestions(item)).map(async (it) => {
    const task = it.task in TASK_PAGES ? undefined : await findTask(it.task);
    return task === undefined ? [] : [{ task, fixed: suggestedEntries(task, it) }];
  });
  const href = (await inboxLink(client, item)) ?? recordHref(item.record);
  return { ...item, href, tasks: (await Promise.all(tasks)).flat() };
}

async function readLinkedInbox(client: TaskClient) {
  const { items, isComplete } = await client.api.call(getInbox, { participant: await client.me() });
  return { items: await Promise.all(items.map((it) => withLinks(client, it))), isComplete };
}

function Item({ item }: { readonly item: LinkedItem }) {
  const { action, name, deadline, otherwise, href, tasks } = item;
  const Icon = ICONS[action.split(".")[0] ?? ""] ?? Bell;
  const title = (
    <>
      {inboxSummary(action)}
      {name !== undefined && (
        <>
          : <bdi>{name}</bdi>
        </>
      )}
    </>
  );
  return (
    <li class="item-row inbox-item">
      <Icon size={18} />
      <div>
        <strong>
          <a href={href}>{title}</a>
        </strong>
        <p class="muted small">
          {deadline === undefined ? (
            otherwise
          ) : (
            <>
              Due <Time relative value={deadline} />. After that,{" "}
              {otherwise.replace(/^./, (it) => it.toLowerCase())}
            </>
          )}
        </p>
        <div class="row disclosed">
          {tasks.map(({ task, fixed }) => (
            <TaskButton small key={task.name} task={task} fixed={fixed} />
          ))}
        </div>
      </div>
    </li>
  );
}

const CSV_COLUMNS: readonly Column<InboxItem>[] = [
  { header: "Action", cell: (it) => inboxSummary(it.action) },
  { header: "Name", cell: (it) => it.name },
  { header: "Deadline", cell: (it) => it.deadline !== undefined && <Time value={it.deadline} /> },
  { header: "Otherwise", cell: (it) => it.otherwise },
  { header: "Id", cell: (it) => it.record },
];

function InboxList() {
  return (
    <Read live read={readLinkedInbox}>
      {({ items, isComplete }) => (
        <>
          {!isComplete && (
            <Notice tone="warning">
              The inbox is too large to show completely. Some items may be missing.
            </Notice>
          )}
          <Card>
            {items.length === 0 ? (
              <Empty icon={CircleCheck} title="Nothing waits for you">
                Orders and other items that need your attention appear here.
              </Empty>
            ) : (
              <>
                <ul class="items">
                  {items.map((it) => (
                    <Item key={`${it.action} ${it.record}`} item={it} />
                  ))}
                </ul>
                <DownloadCsv label="Inbox" columns={CSV_COLUMNS} rows={items} />
              </>
            )}
          </Card>
        </>
      )}
    </Read>
  );
}

export function InboxPage() {
  return (
    <Page title="Inbox" description="What waits for you, with the nearest deadline first.">
      <SignedIn to="see your inbox">{() => <InboxList />}</SignedIn>
    </Page>
  );
}
