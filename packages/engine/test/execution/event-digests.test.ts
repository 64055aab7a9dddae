import { integer, must } from "@touchmark/core";
import {
  CHAIN_DOMAINS,
  type Context,
  createLedger,
  type Domain,
  event,
  operation,
  receiptDigests,
  summarise,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../support/chain.ts";

const counted = event("toy.counted", 9_000, { count: integer(0, 9) }, "public");

/** Runs `body` in a transaction of its own. The summary and the expected digests are derived from the receipts alone. */
function run(body: (ctx: Context) => void) {
  const count = operation({
    name: "toy.count",
    number: 9_000,
    fields: {},
    who: "Anyone",
    rights: { staff: ["production"], session: "scoped", essential: false },
    staffCost: { counted: "Whatever the function counts" },
    description: "Runs the test's function.",
    codes: [],
    events: [counted],
    run: body,
  });
  const toy: Domain = {
    name: "toy",
    isOptional: false,
    dependsOn: [],
    modules: [{ name: "toy", operations: { [count.name]: count }, timers: [] }],
    manifests: [{ name: "toy", keyspaces: [], commands: {}, refusals: {} }],
    parameters: {},
  };
  const ledger = createLedger([...CHAIN_DOMAINS, toy]);
  const chain = new TestChain({ ledger });

  const receipt = chain.sendAny({ by: "Cy", ops: [{ kind: count.name }] });
  expect(codeOf(receipt)).toBe("ok");

  const block = must(chain.blocks.at(-1), "a block");
  return {
    summary: summarise(chain.chain, ledger, receipt),
    digests: block.receiptDigests,
    expectedDigests: receiptDigests(chain.chain, ledger, block.receipts),
  };
}

test("L-31 a handler gets the digest that the receipt has for its event, also after it emits another", () => {
  let digest: Uint8Array | undefined;
  const { summary } = run((ctx) => {
    const first = ctx.emit(counted, { count: 1 });
    ctx.emit(counted, { count: 2 });
    digest = ctx.hashEvent(first).digest;
  });
  expect(digest).toEqual(must(summary.events[0], "a digest"));
});

test("L-33 the digest of an event that was rolled back does not replace the next event's", () => {
  const { digests, expectedDigests } = run((ctx) => {
    ctx.attempt(() => ctx.hashEvent(ctx.emit(counted, { count: 1 })), "dryRun");
    ctx.emit(counted, { count: 2 });
    ctx.hashEvent(ctx.emit(counted, { count: 3 }));
  });
  expect(digests).toEqual(expectedDigests);
});

test("L-9 hashing the same event again is charged each time", () => {
  let units = 0;
  run((ctx) => {
    const emitted = ctx.emit(counted, { count: 1 });
    const before = ctx.cost;
    // Two hashes of 3 points each, 64 times, are 6 units of 64 points.
    for (let i = 0; i < 64; i++) ctx.hashEvent(emitted);
    units = ctx.cost - before;
  });
  expect(units).toBeGreaterThanOrEqual(6);
});
