/** The recipes under "Add a required field" in docs/guide/changing-a-rule.md. */
import { decode, encode, integer, isRejection, migrated, text, trailing, tuple } from "@touchmark/core";
import {
  CHAIN_DOMAINS,
  check,
  createLedger,
  keyspace,
  type Manifest,
  type Module,
  operation,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../support/chain.ts";
import { TEST_RIGHTS } from "../support/rights.ts";

const count = integer(0, 100);
const tool1 = tuple({ cycles: count, note: trailing(text(1, 64)) });
const tool2 = tuple({ cycles: count, hours: count, note: trailing(text(1, 64)) });
const tool = migrated(tool1, tool2, (old) => ({ ...old, hours: 0 }));

const oldTools = keyspace("tools", 9_000, count, tool1, "public");
const tools = keyspace("tools", 9_000, count, tool, "public");

const COMMON = {
  name: "tool.add",
  number: 9_000,
  who: "Anyone",
  rights: TEST_RIGHTS,
  description: "Adds a tool.",
  events: [],
} as const;

const oldAdd = operation({
  ...COMMON,
  fields: { id: count, cycles: count, note: trailing(text(1, 64)) },
  run: (ctx, { id, cycles, note }) => ctx.put(oldTools, id, { cycles, note }),
});

const add = operation({
  ...COMMON,
  fields: { id: count, cycles: count, note: trailing(text(1, 64)), hours: trailing(count) },
  run(ctx, { id, cycles, note, hours }) {
    check(hours !== undefined, "NOT_PERMITTED", { reason: "hours is required" });
    ctx.put(tools, id, { cycles, hours, note });
  },
});

function ledgerOf(operations: Module["operations"], keyspaces: Manifest["keyspaces"]) {
  const name = "tools";
  const modules = [{ name, operations, timers: [] }];
  const manifests = [{ name, keyspaces, commands: {}, refusals: {} }];
  const domain = { name, isOptional: false, dependsOn: [], modules, manifests, parameters: {} };
  return createLedger([...CHAIN_DOMAINS, domain]);
}

const first = ledgerOf({ "tool.add": oldAdd }, [oldTools]);
const second = ledgerOf({ "tool.add": add }, [tools]);

function send(chain: TestChain, fields: object): string {
  return codeOf(chain.sendAny({ by: "Ada", ops: [{ kind: "tool.add", ...fields }] }));
}

test("W-32 a record gains a required field before its trailing one, and old records keep their values", () => {
  const before = new TestChain({ ledger: first });
  send(before, { id: 1, cycles: 5 });
  send(before, { id: 2, cycles: 6, note: "worn" });

  const { view } = new TestChain({ ledger: second }, before);

  expect(view.get(tools, 1)).toEqual({ cycles: 5, hours: 0 });
  expect(view.get(tools, 2)).toEqual({ cycles: 6, hours: 0, note: "worn" });
  expect(isRejection(decode(tool2, encode(tool1, { cycles: 5 }))), "without the migration").toBe(true);
});

test("W-31 an operation requires its last trailing field, while the one before it stays optional", () => {
  const chain = new TestChain({ ledger: second }, new TestChain({ ledger: first }));

  expect(send(chain, { id: 1, cycles: 5, note: "worn" })).toBe("NOT_PERMITTED");
  expect(send(chain, { id: 2, cycles: 5, hours: 7 })).toBe("ok");
  expect(send(chain, { id: 3, cycles: 5, note: "worn", hours: 0 })).toBe("ok");

  expect([1, 2, 3].map((id) => chain.view.get(tools, id))).toEqual([
    undefined,
    { cycles: 5, hours: 7 },
    { cycles: 5, hours: 0, note: "worn" },
  ]);
});

test.each([{}, { note: "worn" }])("W-31 an old operation with %j keeps its signed bytes", (optional) => {
  const old = { kind: "tool.add", id: 1, cycles: 5, ...optional };
  const bytes = encode(first.registry.operationSchema, old);

  expect(decode(second.registry.operationSchema, bytes)).toEqual(old);
  expect(encode(second.registry.operationSchema, old)).toEqual(bytes);
});
