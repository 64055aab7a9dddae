import { equalBytes, ID_BYTES, type Id, type Nanos } from "@touchmark/core";
import { type Keyspace, keyOf, type Named, numberOfKey, type Write } from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";
import { catalog } from "../../../src/records/all.ts";

/** A block of a hostile walk. It has either one operation or only timers, so each change has a known cause. */
export interface Step {
  readonly before: DecodedStore;
  readonly after: DecodedStore;
  readonly writes: readonly Write[];
  readonly now: Nanos;
  readonly op: Named | undefined;
  readonly refusal: string | undefined;
  /** The participant that signed the operation. Every other participant is a possible victim. */
  readonly signer: Id<"acct"> | undefined;
}

export function changesOf<K, V>({ before, after, writes }: Step, space: Keyspace<K, V>) {
  return writes
    .filter((it) => numberOfKey(it.key) === space.number)
    .map((it) => keyOf(space, it.key))
    .map((key) => ({ key, old: before.find(space, key), next: after.find(space, key) }));
}

export function createdIn<K, V>(step: Step, space: Keyspace<K, V>): readonly (readonly [K, V])[] {
  return changesOf(step, space).flatMap(({ key, old, next }) =>
    old === undefined && next !== undefined ? [[key, next] as const] : [],
  );
}

/** Every id in the value, at any depth. */
export function idsIn(value: unknown): readonly Uint8Array[] {
  if (value instanceof Uint8Array) return value.length === ID_BYTES ? [value] : [];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(idsIn) : [];
}

export function names(value: unknown, id: Uint8Array | undefined): boolean {
  return id !== undefined && idsIn(value).some((it) => equalBytes(it, id));
}

/** The records of any kind that have this id. */
export function recordsOf(store: DecodedStore, id: Uint8Array): readonly unknown[] {
  return catalog.entities.flatMap((it) =>
    it.idKind !== undefined && store.all(it).length > 0 ? (store.find(it, id) ?? []) : [],
  );
}
