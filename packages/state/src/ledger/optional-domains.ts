/** L-60: the domains that a network may leave out. */

import type { Domain } from "@touchmark/engine";
import { DOMAINS } from "../domains.ts";

export const OPTIONAL_DOMAINS: readonly Domain[] = DOMAINS.filter((it) => it.isOptional);
export const OPTIONAL_DOMAIN_NAMES: readonly string[] = OPTIONAL_DOMAINS.map((it) => it.name);

/** `enabled` is the entry of `enabledDomains`. A required domain is always enabled, as is one without ledger rules. */
export function isDomainEnabled(enabled: readonly string[], name: string): boolean {
  return enabled.includes(name) || !OPTIONAL_DOMAIN_NAMES.includes(name);
}
