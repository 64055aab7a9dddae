import { DOMAINS } from "../domains.ts";

/** `enabled` is the entry of `enabledDomains`. A required domain is always enabled, as is one without ledger rules. */
export function isDomainEnabled(enabled: readonly string[], name: string): boolean {
  return enabled.includes(name) || !DOMAINS.some((it) => it.name === name && it.isOptional);
}
