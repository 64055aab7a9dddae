/** The names of the people who sign in with a company account. Only the company's server has them. */

import type { AsyncSigner } from "@touchmark/client/keys";
import { equalBytes, type Id } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import {
  callRegistrarAs,
  proveSession,
  SIGN_ON_ROUTES,
  STAFF_NAMES_MAX,
} from "@touchmark/tasks/internal/identity";

interface Reader {
  readonly client: TaskClient;
  readonly server: { readonly participant: Id<"acct">; readonly url: string };
  readonly signer: AsyncSigner;
}

/** The rows of a table share one request. */
const GATHER_MS = 50;

let batch: { readonly accounts: Id<"acct">[]; readonly people: ReturnType<typeof readNames> } | undefined;

async function readNames({ client, server, signer }: Reader, accounts: readonly Id<"acct">[]) {
  await new Promise((resolve) => setTimeout(resolve, GATHER_MS));
  if (batch?.accounts === accounts) batch = undefined;
  const session = await proveSession(client, signer.publicKey);
  return (await callRegistrarAs(client, { server, signer }, SIGN_ON_ROUTES.names, { accounts, session }))
    .people;
}

/**
 * Looks up the name of a staff member, in one request with other lookups. Returns undefined for any other
 * account, and if the server does not answer this user.
 */
export async function staffName(reader: Reader, id: Id<"acct">): Promise<string | undefined> {
  if (batch === undefined || batch.accounts.length === STAFF_NAMES_MAX) {
    const accounts: Id<"acct">[] = [];
    batch = { accounts, people: readNames(reader, accounts).catch(() => []) };
  }
  batch.accounts.push(id);
  return (await batch.people).find((it) => equalBytes(it.account, id))?.name;
}
