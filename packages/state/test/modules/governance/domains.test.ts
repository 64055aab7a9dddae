import { findDomainDefect } from "@touchmark/engine";
import { expect, test } from "vitest";
import { DOMAIN_PRESETS, OPTIONAL_DOMAINS } from "../../../src/ledger/optional-domains.ts";

test.each(DOMAIN_PRESETS)("L-60 the preset %s includes the dependencies of its domains", (preset) => {
  const names = OPTIONAL_DOMAINS.filter((it) => it.presets?.includes(preset)).map((it) => it.name);
  expect(findDomainDefect(names, OPTIONAL_DOMAINS)).toBeUndefined();
});
