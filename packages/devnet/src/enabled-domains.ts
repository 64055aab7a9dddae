import { enabledDomains, OPTIONAL_DOMAIN_NAMES, SINGLETON_KEY } from "@touchmark/state";
import type { Actors } from "./actors.ts";
import { DevnetError } from "./errors.ts";

export async function readDomains(actors: Actors): Promise<readonly string[]> {
  const client = await actors.as("registrar");
  return (await client.get(enabledDomains, SINGLETON_KEY)) ?? [];
}

/** `subject` names the feature that needs the domain. */
export async function requireDomain(actors: Actors, domain: string, subject: string): Promise<void> {
  if (!OPTIONAL_DOMAIN_NAMES.includes(domain) || (await readDomains(actors)).includes(domain)) return;
  throw new DevnetError(
    "DOMAIN_DISABLED",
    `${subject} needs the domain ${domain}, which is not enabled on this devnet`,
    `Propose it with \`touchmark governance proposal create enable-domain ${domain} --as operator-0\`, or create another devnet with --home.`,
  );
}
