/** L-60: the domains that a network may leave out. */
import type { Domain } from "../execution/module.ts";

/** Why a genesis cannot list these domains, if it cannot. */
export function findDomainDefect(names: readonly string[], optional: readonly Domain[]): string | undefined {
  for (const [at, name] of names.entries()) {
    const domain = optional.find((it) => it.name === name);
    if (domain === undefined) return `${JSON.stringify(name)} is not an optional domain`;
    if (names.indexOf(name) < at) return `the domain ${name} is listed twice`;
    const missing = optional.find((it) => domain.dependsOn.includes(it.name) && !names.includes(it.name));
    if (missing !== undefined) return `the domain ${name} needs the domain ${missing.name}`;
  }
  return undefined;
}
