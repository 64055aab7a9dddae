/** L-60: the domains that a network may leave out. */
import { DOMAINS } from "../domains.ts";
import type { Domain } from "../engine/module.ts";
import { domainVersion } from "../engine/registry.ts";

export const OPTIONAL_DOMAINS: readonly Domain[] = DOMAINS.filter((it) => it.isOptional);
export const OPTIONAL_DOMAIN_NAMES: readonly string[] = OPTIONAL_DOMAINS.map((it) => it.name);

export function optionalDomainsAt(version: number): readonly Domain[] {
  return OPTIONAL_DOMAINS.filter((it) => domainVersion(it) <= version);
}

/** `enabled` is the entry of `enabledDomains`. A required domain is always enabled, as is one without ledger rules. */
export function isDomainEnabled(enabled: readonly string[], name: string): boolean {
  return enabled.includes(name) || !OPTIONAL_DOMAIN_NAMES.includes(name);
}

/** Why a genesis cannot list these domains, if it cannot. */
export function findDomainDefect(names: readonly string[], optional = OPTIONAL_DOMAINS): string | undefined {
  for (const [at, name] of names.entries()) {
    const domain = optional.find((it) => it.name === name);
    if (domain === undefined) return `${JSON.stringify(name)} is not an optional domain`;
    if (names.indexOf(name) < at) return `the domain ${name} is listed twice`;
    const missing = optional.find((it) => domain.dependsOn.includes(it.name) && !names.includes(it.name));
    if (missing !== undefined) return `the domain ${name} needs the domain ${missing.name}`;
  }
  return undefined;
}
