/**
 * Staff sign in through the company's provider. A device key works only while the provider keeps confirming them.
 * Revocation alone would fail while this server is down.
 */
import { systemTimer } from "@touchmark/client";
import { equalBytes, type Id, idToText, type ValueOf } from "@touchmark/core";
import { keys } from "@touchmark/state";
import { partnerKeyFor } from "@touchmark/tasks/internal/files";
import {
  type SessionProof,
  SIGN_ON_ENDED,
  SIGN_ON_RETURN_PATH,
  SIGN_ON_ROUTES,
  type SignedOn,
  verifySession,
} from "@touchmark/tasks/internal/identity";
import { accountOfKey, addSignedRoute } from "../registrar/routes.ts";
import { reasonOf } from "../server/background.ts";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";
import { ACCESS_MS, Accounts } from "./accounts.ts";
import { Provider } from "./provider.ts";
import type { SignOnSettings } from "./settings.ts";
import { SignOnStore } from "./store.ts";

const BATCH_INTERVAL_MS = 30_000;
const NO_GROUP = "You are in no group that may use Touchmark. Ask your administrator to add you to one.";
const SIGNED_OUT = "This browser's sign-in has ended. Sign in again.";

interface SignOn extends ServerContext {
  readonly provider: Provider;
  readonly store: SignOnStore;
  readonly accounts: Accounts;
}

async function finish(
  { provider, store, accounts, log }: SignOn,
  { query, proof, previous }: ValueOf<typeof SIGN_ON_ROUTES.finish.request>,
  key: Uint8Array,
  call: Call,
): Promise<ValueOf<typeof SIGN_ON_ROUTES.finish.response>> {
  const until = accounts.accessEnd();
  // A provider that sees a code twice revokes the tokens that it issued the first time.
  if ((await store.device(key)) !== undefined) {
    throw new HttpError(409, "SIGN_ON_USED", "This sign-in has already been used. Sign in again.");
  }

  const { subject, signOnId, name, groups, refreshToken } = await provider.redeem(key, query);
  const terms = accounts.termsOf(groups);
  if (terms === undefined) {
    log.info(`Refused ${name}, because none of these groups is mapped: ${JSON.stringify(groups)}.`);
    throw new HttpError(403, "NO_GROUP", NO_GROUP);
  }

  const person = accounts.personOf(subject);
  return await store.withPerson(person, "signIn", async (known) => {
    call.liftLimits();

    // A renewal shares a transaction with others, so it costs far less than a new key.
    const renewed = known && previous && (await accounts.renew(known, terms, { key: previous, until }));
    const kept = renewed === undefined ? undefined : previous;
    if (known !== undefined && kept === undefined) {
      await accounts.addDevice(known, terms, { key, until }, proof);
    }
    const account =
      known ??
      (await accounts.create(signOnId, terms, { key, until }, proof, (it) => store.saveAccount(person, it)));

    await store.saveName(account, name);
    await store.addDevice(kept ?? key, person, refreshToken);
    log.info(`${name} (${subject}) signed in as ${idToText("acct", account)}: ${terms.roles.join(", ")}.`);
    return { account, name, roles: terms.roles, until: renewed ?? until, keepsPrevious: kept !== undefined };
  });
}

async function endDevice({ store, accounts, log }: SignOn, key: Uint8Array): Promise<void> {
  if (!(await store.deleteDevice(key))) return;
  await accounts
    .remove(key)
    .catch((error) => log.warn(`A signed-out key stays valid until it expires: ${reasonOf(error)}`));
}

