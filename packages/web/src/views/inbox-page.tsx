import { INBOX_GROUPS, type Inbox, type InboxCursor, type InboxGroup, type InboxItem } from "@touchmark/api";
import { findTask } from "@touchmark/importer/internal/catalog";
import { type AnyTask, type Entries, suggestedEntries, type TaskClient } from "@touchmark/tasks/internal";
import { INBOX_GROUP_TITLES } from "@touchmark/tasks/internal/overview";
import { inboxSuggestions, inboxSummary, withDealTexts } from "@touchmark/tasks/internal/views";
import { Bell, CircleCheck } from "lucide-preact";
import { useState } from "preact/hooks";
import { signedInPage } from "../account/signed-in.tsx";
import { allDeclared, findDeclared } from "../declarations/registry.ts";
import { recordHref } from "../records/ids.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { ownPageOf } from "./task-pages.ts";
import { useInbox } from "./use-inbox.ts";
import "../records/trade.css";

type DescribedItem = InboxItem & { readonly deal: string };
type LinkedItem = DescribedItem & {
  readonly href: string;
  readonly tasks: readonly { readonly task: AnyTask; readonly fixed: Entries }[];
};

const SUMMARY_ITEMS = 4;
const URGENT_GROUPS: readonly (InboxGroup | undefined)[] = ["warnings", "recovery"];

async function withLinks(client: TaskClient, item: DescribedItem): Promise<LinkedItem> {
  const isDecidedOnPage = allDeclared((it) => it.decidedOnPage).includes(item.action);
  const suggestions = isDecidedOnPage ? [] : await inboxSuggestions(item);
  const tasks = suggestions.map(async (it) => {
    const task = ownPageOf(it.task) ? undefined : await findTask(it.task);
    return task === undefined ? [] : [{ task, fixed: suggestedEntries(task, it) }];
  });
  const link = findDeclared((it) => it.inboxLinks, item.action);
  const href = (await link?.(item.record, client)) ?? recordHref(item.record);
  return { ...item, href, tasks: (await Promise.all(tasks)).flat() };
}

async function readLinkedInbox({ items, isComplete, next = [] }: Inbox, client: TaskClient) {
  return {
    items: await Promise.all((await withDealTexts(client, items)).map((it) => withLinks(client, it))),
    isComplete,
    next,
  };
}

function Item({ item }: { readonly item: LinkedItem }) {
  const { action, name, deal, deadline, otherwise, href, tasks } = item;
  const Icon = findDeclared((it) => it.inboxIcons, action.split(".")[0] ?? "") ?? Bell;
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
        {deal && (
          <p>
            <bdi>{capitalize(deal)}</bdi>
          </p>
        )}
        <p class="muted small">
          {deadline === undefined ? (
            "If you do nothing, "
          ) : (
            <>
              Due <Time relative value={deadline} />. After that,{" "}
            </>
          )}
          {otherwise.replace(/^./, (it) => it.toLowerCase())}
        </p>
        <div class={tasks.length > 0 ? "row disclosed" : undefined}>
          {tasks.map(({ task, fixed }) => (
            <TaskButton small key={task.name} task={task} fixed={fixed} />
          ))}
        </div>
      </div>
    </li>
  );
}

const CSV_COLUMNS: readonly Column<DescribedItem>[] = [
  { header: "Action", cell: (it) => inboxSummary(it.action) },
  { header: "Name", cell: (it) => it.name },
  { header: "Deadline", cell: (it) => it.deadline !== undefined && <Time value={it.deadline} /> },
  { header: "Otherwise", cell: (it) => it.otherwise },
  { header: "Id", cell: (it) => it.record },
  { header: "Details", cell: (it) => it.deal },
];

interface GroupProps {
  readonly group: InboxGroup;
  readonly items: readonly LinkedItem[];
  readonly nextPage: InboxCursor | undefined;
  readonly onPage: (page: InboxCursor) => void;
}

function Group({ group, items, nextPage, onPage }: GroupProps) {
  if (items.length === 0 && nextPage === undefined) return null;

  return (
    <Card
      title={INBOX_GROUP_TITLES[group]}
      description={nextPage && "This group has another page."}
      actions={nextPage && <Button onClick={() => onPage(nextPage)}>Next page</Button>}
    >
      {items.length > 0 && (
        <ul class="items">
          {items.map((it) => (
            <Item key={`${it.action} ${it.record}`} item={it} />
          ))}
        </ul>
      )}
    </Card>
  );
}

function InboxList() {
  const [page, setPage] = useState<InboxCursor>();

  return (
    <>
      {page !== undefined && (
        <div class="row">
          <Button onClick={() => setPage(undefined)}>Back to all groups</Button>
        </div>
      )}
      <Loaded load={useInbox(readLinkedInbox, page)}>
        {({ items, isComplete, next }) => (
          <>
            {!isComplete && next.length === 0 && (
              <Notice tone="warning">
                Some items may be missing. The node may be rebuilding its index, or your server did not
                answer.
              </Notice>
            )}
            {INBOX_GROUPS.map((group) => (
              <Group
                key={group}
                group={group}
                items={items.filter((it) => (it.group ?? "other") === group)}
                nextPage={next.find((it) => it.group === group)}
                onPage={setPage}
              />
            ))}
            <DownloadCsv label="Inbox" columns={CSV_COLUMNS} rows={items} />
            {items.length === 0 && isComplete && page === undefined && (
              <Card>
                <Empty icon={CircleCheck} title="Nothing waits for you">
                  Orders and other items that need your attention appear here.
                </Empty>
              </Card>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}

/** Every urgent item and the first of the others, for the home page. */
export function InboxSummary({ empty = "Nothing waits for you." }: { readonly empty?: string | undefined }) {
  const load = useInbox(async (inbox, client) => {
    const shown = inbox.items.filter((it) => URGENT_GROUPS.includes(it.group)).length + SUMMARY_ITEMS;
    const first = await readLinkedInbox({ ...inbox, items: inbox.items.slice(0, shown) }, client);
    return { ...first, more: inbox.items.length - first.items.length };
  });
  return (
    <Loaded load={load}>
      {({ items, more, isComplete }) => (
        <Card
          title="Needs action"
          description={isComplete ? items.length === 0 && empty : "Some items may be missing."}
          actions={
            <a class="small" href="/inbox">
              {more > 0 ? `${more}${isComplete ? "" : "+"} more in the inbox` : "Open the inbox"}
            </a>
          }
        >
          {items.length > 0 && (
            <ul class="items">
              {items.map((it) => (
                <Item key={`${it.action} ${it.record}`} item={it} />
              ))}
            </ul>
          )}
        </Card>
      )}
    </Loaded>
  );
}

export const InboxPage = signedInPage("see your inbox", InboxList, {
  title: "Inbox",
  description: "What waits for you, in order of importance.",
});
