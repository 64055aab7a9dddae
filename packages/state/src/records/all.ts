/** Exports the records that domains share, and derives the ledger-wide tables. Conflicts fail at startup. */

import { ALL_MANIFESTS } from "../manifests.ts";
import type { CustomRefusalCode } from "./custom.ts";
import { addActions } from "./governance.ts";
import { assertUnique, type Entity, isLinked, type Manifest } from "./manifest.ts";

export * from "./bills.ts";
export * from "./certificates.ts";
export * from "./certification.ts";
export * from "./channel-link.ts";
export * from "./channels.ts";
export * from "./designs.ts";
export * from "./deviations.ts";
export * from "./fabrication.ts";
export * from "./files.ts";
export * from "./finance.ts";
export * from "./governance.ts";
export * from "./gtins.ts";
export * from "./identity.ts";
export * from "./kits.ts";
export * from "./licences.ts";
export * from "./machines.ts";
export * from "./materials.ts";
export * from "./meters.ts";
export * from "./orders.ts";
export * from "./payments.ts";
export * from "./rate-cards.ts";
export * from "./recalls.ts";
export * from "./remanufacture.ts";
export * from "./reputation.ts";
export * from "./seals.ts";
export * from "./staff.ts";
export * from "./units.ts";
export * from "./warranties.ts";

type CodesOf<M> = M extends Manifest ? keyof M["refusals"] : never;
export type RefusalCode = CodesOf<(typeof ALL_MANIFESTS)[number]> | CustomRefusalCode;

/** L-1: numbers of removed keyspaces. They are never assigned again, so old entries cannot be misread. */
export const RETIRED_NUMBERS: readonly number[] = [27, 28, 104, 143];

function isCodeOf(manifests: readonly Manifest[], name: string): name is RefusalCode {
  return manifests.some((it) => Object.hasOwn(it.refusals, name));
}

function tablesOf(manifests: readonly Manifest[]) {
  const refusals = manifests
    .flatMap((it) => Object.entries(it.refusals))
    .flatMap(([code, [number, message, advice]]) =>
      isCodeOf(manifests, code) ? [{ code, number, message, advice }] : [],
    )
    .sort((a, b) => a.number - b.number);
  const keyspaces = manifests.flatMap((it) => it.keyspaces);
  const numbers: readonly number[] = keyspaces.map((it) => it.number).sort((a, b) => a - b);
  const entities: readonly Entity[] = keyspaces.filter((it): it is Entity => "noun" in it);
  const uniqueValues: Readonly<Record<string, readonly (string | number)[]>> = {
    "refusal code": refusals.map((it) => it.code),
    "refusal number": refusals.map((it) => it.number),
    "keyspace name": keyspaces.map((it) => it.name),
    "keyspace number": [...numbers, ...RETIRED_NUMBERS],
    "entity noun": entities.map((it) => it.noun),
    "entity path": entities.map((it) => it.path),
    "id kind": entities.flatMap((it) => it.idKind ?? []),
    "link index": entities.filter(isLinked).map((it) => it.linkIndex),
    command: manifests.flatMap((it) => Object.keys(it.commands)),
  };
  for (const [label, values] of Object.entries(uniqueValues)) assertUnique(label, values);
  addActions(manifests.flatMap((it) => it.actions ?? []));
  return { manifests, refusals, keyspaces, numbers, entities };
}

/**
 * The tables include the installed custom modules (N-470). `REFUSALS` and `KEYSPACE_NUMBERS` are in ascending
 * number order, which is also the order of the keyspaces in a store.
 */
export let {
  manifests: MANIFESTS,
  refusals: REFUSALS,
  keyspaces: KEYSPACES,
  numbers: KEYSPACE_NUMBERS,
  entities: ENTITIES,
} = tablesOf(ALL_MANIFESTS);

/** Changes nothing if a manifest conflicts with another. */
export function setCustomManifests(custom: readonly Manifest[]): void {
  ({
    manifests: MANIFESTS,
    refusals: REFUSALS,
    keyspaces: KEYSPACES,
    numbers: KEYSPACE_NUMBERS,
    entities: ENTITIES,
  } = tablesOf([...ALL_MANIFESTS, ...custom]));
}

/** A value computed from the ledger-wide tables or the registry. It is computed again if the modules change. */
export function derived<T>(compute: () => T): () => T {
  let cached: { readonly manifests: readonly Manifest[]; readonly value: T } | undefined;
  return () => {
    if (cached?.manifests !== MANIFESTS) cached = { manifests: MANIFESTS, value: compute() };
    return cached.value;
  };
}

export function isRefusalCode(name: string): name is RefusalCode {
  return isCodeOf(MANIFESTS, name);
}
