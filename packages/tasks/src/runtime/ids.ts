import { toJson } from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";

export { shortId, shortIdText } from "@touchmark/client/text";

/** A record's id or code as text. */
export function keyText<K>(space: Pick<Keyspace<K, unknown>, "key">, key: K): string {
  const json = toJson(space.key, key);
  return typeof json === "string" ? json : JSON.stringify(json);
}

/** What a message calls a record of this kind. */
export function nounOf({ noun }: { readonly noun: string }): string {
  return noun === "version" ? "part or design" : noun;
}
