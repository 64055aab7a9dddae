/** The parts that commands share to read an account, now or as of a past height. */

import type { LightClient } from "@touchmark/client/light";
import { Height, hexToBytes, type Id, idFromText, isRejection } from "@touchmark/core";
import { usageError } from "../terminal/errors.ts";
import { parseInteger } from "../terminal/flags.ts";
import { accountOfKey } from "./accounts.ts";
import { withInvocation } from "./invocation.ts";
import type { Session } from "./session.ts";

export const ACCOUNT_ADVICE = "Pass an account id, a public key in hex, or the name of one of your keys.";
const KEY_BYTES = 32;
/** N-115: the flag that reads state as of a past height. */
export const AS_OF = [
  "--height <height>",
  "Read as of this height (requires storage.history on the node)",
] as const;

export interface AsOf {
  readonly height?: string;
}

export function asOf(text: string | undefined): { readonly height?: Height } {
  if (text === undefined) return {};
  return { height: Height.of(parseInteger("--height", text, 0, Number.MAX_SAFE_INTEGER)) };
}

/** Resolves an account id, a public key or a local key name. With a genesis, also a name or an id prefix. */
export async function resolveAccount(session: Session, text: string): Promise<Id<"acct">> {
  const id = idFromText("acct", text);
  if (!isRejection(id)) return id;
  const isKey = hexToBytes(text)?.length === KEY_BYTES || session.keys.names().includes(text);
  if (!isKey && (await session.trusted()) !== undefined) {
    return await withInvocation(session, {}, (cli) => cli.participant(text));
  }
  const key = hexToBytes(text) ?? hexToBytes(await session.keys.publicKey(text));
  if (key?.length !== KEY_BYTES) throw usageError(`invalid account ${text}`, ACCOUNT_ADVICE);
  return await accountOfKey(session, key);
}

/** Nodes prove only the latest state. */
export async function lightAsOf(
  session: Session,
  height: string | undefined,
): Promise<LightClient | undefined> {
  return height === undefined ? await session.light() : undefined;
}

export function printVerification(
  { out }: Session,
  light: LightClient | undefined,
  height: string | undefined,
): void {
  if (height === undefined) out.verification(light !== undefined);
  else out.unproven("Only the latest state has proofs.");
}
