import { OPTIONAL_DOMAIN_NAMES } from "@touchmark/state";
import { expect, test } from "vitest";
import { genesisDomains } from "../src/genesis/genesis-domains.ts";

test.each([
  ["all", OPTIONAL_DOMAIN_NAMES],
  ["none", []],
  ["factory", ["channels"]],
  ["factory, finance,channels", ["finance", "channels"]],
])("L-60 the choice %j gives the domains %j", (text, domains) => {
  expect(genesisDomains(text)).toEqual(domains);
});

test.each(["", "factroy", "shop,invoices"])("L-60 the choice %j is refused", (text) => {
  expect(() => genesisDomains(text)).toThrow("is not an optional domain");
});
