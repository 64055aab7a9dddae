import { list, text } from "@touchmark/core";
import { keyspace, SINGLETON_KEY, SINGLETON_SCHEMA, type StateView } from "../store/keyspace.ts";
import { ENGINE_KEYSPACES } from "./engine.ts";

const OPTIONAL_DOMAINS_MAX = 64;
const DOMAIN_NAME_LENGTH_MAX = 32;

export const domainNameSchema = text(1, DOMAIN_NAME_LENGTH_MAX);
export const domainListSchema = list(domainNameSchema, 0, OPTIONAL_DOMAINS_MAX);

/** L-60: the optional domains that this chain runs. The entry always exists, and only grows. */
export const enabledDomains = keyspace(
  "enabledDomains",
  ENGINE_KEYSPACES.enabledDomains,
  SINGLETON_SCHEMA,
  domainListSchema,
  "public",
);

export function hasOptionalDomain(state: StateView, name: string): boolean {
  return state.get(enabledDomains, SINGLETON_KEY)?.includes(name) ?? false;
}
