/** L-60: the domains that a network may leave out. */

import type { Domain } from "@touchmark/engine";
import { DOMAINS } from "../domains.ts";

/** The kinds of network that founders can choose instead of listing domains. */
export const DOMAIN_PRESETS = ["factory", "marketplace"] as const;

declare module "@touchmark/engine" {
  interface Domain {
    /** The presets that include this optional domain. They must also include its dependencies. */
    readonly presets?: readonly (typeof DOMAIN_PRESETS)[number][];
  }
}

export const OPTIONAL_DOMAINS: readonly Domain[] = DOMAINS.filter((it) => it.isOptional);
export const OPTIONAL_DOMAIN_NAMES: readonly string[] = OPTIONAL_DOMAINS.map((it) => it.name);

/** `enabled` is the entry of `enabledDomains`. A required domain is always enabled, as is one without ledger rules. */
export function isDomainEnabled(enabled: readonly string[], name: string): boolean {
  return enabled.includes(name) || !OPTIONAL_DOMAIN_NAMES.includes(name);
}
