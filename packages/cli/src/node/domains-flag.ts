import { genesisDomains } from "@touchmark/client";
import { collect } from "../terminal/flags.ts";

export const DOMAINS_FLAG = [
  "--domains <list>",
  "Optional domains: factory, marketplace, all, none, or a list such as factory,finance (repeatable, default: all)",
  collect,
] as const;

export function parseDomains(lists: readonly string[] | undefined): readonly string[] | undefined {
  return lists && genesisDomains(lists.join());
}
