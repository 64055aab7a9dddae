/** Starts and ends this browser's session. */
import { buildTransaction, InputError, ignoreDenial, op } from "@touchmark/client";
import { type AsyncSigner, newWebCryptoKey, webCryptoSigner } from "@touchmark/client/keys";
import { parseMoney } from "@touchmark/client/text";
import { DAY, Duration, HOUR, idToText } from "@touchmark/core";
import { currencies, sessionOperations } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  createSession,
  enableNotifications,
  revokeSession,
  type ScopeInput,
  sessionOfKey,
} from "@touchmark/tasks/internal/identity";
import { currentChain, isInChannel } from "../network/chains.ts";
import { currentClient, switchTo } from "./account.ts";
import { runAction } from "./action.tsx";
import { type Connection, connect } from "./connection.ts";
import type { StoredKey } from "./database.ts";
import { keepMessageKey } from "./message-key.ts";
import {
  deleteSessions,
  removeKey,
  sessionSigner,
  signInOf,
  updateKey,
  updateSignIn,
} from "./stored-keys.ts";

export type SessionLimits = Pick<ScopeInput, "limits" | "validFor">;

const DAILY_WORK = "Daily work: designs, files, orders, quotes, production and payments";

/** The first length that the network allows is the default. */
const LENGTHS = [
  { value: "week", label: "7 days", duration: 7n * DAY },
  { value: "day", label: "1 day", duration: DAY },
  { value: "hour", label: "1 hour", duration: HOUR },
  { value: "month", label: "30 days", duration: 30n * DAY },
];
export const DEFAULT_LIMIT = "500";
/** A scope has at most this many spending limits (L-8). */
const CURRENCIES_MAX = 16;

export async function readSessionChoices(client: TaskClient) {
  const [longest, { items }] = await Promise.all([
    client.parameter("sessionMax"),
    client.api.list(currencies, { limit: CURRENCIES_MAX }),
  ]);
  return {
    lengths: LENGTHS.filter((it) => it.duration <= longest),
    formats: await Promise.all(items.map((it) => client.currency(it.id))),
  };
}

function unsupported(): never {
  throw new InputError(
    "this browser cannot create a session key",
    "Update the browser to a version that supports Ed25519, or sign in without a session.",
  );
}

async function revokeStoredSession(client: TaskClient, stored: StoredKey): Promise<void> {
  const { session } = signInOf(stored, currentChain());
  const state = session && (await sessionOfKey(client, session.publicKey).catch(ignoreDenial));
  if (state !== undefined && state.status !== "ended") await revokeSession(client, { session: state.id });
}

interface SignInOptions {
  /** Without limits, no session is granted and every task asks for the passphrase. */
  readonly limits: SessionLimits | undefined;
  readonly unlocked: AsyncSigner | undefined;
  readonly onDone: (() => void) | undefined;
  readonly isApproved?: boolean;
}

/** Signs in, and replaces the key's previous session. */
export async function signIn(
  stored: StoredKey,
  { limits, unlocked, onDone, isApproved }: SignInOptions,
): Promise<void> {
  const key = { kind: "stored", file: stored.file } as const;
  const connection = await connect(key, currentChain(), unlocked);
  if (connection === undefined) {
    throw new InputError("this key is not registered yet", "Ask a registrar to approve your application.");
  }
  const run = async (client: TaskClient) => {
    // Without a session to grant, nothing else would ask for the passphrase.
    if (limits === undefined) await client.signer();
    const session = limits && (await newWebCryptoKey().catch(unsupported));
    if (limits !== undefined && session !== undefined) {
      const signer = webCryptoSigner(session);
      await createSession(client, {
        ...limits,
        operations: sessionOperations("daily"),
        operationsText: DAILY_WORK,
        signer,
        mayRead: true,
      });
    }
    await keepMessageKey(client, connection);
    // The first sign-in after a sign-up. Later ones leave the user's choice alone.
    if (stored.waitsFor !== undefined && connection.chain.channel === undefined) {
      await enableNotifications(client, {});
    }
    await revokeStoredSession(client, stored);
    await updateSignIn(stored, connection.chain, { session, participant: idToText("acct", connection.id) });
    if (connection.chain.channel === undefined) await updateKey(stored, { waitsFor: undefined });
    // A new connection has no token of the previous session.
    return await connect(key);
  };
  const success = `You are signed in as ${stored.name}.`;
  const finish = (next: Connection | undefined): void => {
    switchTo(next);
    onDone?.();
  };
  await runAction(connection, { title: "Sign in", success, run, onDone: finish, isApproved }, unlocked);
}

/** Signs in with the default session and no review, after the user has unlocked the key in order to sign in. */
export async function signInWithDefaults(
  stored: StoredKey,
  unlocked: AsyncSigner,
  onDone: (() => void) | undefined,
): Promise<void> {
  const {
    lengths: [length],
    formats,
  } = await readSessionChoices(currentClient());
  const amounts = formats.map((it) => ({ currency: it.code, amount: parseMoney(DEFAULT_LIMIT, it) }));
  const limits = length && { validFor: Duration.of(length.duration), limits: amounts };
  await signIn(stored, { limits, unlocked, onDone, isApproved: true });
}

/** The revocation ends the session's access to a channel's node, so its outcome cannot be proven. */
async function revokeOwnChannelSession(client: TaskClient, stored: StoredKey): Promise<void> {
  const signer = sessionSigner(stored.file.publicKey, currentChain());
  const state = signer && (await sessionOfKey(client, signer.publicKey).catch(ignoreDenial));
  if (signer === undefined || state === undefined) return;
  const ops = [op("session.revoke", { session: state.id })];
  await client.api.submit(await buildTransaction({ chainId: client.chainId, signer }, ops), {
    wait: "final",
  });
}

/**
 * The session key is deleted even if the network cannot be reached to revoke it. So are the session keys of
 * other chains and of participants who signed in earlier, because the browser then looks signed out.
 */
async function endSession(client: TaskClient, stored: StoredKey): Promise<void> {
  const revoke = isInChannel() ? revokeOwnChannelSession : revokeStoredSession;
  await revoke(client, stored).catch((error: unknown) => {
    if (error instanceof InputError && error.code === "CANCELLED") throw error;
    client.warn(
      "The session could not be revoked on the network. Its key has been deleted from this browser.",
    );
  });
  await deleteSessions();
}

export function signOut(connection: Connection, stored: StoredKey): Promise<void> {
  return runAction(connection, {
    title: "Sign out",
    success: "You are signed out. Your encrypted key stays in this browser.",
    run: (client) => endSession(client, stored),
    onDone: () => switchTo(undefined),
  });
}

export function signOutAndRemove(connection: Connection, stored: StoredKey): Promise<void> {
  return runAction(connection, {
    title: "Remove your key",
    success: "Your key was removed from this browser.",
    run: async (client) => {
      await endSession(client, stored);
      await removeKey(stored);
    },
    onDone: () => switchTo(undefined),
  });
}
