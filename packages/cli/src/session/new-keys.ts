/** The keys that task commands create. A key is stored before anything that names it is signed. */
import { newKey } from "@touchmark/client/keys";
import type { Signer } from "@touchmark/core";
import type { Invocation } from "./invocation.ts";

export const PLAIN_KEYS_FLAG = ["--insecure-plain-keys", "Store the new key unencrypted"] as const;

export interface NewKeyFlags {
  readonly insecurePlainKeys?: boolean;
}

/** Reuses a key of this name, so that a repeated command continues with it. The task rejects a key that is in use. */
export async function openOrCreateKey(cli: Invocation, name: string, flags: NewKeyFlags): Promise<Signer> {
  const { keys } = cli.session;
  if (!keys.names().includes(name)) {
    await keys.write(name, newKey(), { isPlain: flags.insecurePlainKeys === true });
  }
  return await cli.signer(name);
}
