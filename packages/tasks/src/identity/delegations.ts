/** Letting another participant act within a scope (I-9). */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { delegations } from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { buildScope, describeScope, type ScopeInput } from "./scopes.ts";

export async function offerDelegation(
  client: WorkflowClient,
  input: ScopeInput & { readonly to: Id<"acct"> },
): Promise<{ readonly delegation: Id<"dlgt"> }> {
  const { to } = input;
  const receipt = await client.submit("delegation.offer", input, async () => {
    const name = await participantName(client, to);
    if ((await client.get(delegations, { from: await client.me(), to })) !== undefined)
      throw new InputError(
        `${name} already has a delegation from you`,
        `End it first: \`touchmark delegation revoke ${shortId("acct", to)}\`.`,
        "DUPLICATE",
      );
    const scope = await buildScope(client, input, "delegation");
    await client.confirm({ title: `Let ${name} act for you`, lines: await describeScope(client, scope) });
    return op("delegation.offer", { to, ...scope });
  });
  return { delegation: receipt.id("dlgt", "delegation.offered", "delegation") };
}

export async function acceptDelegation(
  client: WorkflowClient,
  { from }: { readonly from: Id<"acct"> },
): Promise<void> {
  await client.submit("delegation.accept", { from }, async () => {
    const offered = await client.get(delegations, { from, to: await client.me() });
    const name = await participantName(client, from);
    if (offered === undefined)
      throw new InputError(
        `${name} has offered you no delegation`,
        `Ask ${name} to run \`touchmark delegation offer\`.`,
        "NOT_FOUND",
      );
    const notes = [`While it lasts, you are not independent of ${name}.`];
    await client.confirm({ title: `Act for ${name}`, lines: await describeScope(client, offered), notes });
    return op("delegation.accept", { from, delegation: offered.id });
  });
}

/** The delegations between the caller and another participant, in both directions. */
export async function delegationsWith(client: WorkflowClient, other: Id<"acct">) {
  const me = await client.me();
  const pairs = [
    { from: me, to: other },
    { from: other, to: me },
  ];
  const records = await Promise.all(pairs.map((it) => client.get(delegations, it)));
  const found = pairs.flatMap((pair, at) => {
    const record = records[at];
    return record === undefined ? [] : [{ ...pair, record }];
  });
  if (found.length > 0) return found;
  const message = `there is no delegation between you and ${await participantName(client, other)}`;
  throw new InputError(message, "It may have expired or been revoked.", "NOT_FOUND");
}

/** Ends the delegations between the caller and another participant. */
export async function revokeDelegations(
  client: WorkflowClient,
  { other }: { readonly other: Id<"acct"> },
): Promise<void> {
  await client.submit("delegation.revoke", { other }, async () =>
    (await delegationsWith(client, other)).map(({ from, to }) => op("delegation.revoke", { from, to })),
  );
}
