/** Checks that tasks make before signing, so that an error can name the record and the fix. */

import { InputError, type Suggestion } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { hasRole, participants, type Role } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import type { Viewer } from "../runtime/field.ts";
import { participantName } from "./names.ts";

/** `subject` names the record, for example "lot lot1k3v9x2mq". */
export function requireStatus<Status extends string>(
  subject: string,
  status: Status,
  allowed: readonly Status[],
  advice: string,
  fix?: Suggestion,
): void {
  if (allowed.includes(status)) return;
  throw new InputError(`${subject} is ${status}, not ${allowed.join(" or ")}`, advice, "WRONG_STATUS", {
    fix,
  });
}

/** Requires the caller to be one of `parties`. `action` completes the sentence "only mia can ...". */
export async function requireActingAs(
  client: TaskClient,
  parties: readonly (Id<"acct"> | undefined)[],
  action: string,
): Promise<void> {
  const me = await client.me();
  const allowed = parties.filter((it) => it !== undefined);
  if (allowed.some((it) => equalBytes(it, me))) return;
  const names = new Set(await Promise.all(allowed.map((it) => participantName(client, it))));
  throw new InputError(
    `${names.size === 0 ? "nobody" : `only ${[...names].join(" or ")}`} can ${action}`,
    `You are acting as ${await participantName(client, me)}.`,
    "NOT_YOURS",
  );
}

export async function requireOwnRole(client: TaskClient, role: Role): Promise<void> {
  const me = await client.me();
  if (hasRole(await client.require(participants, me), role, client.now())) return;
  throw new InputError(
    `${await participantName(client, me)} does not have the role ${role}`,
    "Use another key, or ask a registrar for the role. Some roles need a governance proposal.",
    "ROLE_MISSING",
  );
}

export async function viewerHasRole({ client, now }: Viewer, role: Role): Promise<boolean> {
  return hasRole(await client.require(participants, await client.me()), role, now);
}
