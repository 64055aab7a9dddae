/** I-14: the index of participant names. */
import { type Digest, type Hasher, type Id, utf8ToBytes } from "@touchmark/core";
import { participantNames } from "../records/identity.ts";
import type { Keyspace } from "../store/keyspace.ts";

interface NameHasher {
  readonly hasher: Pick<Hasher, "sha256">;
}

interface Writable {
  get<K, V>(space: Keyspace<K, V>, key: K): V | undefined;
  put<K, V>(space: Keyspace<K, V>, key: K, value: V): void;
}

/** Ignores the case of ASCII letters only. Other case mappings depend on the runtime's Unicode version. */
export function nameKey({ hasher }: NameHasher, name: string): Digest {
  const lowercase = name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
  return hasher.sha256(utf8ToBytes(lowercase));
}

/** Call this once per participant, when it becomes verified. */
export function indexName(
  state: Writable,
  chain: NameHasher,
  id: Id<"acct">,
  name: string | undefined,
): void {
  if (name === undefined) return;
  const key = nameKey(chain, name);
  const { first = id, count = 0 } = state.get(participantNames, key) ?? {};
  state.put(participantNames, key, { first, count: count + 1 });
}
