import { OPTIONAL_DOMAIN_NAMES } from "@touchmark/state";
import { expect, test } from "vitest";
import { DOMAINS } from "../src/domains.ts";

test("the help and the ledger agree on which domains are optional", () => {
  const optional = DOMAINS.filter((it) => it.isOptional).map((it) => it.name);
  expect(optional.sort()).toEqual([...OPTIONAL_DOMAIN_NAMES].sort());
});
