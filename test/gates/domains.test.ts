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

test.each([
  ["trade", "designs", 0],
  ["trade", "identity", 0],
  ["designs", "files", 0],
  ["designs", "trade", 1],
  ["designs", "shop", 1],
  ["identity", "files", 1],
])("in tasks, an import from %s to %s has %i findings", (importer, imported, count) => {
  const tree = treeOf({
    "packages/engine/src/modules/identity/domain.ts": "dependsOn: []",
    [`${MODULES}/files/domain.ts`]: "dependsOn: []",
    [`${MODULES}/designs/domain.ts`]: "dependsOn: []",
    [`${MODULES}/trade/domain.ts`]: 'import "../designs/a.ts"; dependsOn: ["designs"]',
    [`${MODULES}/shop/domain.ts`]: 'import "../trade/a.ts"; dependsOn: ["trade"]',
    [`packages/tasks/src/domains/${importer}/a.ts`]: `import "../${imported}/a.ts";`,
  });
  expect(checkDomains(tree)).toHaveLength(count);
});
