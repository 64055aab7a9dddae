import { genesisDomains } from "@touchmark/client";

export const DOMAINS_FLAG = [
  "--domains <list>",
  "Optional domains: factory, marketplace, all, none, or a list such as factory,finance (default: all)",
] as const;

export function parseDomains(text: string | undefined): readonly string[] | undefined {
  return text === undefined ? undefined : genesisDomains(text);
}
