import { SINGLETON_KEY, versions } from "@touchmark/state";
import type { PassportSource } from "./passport-source.ts";

/** Check this before reading a keyspace of a later version, which a node that is not upgraded does not know. */
export async function isVersionActive(
  source: Pick<PassportSource, "read">,
  version: number,
): Promise<boolean> {
  const { value: activations = [], height } = await source.read(versions, SINGLETON_KEY);
  return activations.some((it) => it.version >= version && it.from <= height);
}
