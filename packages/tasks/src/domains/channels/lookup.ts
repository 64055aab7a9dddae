/** Finds channels on the main chain. Names are not unique, so a saved genesis is the safest reference. */

import { PAGE_MAX } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Channel, channels } from "@touchmark/state";
import { type Found, resolve } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";

/** Stops a malicious node from serving pages forever. */
const PAGES_MAX = 100;

/** The account's part in a channel. */
export function channelRole(
  { members, accounts, arbiter }: Channel,
  account: Id<"acct"> | undefined,
): "member" | "former member" | "arbiter" | undefined {
  const isAccount = (id: Id<"acct">) => account !== undefined && equalBytes(id, account);
  if (members.some((it) => isAccount(it.account))) return "member";
  if (accounts.some(isAccount)) return "former member";
  return isAccount(arbiter) ? "arbiter" : undefined;
}

/** The matching channels. Each record is proven, but the node could leave some out. */
export async function listChannels(
  main: TaskClient,
  matches: (record: Channel) => boolean,
): Promise<readonly Found<"chan", Channel>[]> {
  const found: Found<"chan", Channel>[] = [];
  let position: { readonly after?: string } = {};
  for (let count = 0; count < PAGES_MAX; count++) {
    const { items, next } = await main.api.list(channels, {
      ...position,
      limit: PAGE_MAX,
      signal: main.signal,
    });
    for (const { id } of items.filter((it) => matches(it.record))) {
      const record = await main.get(channels, id);
      if (record !== undefined && matches(record)) found.push({ id, record });
    }
    if (next === undefined) break;
    position = { after: next };
  }
  return found;
}

/** Finds a channel by its id, an id prefix, or a name that only one channel has. */
export async function resolveChannel(main: TaskClient, text: string): Promise<Id<"chan">> {
  if (text.startsWith("chan1")) return (await resolve(main, channels, text)).id;

  const named = await listChannels(main, (it) => it.name === text);
  const [only] = named;
  const name = JSON.stringify(text);
  if (only === undefined) {
    throw new InputError(`no channel is named ${name}`, "", "NOT_FOUND", { fix: suggest("channel.list") });
  }
  if (named.length === 1) return only.id;

  const choices = named.map(({ id, record }) => `${idToText("chan", id)}  ${record.status}`);
  throw new InputError(
    `${named.length} channels are named ${name}`,
    `Ask a member which of these ids is right:\n${choices.join("\n")}`,
    "AMBIGUOUS",
  );
}
