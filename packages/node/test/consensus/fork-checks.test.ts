import { Committee, type Election, findForkDefect, RULES, type Rules } from "@touchmark/consensus";
import { Epoch } from "@touchmark/core";
import { expect, test } from "vitest";
import { checkElections } from "../../src/consensus/protocol-file.ts";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";

const defectOf = (upgrades: unknown) => findForkDefect({ rules: { ...RULES, upgrades } as Rules });

test.each([
  ["as an array", { version: 2 }],
  ["[0].version as an integer", [{ verison: 2 }]],
  ["[1].version as an integer above 3", [{ version: 3 }, { version: 2 }]],
  ["order.catchUp, which is unknown", [{ version: 2, order: { catchUp: false } }]],
  ["agreement.quorum, which", [{ version: 2, agreement: { quorum: () => 1 } }]],
  ["params(1).batchIntervall, which", [{ version: 2, params: () => ({ batchIntervall: 1n }) }]],
  ["with the type bigint", [{ version: 2, params: () => ({ batchInterval: 1 }) }]],
])("E-12 a fork's invalid upgrade is refused with %j", (message, upgrades) => {
  expect(defectOf(upgrades)).toContain(message);
});

test("E-12 an upgrade may list only what it changes", () => {
  const upgrade = { version: 2, order: { catchesUp: false }, params: () => ({ batchInterval: 1n }) };
  expect(defectOf([upgrade, { version: 3, election: RULES.election }])).toBeUndefined();
});

test("P-20 a node refuses an election that works only for the number of validators in the genesis", () => {
  const keys = toValidatorKeys([1, 2, 3, 4].map((it) => new Uint8Array(32).fill(it)));
  const check = (election: Election) => () =>
    checkElections({ ...RULES, election }, {}, new Committee(Epoch.min, keys));
  expect(check(({ n }, view) => view % Math.min(n, 4))).toThrow("with 13 validators");
  expect(check(({ epoch, n }, view) => (epoch + view) % n)).not.toThrow();
});
