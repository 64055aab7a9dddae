import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { DAY, Duration, integer, MINUTE, must, text } from "@touchmark/core";
import {
  budgetUsage,
  CHAIN_DOMAINS,
  CHAIN_PARAMETERS,
  type Context,
  check,
  createLedger,
  type Domain,
  type GoodsEffect,
  goodsHook,
  hook,
  keyspace,
  type Manifest,
  type Module,
  operation,
  previewOperations,
  staffActions,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { open } from "../modules/governance/support.ts";
import { Company } from "../modules/identity/staff-world.ts";
import { codeOf, TestChain } from "../support/chain.ts";
import { keyOf } from "../support/parties.ts";

const RUN = { kind: "toy.run" };
const texts = keyspace("texts", 9_000, integer(0, 9), text(0, 1_000), "public");

interface Extensions extends Partial<Pick<Domain, "constraints">> {
  readonly manifest?: Partial<Manifest>;
  /** The handlers of each further module. */
  readonly hooks?: readonly NonNullable<Module["hooks"]>[];
}

/** A chain with one more domain, whose only operation runs `body`. */
function chainRunning(
  body: (ctx: Context) => void,
  { manifest, hooks = [], ...rest }: Extensions = {},
): TestChain {
  const run = operation({
    name: RUN.kind,
    number: 9_000,
    fields: {},
    who: "Anyone",
    rights: { staff: ["production"], session: "scoped", essential: false },
    staffCost: { counted: "Whatever the function counts" },
    description: "Runs the test's function.",
    codes: ["SAME_PARTY", "DUPLICATE"],
    run: body,
  });
  const toy: Domain = {
    name: "toy",
    isOptional: false,
    dependsOn: [],
    modules: [
      { name: "toy", operations: { [run.name]: run }, timers: [] },
      ...hooks.map((it, i) => ({ name: `listener ${i}`, operations: {}, timers: [], hooks: it })),
    ],
    manifests: [{ name: "toy", keyspaces: [texts], commands: {}, refusals: {}, ...manifest }],
    parameters: {},
    ...rest,
  };
  return new TestChain({ ledger: createLedger([...CHAIN_DOMAINS, toy]) });
}

function send(chain: TestChain): string {
  return codeOf(chain.sendAny({ by: "Cy", ops: [RUN] }));
}

test("a hook runs only its own handlers that the ledger's modules list, in the order of the modules", () => {
  const [sum, other] = [hook<number, number>(), hook<number, number>()];
  const adding = (term: number) => sum.handler((_, input) => input + term);
  const [first, second] = [adding(1), adding(2)];
  adding(3);
  let results: readonly number[] = [];
  const call = (ctx: Context) => {
    results = sum.call(ctx, 10);
  };
  send(chainRunning(call, { hooks: [[second, other.handler(() => 0)], [first]] }));
  expect(results).toEqual([12, 11]);

  send(chainRunning(call, { hooks: [[first]] }));
  expect(results).toEqual([11]);
});

test("a hook's handler that refuses rolls back the operation", () => {
  const veto = hook<undefined>();
  const write = (ctx: Context) => {
    ctx.put(texts, 0, "written");
    veto.call(ctx, undefined);
  };
  const chain = chainRunning(write, { hooks: [[veto.handler(() => check(false, "SAME_PARTY"))]] });
  expect([send(chain), chain.view.get(texts, 0)]).toEqual(["SAME_PARTY", undefined]);
});

test("I-32 a staff member needs a grant for an effect that a domain derives, beyond what the operation permits", () => {
  const derived: GoodsEffect = { effect: "writeOff", size: { quantity: 5, unit: "kg" } };
  const companyPermitting = (quantity: number) => {
    const permit = (ctx: Context) => ctx.reportGoods({ kind: "permit", effect: "writeOff", quantity });
    return new Company(chainRunning(permit, { hooks: [[goodsHook.handler(() => [derived])]] })).hire(
      "Ada",
      "production",
    );
  };
  expect(companyPermitting(5).code("Ada", RUN)).toBe("ok");
  const company = companyPermitting(4);
  expect(["Ada", "Cy"].map((by) => company.code(by, RUN))).toEqual(["APPROVAL_NEEDED", "ok"]);
  expect(company.allow("Ada", "production", ["writeOff"]).code("Ada", RUN)).toBe("ok");
});

test("I-23 only a tracked id starts a list of staff actions", () => {
  let ids: readonly Uint8Array[] = [];
  const chain = chainRunning((ctx) => {
    ids = [ctx.newTrackedId("toy"), ctx.newId("toy")];
  });
  new Company(chain).hire("Ada", "production").send("Ada", [RUN]);
  expect(
    ids.map((record) => chain.view.get(staffActions, { company: chain.id("Cy"), record })?.length),
  ).toEqual([1, undefined]);
});

test.each<[string, Partial<Manifest>, string]>([
  ["read by default", {}, "DUPLICATE"],
  ["not read if it is unreadInPreview", { unreadInPreview: [texts] }, "SAME_PARTY"],
  [
    "read after a listed refusal",
    { readAfterRefusal: [{ keyspace: texts, codes: ["SAME_PARTY"] }] },
    "DUPLICATE",
  ],
  [
    "not read after another refusal",
    { readAfterRefusal: [{ keyspace: texts, codes: ["FROZEN"] }] },
    "SAME_PARTY",
  ],
])("in a preview, a keyspace is %s", (_, manifest, code) => {
  const chain = chainRunning(
    (ctx) => check(false, ctx.get(texts, 0) === undefined ? "SAME_PARTY" : "DUPLICATE"),
    { manifest },
  );
  chain.plant(texts, 0, "stored");
  chain.wait(MINUTE);
  const request = {
    sender: keyOf("Cy"),
    for: undefined,
    ops: [RUN],
    now: chain.now,
    validFor: Duration.of(MINUTE),
  };
  const preview = previewOperations(chain.store, { ...request, ledger: chain.ledger, chain: chain.chain });
  expect(preview).toMatchObject({ kind: "refused", refusal: { code } });
});

test("L-55 the daily budget does not pay again for a keyspace that holds copies of events", () => {
  const levelAfter = (body: (ctx: Context) => void, manifest: Partial<Manifest> = {}) => {
    const chain = chainRunning(body, { manifest });
    expect(send(chain)).toBe("ok");
    const budget = {
      payer: { account: chain.id("Cy"), by: "key" },
      isReserve: false,
      key: undefined,
    } as const;
    return must(chain.view.get(budgetUsage, budget), "the budget's entry").level;
  };
  const write = (ctx: Context) => ctx.put(texts, 0, "a".repeat(1_000));
  const withoutWrite = levelAfter(() => undefined);
  expect(levelAfter(write)).toBeGreaterThan(withoutWrite);
  expect(levelAfter(write, { eventCopies: [texts] })).toBe(withoutWrite);
});

test("L-17 a proposal cannot violate a domain's constraint on the parameters", () => {
  const { number, defaultValue } = CHAIN_PARAMETERS.holdMax;
  const chain = chainRunning(() => undefined, {
    constraints: [{ name: "holds last a week", holds: (get) => get("holdMax") >= 7n * DAY }],
  });
  const set = (value: bigint) =>
    codeOf(
      open(chain, "Reg", {
        kind: "params.set",
        parameter: number,
        value: { kind: "duration", value: Duration.of(value) },
      }),
    );
  expect([set(DAY), set(defaultValue - DAY)]).toEqual(["PARAMETERS_CONFLICT", "ok"]);
});

test("L-1 an operation cannot write to a keyspace that no manifest lists", () => {
  const unlisted = keyspace("unlisted", 9_001, integer(0, 9), integer(0, 9), "public");
  const chain = chainRunning((ctx) => ctx.put(unlisted, 0, 1));
  expect(() => chain.sendAny({ by: "Ada", ops: [RUN] })).toThrow("keyspace unlisted is in no manifest");
});

test("G-5 a domain's action is checked when its proposal opens, and executes at its own threshold", async () => {
  const [result] = await once(new Worker(new URL("./domain-action.ts", import.meta.url)), "message");
  expect(result).toEqual({ invalid: "SAME_PARTY", isSetAfterVotes: [false, true] });
});
