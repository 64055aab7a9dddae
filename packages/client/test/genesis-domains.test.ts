import { OPTIONAL_DOMAIN_NAMES, OPTIONAL_DOMAINS } from "@touchmark/state";
import { expect, test } from "vitest";
import { buildGenesis, genesisDomains } from "../src/genesis/genesis-domains.ts";
import { GenesisDraft } from "../src/genesis/genesis-draft.ts";

const FACTORY = OPTIONAL_DOMAINS.filter((it) => it.presets?.includes("factory")).map((it) => it.name);

test.each([
  ["all", OPTIONAL_DOMAIN_NAMES],
  ["none", []],
  ["factory", FACTORY],
  [`factory, ${OPTIONAL_DOMAIN_NAMES.toReversed()}`, OPTIONAL_DOMAIN_NAMES],
])("L-60 the choice %j gives the domains %j", (text, domains) => {
  expect(genesisDomains(text)).toEqual(domains);
});

test.each(["", "factroy", "shop,invoices"])("L-60 the choice %j is refused", (text) => {
  expect(() => genesisDomains(text)).toThrow("is not an optional domain");
});

test.each([
  ["buildGenesis", buildGenesis],
  ["GenesisDraft.create", GenesisDraft.create],
])("L-60 %s refuses a plan without domains from a caller that has no types", (_, found) => {
  const plan = { name: "mint", time: 1n, parameters: [], currencies: [] };

  expect(() => Reflect.apply(found, undefined, [plan])).toThrow("does not choose its optional domains");
});
