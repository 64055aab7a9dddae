/** Checks and descriptions that invoices, receivables and advances share. */

import { InputError } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { creditRecords, hasRole, type Invoice, participants } from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";

/** For example "the invoice to cy for Wheel hub". */
export async function describeInvoice(client: TaskClient, { debtor, version }: Invoice): Promise<string> {
  return `the invoice to ${await participantName(client, debtor)} for ${await versionTitle(client, version)}`;
}

/** FI-3: throws if the caller is in default, and so cannot take on a debt. */
export async function requireNoDefault(client: TaskClient): Promise<void> {
  if (((await client.get(creditRecords, await client.me()))?.overdue ?? 0) === 0) return;
  throw new InputError(
    "you have an invoice in default, so you cannot take on new debt",
    "Pay that invoice first. Your inbox lists it.",
    "IN_DEFAULT",
    { fix: suggest("finance.invoice.pay") },
  );
}

export async function requireFinancier(client: TaskClient, id: Id<"acct">): Promise<void> {
  if (hasRole(await client.require(participants, id), "financier", client.now())) return;
  throw new InputError(
    `${await participantName(client, id)} does not have the role financier`,
    "Choose another lender, or ask a registrar to grant the role.",
    "ROLE_MISSING",
  );
}
