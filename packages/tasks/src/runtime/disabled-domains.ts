import { InputError } from "@touchmark/client";
import type { LightClient } from "@touchmark/client/light";
import { disabledDomains, enabledDomains, SINGLETON_KEY } from "@touchmark/state";

/** The optional domains that the chain does not run. A vote can shorten the list, and nothing extends it. */
export async function readDisabledDomains(light: LightClient): Promise<readonly string[]> {
  return disabledDomains((await light.read(enabledDomains, SINGLETON_KEY)).value);
}

export function disabledDomainError(domain: string): InputError {
  return new InputError(
    `this network has not enabled the domain "${domain}"`,
    "The operators can add it with a vote.",
    "DOMAIN_DISABLED",
    { fix: { task: "governance.proposal.create.domain", values: { domain }, by: "An operator" } },
  );
}
