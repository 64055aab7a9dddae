/** The checks that several identity tasks share. */

import { InputError } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { hasRole, keys, participants, type Role, TRADING_ROLES } from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";

export async function requireRegistrar(client: TaskClient, id: Id<"acct">): Promise<void> {
  if (hasRole(await client.require(participants, id), "registrar", client.now())) return;
  const message = `${await participantName(client, id)} is not a registrar`;
  throw new InputError(message, "", "ROLE_MISSING", {
    fix: suggest("participant.show", idToText("acct", id)),
  });
}

export async function requireUnusedKey(client: TaskClient, key: Uint8Array): Promise<void> {
  if ((await client.get(keys, key)) === undefined) return;
  const holder = await client.holderOf(key);
  const owner = holder === undefined ? "" : ` to ${await participantName(client, holder)}`;
  throw new InputError(
    `this key is already registered${owner}`,
    "A key can be registered only once. Use a new key with another name.",
    "KEY_USED",
  );
}

export function requireTradingRoles(roles: readonly Role[], verb: "grant" | "revoke"): void {
  const role = roles.find((it) => !TRADING_ROLES.has(it));
  if (role === undefined) return;
  throw new InputError(
    `a registrar cannot ${verb} the role ${role}, only ${[...TRADING_ROLES].join(", ")}`,
    "This role needs a vote of the validators.",
    "ROLE_NOT_GRANTABLE",
    {
      fix: {
        task: `governance.proposal.create.${verb}-role`,
        values: { role },
        by: "A validator's operator",
      },
    },
  );
}
