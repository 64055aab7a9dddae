/** Letting another participant act within a scope (I-9). */

import { ClientError, InputError, op } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Delegation, delegations, participants } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { shareOrderKeys } from "../messages/staff.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";
import { buildScope, describeScope, scopeFields } from "./scopes.ts";

function participantArgument(label: string) {
  return field.participant(label).flag("participant").positional();
}

export const createDelegation = task({
  name: "participant.delegation.create",
  operations: ["delegation.offer"],
  audience: ["verified"],
  title: "Offer a delegation",
  summary: "Let another participant act for you, within limits",
  examples: ["ben --allow pay.transfer --limit 100EUR --expires 30d --as cy"],
  input: { to: participantArgument("Delegate"), ...scopeFields("30d") },
  async execute(client, { to, ...input }, run) {
    const receipt = await run.submitOnly(async () => {
      const name = await participantName(client, to);
      if ((await client.get(delegations, { from: await client.me(), to })) !== undefined) {
        throw new InputError(`${name} already has a delegation from you`, "End it first.", "DUPLICATE", {
          fix: suggest("participant.delegation.revoke", idToText("acct", to)),
        });
      }
      const scope = await buildScope(client, input, "delegation");
      await client.confirm({ title: `Let ${name} act for you`, lines: await describeScope(client, scope) });
      return op("delegation.offer", { to, ...scope });
    });
    await shareOrderKeys(client, [to]);
    return { delegation: receipt.event("delegation.offered").delegation };
  },
  report: async ({ client, shown }) => ({
    message: `Offered a delegation, which ${shown.to} must accept.`,
    next: [
      { ...suggest("participant.delegation.accept", idToText("acct", await client.me())), by: shown.to },
    ],
  }),
  output: (out) => ({ delegation: out.id("Delegation", "dlgt", (it) => it.result.delegation) }),
});

export const acceptDelegation = task({
  name: "participant.delegation.accept",
  operations: ["delegation.accept"],
  audience: ["verified"],
  title: "Accept the delegation",
  summary: "Accept the delegation that a participant offered you",
  examples: ["cy --as ben"],
  input: { from: participantArgument("Offered by") },
  inbox: ["delegation.accept"],
  execute: (client, { from }, run) =>
    run.submitOnly(async () => {
      const offered = await client.get(delegations, { from, to: await client.me() });
      const name = await participantName(client, from);
      if (offered === undefined) {
        throw new InputError(
          `${name} has offered you no delegation`,
          `Ask ${name} to create one.`,
          "NOT_FOUND",
        );
      }
      const notes = [`While it lasts, you are not independent of ${name}.`];
      await client.confirm({ title: `Act for ${name}`, lines: await describeScope(client, offered), notes });
      return op("delegation.accept", { from, delegation: offered.id });
    }),
  report: ({ shown }) => `You can now act for ${shown.from}.`,
  output: (out) => ({ for: out.id("For", "acct", (it) => it.input.from) }),
});

/** T-19: a node must not hide a delegate that can spend, so the delegator's public record confirms an absence. */
export async function provenDelegation(
  client: Pick<TaskClient, "get">,
  pair: { readonly from: Id<"acct">; readonly to: Id<"acct"> },
): Promise<Delegation | undefined> {
  const isListed = async () =>
    (await client.get(participants, pair.from))?.delegates.some((it) => equalBytes(it, pair.to));
  const wasListed = await isListed();
  const record = await client.get(delegations, pair);
  // The delegation may have ended between the reads.
  if (record === undefined && wasListed && (await isListed())) {
    throw new ClientError("UNPROVEN", delegations.name, "a listed delegation is missing");
  }
  return record;
}

/** The delegations between the caller and another participant, in both directions. */
export async function delegationsWith(client: TaskClient, other: Id<"acct">) {
  const me = await client.me();
  const pairs = [
    { from: me, to: other },
    { from: other, to: me },
  ];
  const records = await Promise.all(pairs.map((it) => provenDelegation(client, it)));
  const found = pairs.flatMap((pair, at) => {
    const record = records[at];
    return record === undefined ? [] : [{ ...pair, record }];
  });
  if (found.length > 0) return found;
  const message = `there is no delegation between you and ${await participantName(client, other)}`;
  throw new InputError(message, "It may have expired or been revoked.", "NOT_FOUND");
}

export const revokeDelegations = task({
  name: "participant.delegation.revoke",
  operations: ["delegation.revoke"],
  audience: ["verified"],
  title: "End a delegation",
  summary: "End the delegations between you and a participant",
  examples: ["ben --as cy"],
  input: { other: participantArgument("Participant") },
  execute: (client, { other }, run) =>
    run.submitOnly(async () =>
      (await delegationsWith(client, other)).map(({ from, to }) => op("delegation.revoke", { from, to })),
    ),
  report: ({ shown }) => `Ended the delegation with ${shown.other}.`,
  output: (out) => ({ participant: out.id("Participant", "acct", (it) => it.input.other) }),
});
