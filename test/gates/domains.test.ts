import { expect, test } from "vitest";
import { checkDomains } from "../../scripts/tidy/domains.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

const MODULES = "packages/state/src/modules";
const REWARDS = {
  [`${MODULES}/rewards/module.ts`]: 'operation({ name: "reward.open" }); event(\n  "reward.opened", 1);',
  [`${MODULES}/rewards/records.ts`]: 'keyspace("claimedWork", 1);',
  "packages/tasks/src/rewards/rewards.ts": 'task({ name: "finance.reward.create" });',
};
const USES = [
  'import { page } from "../rewards/page.ts";',
  'import type { Reward } from "@touchmark/state/rewards";',
  'await import("@touchmark/tasks/contracts");',
  'op("reward.open");',
  'isEvent(it, "reward.opened");',
  'read("claimedWork");',
  'suggest("finance.reward.create");',
];

function find(path: string, text: string): readonly string[] {
  return messagesOf(checkDomains(treeOf({ ...REWARDS, [path]: text })));
}

test.each(USES)("shared code is reported for %s", (text) => {
  expect(find("packages/web/src/views/a.ts", `\n${text}`)).toEqual([
    expect.stringMatching(/views\/a\.ts:2 .* belongs to the removable domain/),
  ]);
});

test.each([
  ["web/src/rewards/a.ts", 0],
  ["web/src/domains.ts", 0],
  ["state/src/manifests.ts", 0],
  ["web/test/a.test.ts", 0],
  ["web/src/contracts/a.ts", 1],
  ["web/src/index.ts", 1],
])("an import of rewards in %s has %i findings", (path, count) => {
  expect(find(`packages/${path}`, 'export * from "@touchmark/state/rewards";')).toHaveLength(count);
});

test("comments and prose may mention a removable domain", () => {
  expect(find("packages/web/src/a.ts", '// "reward.open"\nshow("Earn rewards");')).toEqual([]);
});

test.each([
  ['"payments", "files"', 0],
  ['"files"', 1],
  ['"payments"', 1],
  ['"files", "identity", "payments"', 1],
])(
  "a domain that imports files, and payments through a library, with [%s] has %i findings",
  (list, count) => {
    const tree = treeOf({
      [`${MODULES}/identity/domain.ts`]: "dependsOn: []",
      [`${MODULES}/files/domain.ts`]: "dependsOn: []",
      [`${MODULES}/payments/domain.ts`]: 'import "../identity/a.ts"; dependsOn: ["identity"]',
      [`${MODULES}/library/a.ts`]: 'import "../payments/a.ts";',
      [`${MODULES}/trade/orders/a.ts`]: 'import "../../library/a.ts"; import "../../files/a.ts";',
      [`${MODULES}/trade/domain.ts`]: `dependsOn: [${list}]`,
    });
    expect(checkDomains(tree)).toHaveLength(count);
  },
);