async function renew(signOn: SignOn, key: Uint8Array, call: Call): Promise<SignedOn> {
  const { provider, store, accounts } = signOn;
  const end = async (reason: string): Promise<never> => {
    await endDevice(signOn, key);
    throw new HttpError(403, SIGN_ON_ENDED, reason);
  };

  const { subject } = (await store.device(key)) ?? (await end(SIGNED_OUT));
  return await store.withPerson(subject, "renewal", async (account) => {
    call.liftLimits();
    // Another request may have replaced the token before this one got the lock.
    const device = await store.device(key);
    if (device === undefined || account === undefined) return await end(SIGNED_OUT);

    const wanted = { key, until: accounts.accessEnd() };
    const person = await provider.confirm(device.refreshToken, (next) => store.saveToken(key, next));
    if (person === undefined || accounts.personOf(person.subject) !== subject) {
      return await end("Your company's directory has ended your session. Sign in again.");
    }

    const terms = accounts.termsOf(person.groups) ?? (await end(NO_GROUP));
    const until = (await accounts.renew(account, terms, wanted)) ?? (await end(SIGNED_OUT));
    return { account, name: person.name, roles: terms.roles, until };
  });
}

/** The participant whose current key or reading session this is. */
async function findReader(
  server: ServerContext,
  key: Uint8Array,
  proof: SessionProof | undefined,
): Promise<Id<"acct"> | undefined> {
  const { client } = server;
  const use = await client.get(keys, key);
  if (use?.kind === "participant") return await accountOfKey(server, key);
  const session = proof && (await verifySession(client, proof));
  return session?.read && equalBytes(session.key, key) ? session.grantor : undefined;
}

/** Approvers and the holder of the company's key also need the names, and they sign with their own keys. */
async function isColleague(
  signOn: SignOn,
  key: Uint8Array,
  proof: SessionProof | undefined,
): Promise<boolean> {
  const reader = await findReader(signOn, key, proof);
  if (reader === undefined) return false;
  return equalBytes(reader, signOn.organisation) || (await signOn.accounts.member(reader)) !== undefined;
}

function addRoutes(server: ServerContext, signOn: SignOn): void {
  const { provider, store, accounts } = signOn;

  addSignedRoute(server, SIGN_ON_ROUTES.start, async (_, key) => ({ url: await provider.signInUrl(key) }));
  addSignedRoute(server, SIGN_ON_ROUTES.finish, (request, key, call) => finish(signOn, request, key, call));
  addSignedRoute(server, SIGN_ON_ROUTES.renew, (_, key, call) => renew(signOn, key, call));
  addSignedRoute(server, SIGN_ON_ROUTES.end, async (_, key) => {
    await endDevice(signOn, key);
    return { url: await provider.signOutUrl() };
  });

  addSignedRoute(server, SIGN_ON_ROUTES.names, async (request, key, call) => {
    const device = await store.device(key);
    if (device !== undefined && Date.now() - device.confirmedMs < ACCESS_MS) {
      call.liftLimits();
    } else if (!(await isColleague(signOn, key, request.session))) {
      throw new HttpError(403, "NOT_PERMITTED", "Only the company and its staff may read these names.");
    }
    return { people: await store.names(request.accounts) };
  });

  addSignedRoute(server, SIGN_ON_ROUTES.partnerKey, async ({ recipient }, key) => {
    if ((await store.device(key)) === undefined || !(await accounts.isCurrentDevice(key))) {
      throw new HttpError(403, "NOT_PERMITTED", "Only staff who are signed in may read the partners' names.");
    }
    return {
      serverKey: await server.client.publicKey(),
      copy: await partnerKeyFor(server.client, recipient),
    };
  });
}

export async function startSignOn(server: ServerContext, settings: SignOnSettings): Promise<void> {
  const provider = new Provider(settings, server.settings.publicUrl + SIGN_ON_RETURN_PATH, server.log);
  const store = await SignOnStore.open(server.shared);
  const accounts = await Accounts.open(server, settings);

  const own = await server.client.get(keys, await server.client.publicKey());
  if (own?.kind === "device") await store.saveName(own.id, "Integration server");

  addRoutes(server, { ...server, provider, store, accounts });
  server.background("sign-on renewals", async (signal) => {
    while (!signal.aborted) {
      await accounts.sendRenewals();
      await store.deleteIdleDevices();
      await systemTimer.sleep(BATCH_INTERVAL_MS, signal);
    }
  });
}
