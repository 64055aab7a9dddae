/** Checks the key with which the server signs. */
import { ApiError, InputError } from "@touchmark/client";
import { timeToText } from "@touchmark/client/text";
import { DAY, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { keys, managedAccounts } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { operationNamed, sessionOfKey, staffMember } from "@touchmark/tasks/internal/identity";
import type { ServerContext } from "./integration.ts";

const WARNING_PERIOD = 21n * DAY;
const CHECK_INTERVAL_MS = 3_600_000;
const INIT = "Run `touchmark integrations init` with the company's key";

interface Authority {
  /** Undefined for a session key, which needs no `for`. */
  readonly company?: Id<"acct">;
  readonly until: Nanos;
}

async function findAuthority(client: TaskClient): Promise<Authority | undefined> {
  const key = await client.publicKey();
  const use = await client.get(keys, key);
  if (use?.kind === "participant") {
    throw new InputError(
      "the integration server must not sign with a participant's own key",
      `${INIT}. It creates a key with limited rights for the server. A registrar, an issuer or an NFC verifier uses a session key instead.`,
      "NOT_PERMITTED",
    );
  }

  if (use?.kind !== "device") {
    const session = await sessionOfKey(client, key);
    return session === undefined || session.status === "ended" ? undefined : { until: session.record.until };
  }

  const account = await client.get(managedAccounts, use.id);
  const device = account?.devices.find((it) => equalBytes(it.key, key));
  const member = account && (await staffMember(client, account.company, use.id));
  if (device === undefined || member === undefined) return undefined;
  return { company: member.company, until: device.until < member.until ? device.until : member.until };
}

/** Throws unless the key belongs to a current appointment or session. */
export async function requireDelegatedKey(client: TaskClient): Promise<Authority> {
  const authority = await findAuthority(client).catch((error: unknown) => {
    if (error instanceof ApiError && error.code === "SIGN_IN_DENIED") return undefined;
    throw error;
  });
  if (authority !== undefined && client.now() <= authority.until) return authority;
  throw new InputError(
    "the server's key has no current appointment or session",
    `${INIT}, or create a new session.`,
    "NOT_PERMITTED",
  );
}

/** For a feature whose operations no staff role includes. */
export async function requireSessionFor(
  { client }: ServerContext,
  ...operations: readonly string[]
): Promise<void> {
  const session = await sessionOfKey(client, await client.publicKey());
  const allowed = session?.record.ops ?? [];
  if (
    allowed.length === operations.length &&
    operations.every((it) => allowed.includes(operationNamed(it)))
  ) {
    return;
  }
  throw new InputError(
    `this server needs a session key that can only send ${operations.join(", ")}`,
    `Create one with \`touchmark participant session create server --allow ${operations.join(",")} --read --expires 90d\`. Then pass --as server, and set no key-file.`,
    "NOT_PERMITTED",
  );
}

/** Logs a warning at each check while the key expires soon. Returns a function that reports this state. */
export function watchExpiry({ client, log, background }: ServerContext): () => boolean {
  let isExpiring = false;
  background("signing key", async () => {
    for (;;) {
      const { company, until } = await requireDelegatedKey(client);
      isExpiring = until - client.now() < WARNING_PERIOD;
      const fix = company === undefined ? "Create a new session" : `${INIT} to renew it`;
      if (isExpiring) log.warn(`The server's key expires at ${timeToText(until)}. ${fix}.`);
      await client.sleep(CHECK_INTERVAL_MS);
    }
  });
  return () => isExpiring;
}
