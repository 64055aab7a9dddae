/** Which domain declares a name, so that user interfaces can omit what a network does not run. */

import type { Domain } from "@touchmark/engine";
import { DOMAINS } from "../domains.ts";
import { isDomainEnabled } from "./optional-domains.ts";

const NAMES = {
  operation: ({ modules }) => modules.flatMap((it) => Object.keys(it.operations)),
  event: ({ modules }) =>
    modules
      .flatMap((it) => [...Object.values(it.operations), ...it.timers])
      .flatMap(({ events }) => events.map((it) => it.name)),
  keyspace: ({ manifests }) => manifests.flatMap(({ keyspaces }) => keyspaces.map((it) => it.name)),
  parameter: ({ parameters }) => Object.keys(parameters),
} satisfies Record<string, (domain: Domain) => readonly string[]>;

/** The optional domain that declares an operation or keyspace, or undefined if every network has the name. */
export function optionalDomainOf(kind: "operation" | "keyspace", name: string): string | undefined {
  return DOMAINS.find((it) => it.isOptional && NAMES[kind](it).includes(name))?.name;
}

/** `enabled` is the entry of `enabledDomains`. */
export function disabledDomains(enabled: readonly string[] = []): readonly string[] {
  return DOMAINS.map((it) => it.name).filter((it) => !isDomainEnabled(enabled, it));
}

/** The names that no other domain has. Several domains can emit the same event. */
export function namesOnlyIn(domains: readonly string[], kind: keyof typeof NAMES): readonly string[] {
  const others = new Set(DOMAINS.filter((it) => !domains.includes(it.name)).flatMap(NAMES[kind]));
  return DOMAINS.flatMap(NAMES[kind]).filter((it) => !others.has(it));
}
