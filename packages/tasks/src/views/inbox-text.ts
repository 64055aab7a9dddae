/** Each inbox action in words, and what the user can do about it. */

import type { Deal, InboxAction, InboxItem } from "@touchmark/api";
import type { Suggestion } from "@touchmark/client";
import { entityOfId } from "@touchmark/client/text";
import { bytesToKey } from "@touchmark/core";
import { taskCatalog } from "../declarations/catalog.ts";
import { DOMAINS, inboxText } from "../domains.ts";
import { participantName } from "../records/names.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { shortId } from "../runtime/ids.ts";
import { type AnyTask, recordFieldOf, suggest } from "../runtime/task-runner.ts";

function takesRecord(task: AnyTask, record: string): boolean {
  if (recordFieldOf(task, record) !== undefined) return true;
  const [first] = Object.values(task.input);
  if (first?.kind.control.kind === "participant") return record.startsWith("acct1");
  // An argument that takes several kinds of record, such as an arbitration case, is a text field.
  return first?.kind.control.kind === "text" && first.options.isPositional === true && !recordFieldOf(task);
}

const REFUSING_VERBS = ["reject", "cancel", "dispute.create", "report"];

/** What the user can do about an item. Tasks that refuse something come last. */
export async function inboxSuggestions({
  action,
  record,
}: Pick<InboxItem, "action" | "record">): Promise<readonly Suggestion[]> {
  const { commands = [], values } = inboxText(action);
  const rank = ({ name }: AnyTask) =>
    REFUSING_VERBS.findIndex((it) => name.startsWith(`${it}.`) || name.split(".").at(-1)?.startsWith(it));
  const { loadAllTasks } = taskCatalog(Object.values(DOMAINS));
  const tasks = (await loadAllTasks())
    .filter((it) => it.inbox?.includes(action))
    .toSorted((a, b) => rank(a) - rank(b));
  return [
    ...commands.map((it) => suggest(it, record)),
    ...tasks.map((it) => suggest(it.name, takesRecord(it, record) ? record : undefined, values)),
  ];
}

/** For example "Accept or reject an order". */
export function inboxSummary(action: InboxAction): string {
  return inboxText(action).summary;
}

/** For example "12.50 EUR" and "creditor mia". */
export async function dealFacts(
  client: TaskClient,
  kind: string | undefined,
  { party, price }: Deal,
  names = new Map<string, Promise<string>>(),
): Promise<readonly string[]> {
  const vat = kind === "pord" ? " incl. VAT" : "";
  const money = price ? [(await client.money(price.amount, price.currency)) + vat] : [];
  if (party === undefined) return money;
  const key = bytesToKey(party.id);
  const name = names.get(key) ?? participantName(client, party.id).catch(() => shortId("acct", party.id));
  names.set(key, name);
  return [...money, `${party.role} ${await name}`];
}

export async function withDealTexts(client: TaskClient, items: readonly InboxItem[]) {
  // Many items have the same party, whose name is then proven once.
  const names = new Map<string, Promise<string>>();
  const describe = async (it: InboxItem) => ({
    ...it,
    deal: (await dealFacts(client, entityOfId(it.record)?.kind, it, names)).join(", "),
  });
  const described: Awaited<ReturnType<typeof describe>>[] = [];
  for (const batch of batchesOf(items)) described.push(...(await Promise.all(batch.map(describe))));
  return described;
}
