/** MS-2: the browser keeps the message secret until sign-out, so that messages need no passphrase. */
import { ApiError, TransactionError } from "@touchmark/client";
import type { TaskClient } from "@touchmark/tasks";
import type { Connection } from "./connection.ts";
import { storedKey, updateSignIn } from "./stored-keys.ts";

/** Registers the message keys if necessary. A refusal is only a warning, so that it cannot prevent a sign-in. */
export async function keepMessageKey(client: TaskClient, { key, chain }: Connection): Promise<void> {
  const { setUpMessages, shareOrderKeys, unlockMessageSecret } = await import(
    "@touchmark/tasks/internal/messages"
  );
  const stored = key.kind === "stored" ? storedKey(key.file.publicKey) : undefined;
  if (stored !== undefined) {
    await updateSignIn(stored, chain, { messageSecret: await unlockMessageSecret(client) });
  }
  try {
    await setUpMessages(client, {});
    await shareOrderKeys(client);
  } catch (error) {
    if (!(error instanceof TransactionError || error instanceof ApiError)) throw error;
    client.warn(`Messages are not set up: ${error.message}.`);
  }
}
