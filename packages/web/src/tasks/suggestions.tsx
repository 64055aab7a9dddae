/** Shows the tasks that the SDK suggests as links. */

import { InputError, type Suggestion, TransactionError } from "@touchmark/client";
import { entityOfId } from "@touchmark/client/text";
import { findTask } from "@touchmark/importer/internal/catalog";
import { suggestedEntries } from "@touchmark/tasks/internal";
import { closeAction } from "../account/action.tsx";
import { findDeclared } from "../declarations/registry.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { recordHref } from "../records/ids.ts";

/** The form of a task, or the page of the record that a command shows. Undefined if the web app has neither. */
async function suggestedLink(suggestion: Suggestion) {
  const { task: name, record } = suggestion;
  // A despatch to an outside partner has no id.
  if (name === "shipment.show" && record !== undefined && entityOfId(record) === undefined) {
    return { href: `/despatch?${new URLSearchParams({ reference: record })}`, text: "Open the shipment" };
  }

  const task = await findTask(name);
  if (task === undefined) {
    return record !== undefined && name.endsWith(".show")
      ? { href: recordHref(record), text: "See the details" }
      : undefined;
  }

  const query = new URLSearchParams(suggestedEntries(task, suggestion));
  const page = findDeclared((it) => it.taskPages, name) ?? `/tasks/${name}`;
  return { href: `${page}?${query}`, text: task.title };
}

export function SuggestedLink({
  suggestion,
  ...style
}: {
  readonly suggestion: Suggestion;
  readonly class?: string;
}) {
  const link = valueOfLoad(useLoad(() => suggestedLink(suggestion), [JSON.stringify(suggestion)]));
  return (
    link && (
      <a {...style} href={link.href}>
        {link.text}
      </a>
    )
  );
}

/** Leads to the task that fixes an error. */
export function FixButton({ error }: { readonly error: unknown }) {
  const fix = error instanceof InputError || error instanceof TransactionError ? error.fix : undefined;
  const link = valueOfLoad(useLoad(async () => fix && (await suggestedLink(fix)), [fix]));
  if (link === undefined) return null;
  if (fix?.by !== undefined) {
    return (
      <p class="muted small">
        Next step for {fix.by}: {link.text}.
      </p>
    );
  }
  return (
    <a class="button button-primary" href={link.href} onClick={closeAction}>
      {link.text}
    </a>
  );
}
