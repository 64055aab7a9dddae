/** MS-12: a company shares the keys of its order conversations with the delegates that handle orders. */
import { coversOrderMessages } from "@touchmark/api";
import { equalBytes, type Id } from "@touchmark/core";
import { delegations, participants } from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { task } from "../runtime/task.ts";
import { activeMessageKey, ensureMessageKey, findKeyring } from "./keys.ts";
import { postMessage, readHeaders, timeAfter } from "./mailbox.ts";

/**
 * Returns the delegates that have the keys now. It skips those without a message key, and does nothing unless
 * the client has the company's own message key.
 */
export async function shareOrderKeys(client: TaskClient): Promise<readonly Id<"acct">[]> {
  const from = await client.me();
  const { delegates } = await client.require(participants, from);
  const keyring = delegates.length === 0 ? undefined : await findKeyring(client);
  if (keyring === undefined || !equalBytes(keyring.owner, from)) return [];
  const body = { kind: "orderKeys", secrets: keyring.all.map((it) => it.orders.secret) } as const;
  const shared: Id<"acct">[] = [];
  for (const to of delegates) {
    const scope = await client.get(delegations, { from, to });
    if (scope === undefined || client.now() > scope.until || !coversOrderMessages(scope)) continue;
    if ((await activeMessageKey(client, to)) === undefined) continue;
    const sentAt = timeAfter(client, (await readHeaders(client, { kinds: ["orderKeys"], peer: to })).at(-1));
    await postMessage(client, { topic: { kind: "orderKeys" }, to, body, sentAt });
    shared.push(to);
  }
  return shared;
}

export const shareOrderMessages = task({
  name: "message.share",
  title: "Share order messages with staff",
  summary: "Let the staff who handle your orders read and write their messages",
  details:
    "It applies to staff and delegates that may send order.note and have set up messages. An invitation and a sign-in to the web app do the same.",
  examples: ["--as mia"],
  isLocal: true,
  input: {},
  async execute(client, _, run) {
    await ensureMessageKey(client, run);
    return await shareOrderKeys(client);
  },
  async report({ client, result }) {
    const names = await Promise.all(result.map((it) => participantName(client, it)));
    return names.length === 0
      ? "None of your staff handles orders and has set up messages."
      : `Shared your order messages with ${names.join(", ")}.`;
  },
});
