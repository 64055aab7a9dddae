/** The names of the people who sign in with a company account. Only the company's server has them. */
import { equalBytes, type Id } from "@touchmark/core";
import { proveSession, SIGN_ON_ROUTES, STAFF_NAMES_MAX } from "@touchmark/tasks/identity";
import { type Connection, readingSigner } from "./connection.ts";
import { callSignOn } from "./sign-on.ts";

/** The rows of a table share one request. */
const GATHER_MS = 50;

let batch: { readonly accounts: Id<"acct">[]; readonly people: ReturnType<typeof readNames> } | undefined;

async function readNames(connection: Connection, accounts: readonly Id<"acct">[]) {
  await new Promise((resolve) => setTimeout(resolve, GATHER_MS));
  if (batch?.accounts === accounts) batch = undefined;
  const signer = readingSigner(connection);
  if (signer === undefined) return [];
  const session = await proveSession(connection.client, signer.publicKey);
  return (await callSignOn(signer, SIGN_ON_ROUTES.names, { accounts, session })).people;
}

/** Undefined for any other account, and if the server does not answer this user. */
export async function staffName(connection: Connection, id: Id<"acct">): Promise<string | undefined> {
  if (batch === undefined || batch.accounts.length === STAFF_NAMES_MAX) {
    const accounts: Id<"acct">[] = [];
    batch = { accounts, people: readNames(connection, accounts).catch(() => []) };
  }
  batch.accounts.push(id);
  return (await batch.people).find((it) => equalBytes(it.account, id))?.name;
}
