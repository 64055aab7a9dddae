import { expect, test } from "vitest";
import { checkDomains } from "../../scripts/tidy/domains.ts";
import { treeOf } from "./fixtures.ts";

const MODULES = "packages/state/src/modules";

test.each([
  ['"payments", "files"', 0],
  ['"files"', 1],
  ['"payments"', 1],
  ['"files", "identity", "payments"', 1],
])("a domain that imports files and payments, and declares [%s], has %i findings", (list, count) => {
  const tree = treeOf({
    [`${MODULES}/identity/domain.ts`]: "dependsOn: []",
    [`${MODULES}/files/domain.ts`]: "dependsOn: []",
    [`${MODULES}/payments/domain.ts`]: 'import "../identity/a.ts"; dependsOn: ["identity"]',
    [`${MODULES}/trade/orders/a.ts`]: 'import "../../payments/a.ts"; import "../../files/a.ts";',
    [`${MODULES}/trade/domain.ts`]: `dependsOn: [${list}]`,
  });
  expect(checkDomains(tree)).toHaveLength(count);
});
