/** MS-12: a company shares the keys of its order conversations with the delegates that handle orders. */

import { coversAddresses, coversOrderMessages } from "@touchmark/api";
import { recipientOfSigningKey } from "@touchmark/client/files";
import type { Id } from "@touchmark/core";
import { currentDelegation, managedAccounts, participants } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import { listStaff } from "../records/staff.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { activeMessageKey, ensureMessageKey, findKeyring } from "./keys.ts";
import { postMessage, readHeaders, timeAfter } from "./mailbox.ts";

/** The delegates, and the first page of the staff. A larger company names the others. */
async function defaultRecipients(client: TaskClient): Promise<readonly Id<"acct">[]> {
  const { delegates, staffGeneration } = await client.require(participants, await client.me());
  const staff = staffGeneration === undefined ? [] : (await listStaff(client)).items;
  return [...delegates, ...staff.filter((it) => coversOrderMessages(it)).map((it) => it.member)];
}

/**
 * Returns the delegates that have the keys now. It skips those without a message key, and does nothing unless
 * the client has the company's own message key.
 */
export async function shareOrderKeys(
  client: TaskClient,
  people?: readonly Id<"acct">[],
): Promise<readonly Id<"acct">[]> {
  if (client.options.for !== undefined) return [];
  const from = await client.me();
  const recipients = people ?? (await defaultRecipients(client));
  const keyring = recipients.length === 0 ? undefined : await findKeyring(client);
  if (keyring === undefined) return [];
  const shared: Id<"acct">[] = [];
  for (const to of recipients) {
    const scope = await withProvenState(client, (state) => currentDelegation(state, from, to));
    if (scope === undefined || client.now() > scope.until || !coversOrderMessages(scope)) continue;
    // MS-14: a server gets only the address keys.
    const server = coversAddresses(scope) ? await getIfReadable(client, managedAccounts, to) : undefined;
    const deviceKeys = (server?.devices ?? [])
      .filter((it) => client.now() <= it.until)
      .map((it) => recipientOfSigningKey(it.key));
    if (deviceKeys.length === 0 && (await activeMessageKey(client, to)) === undefined) continue;
    const secrets = keyring.all.map((it) => (server ? it.addresses : it.orders).secret);
    const body = { kind: "orderKeys", secrets } as const;
    const sentAt = timeAfter(client, (await readHeaders(client, { kinds: ["orderKeys"], peer: to })).at(-1));
    await postMessage(client, { topic: { kind: "orderKeys" }, to, deviceKeys, body, sentAt });
    shared.push(to);
  }
  return shared;
}

export const shareOrderMessages = task({
  name: "participant.message.share",
  localReason: "messages",
  operations: [],
  audience: ["verified"],
  title: "Share order messages with staff",
  summary: "Let the staff who handle your orders read and write their messages",
  details:
    "It applies to staff and delegates that may send order.note and have set up messages. An integration server can read only delivery addresses. An invitation and a sign-in to the web app do the same.",
  examples: ["--as mia"],
  input: {
    people: field
      .participant("People", "Needed only if you have more than 100 staff")
      .list()
      .optional()
      .flag("with"),
  },
  async execute(client, { people }, run) {
    await ensureMessageKey(client, run);
    return await shareOrderKeys(client, people);
  },
  async report({ client, result }) {
    const names = await Promise.all(result.map((it) => participantName(client, it)));
    return names.length === 0
      ? "None of your staff handles orders and has set up messages."
      : `Shared your order messages with ${names.join(", ")}.`;
  },
});
