/** Shows the tasks that the SDK suggests as links. */

import { InputError, type Suggestion, TransactionError } from "@touchmark/client";
import { suggestedEntries } from "@touchmark/tasks";
import { findTask } from "@touchmark/tasks/domains";
import { closeAction } from "../account/action.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";

/** The page of each kind of record that has one. The explorer shows all others. */
const RECORD_PAGES: Readonly<Record<string, string>> = {
  acct: "/participants",
  chan: "/channels",
  ctrt: "/contracts",
  file: "/files",
  inv: "/invoices",
  ordr: "/orders",
  prop: "/governance",
  rcll: "/recalls",
  rfq: "/rfqs",
  rwrd: "/rewards",
  vers: "/designs",
};

export function recordHref(id: string): string {
  return `${RECORD_PAGES[id.slice(0, id.indexOf("1"))] ?? "/explorer/records"}/${encodeURIComponent(id)}`;
}

/** The form of a task, or the page of the record that a command shows. Undefined if the web app has neither. */
async function suggestedLink(suggestion: Suggestion) {
  const { task: name, record } = suggestion;
  const task = await findTask(name);
  if (task === undefined)
    return record !== undefined && name.endsWith(".show")
      ? { href: recordHref(record), text: "See the details" }
      : undefined;
  const query = new URLSearchParams(suggestedEntries(task, suggestion));
  return { href: `/tasks/${name}?${query}`, text: task.title };
}

/** Leads to the task that fixes an error. */
export function FixButton({ error }: { readonly error: unknown }) {
  const fix = error instanceof InputError || error instanceof TransactionError ? error.fix : undefined;
  const link = valueOfLoad(useLoad(async () => fix && (await suggestedLink(fix)), [fix]));
  if (link === undefined) return null;
  if (fix?.by !== undefined)
    return (
      <p class="muted small">
        Next step for {fix.by}: {link.text}.
      </p>
    );
  return (
    <a class="button button-primary" href={link.href} onClick={closeAction}>
      {link.text}
    </a>
  );
}
