import { InputError } from "@touchmark/client";
import type { LightClient } from "@touchmark/client/light";
import { disabledDomains, enabledDomains, SINGLETON_KEY } from "@touchmark/state";
import { disabledDomain } from "./refusals.ts";

/** The optional domains that the chain does not run. A vote can shorten the list, and nothing extends it. */
export async function readDisabledDomains(light: LightClient): Promise<readonly string[]> {
  return disabledDomains((await light.read(enabledDomains, SINGLETON_KEY)).value);
}

export function disabledDomainError(domain: string): InputError {
  const { reason, advice, fix } = disabledDomain(domain);
  return new InputError(reason, advice, "DOMAIN_DISABLED", { fix });
}
