/** The domains import the shared code, so the shared code finds them here and never imports them. */

import { signal } from "@preact/signals";
import { must } from "@touchmark/core";
import type { Domain, Table } from "./domain.ts";
import type { RecordKind } from "./record-kind.ts";

let registered: readonly Domain[] | undefined;

/** Call it before the first page renders. */
export function registerDomains(domains: readonly Domain[]): void {
  registered = domains;
}

/** The optional domains that the current chain does not run. A component that reads it renders again after a vote. */
export const disabledDomains = signal<readonly string[]>([]);

export function isEnabled(domain: string | undefined): boolean {
  return domain === undefined || !disabledDomains.value.includes(domain);
}

/** It includes the disabled ones. */
export function registeredDomains(): readonly Domain[] {
  return must(registered, "the registered domains");
}

/** Joins one list of each enabled domain, in the order of the domains. */
export function allDeclared<T>(listOf: (domain: Domain) => readonly T[] | undefined): readonly T[] {
  return registeredDomains()
    .filter((it) => isEnabled(it.name))
    .flatMap((it) => listOf(it) ?? []);
}

/** Looks up a key in one table of each domain. The key may come from a URL, so inherited properties do not count. */
export function findDeclared<Value>(
  tableOf: (domain: Domain) => Table<string, Value> | undefined,
  key: string,
): Value | undefined {
  return registeredDomains()
    .map(tableOf)
    .find((it) => it && Object.hasOwn(it, key))?.[key];
}

export function declaredKind(id: string): RecordKind | undefined {
  return allDeclared((it) => it.kinds).find((it) => id.startsWith(`${it.prefix}1`));
}
