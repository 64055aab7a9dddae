/** Two releases of one toy domain. The second continues on the state of the first. */
import {
  addNanos,
  DAY,
  decode,
  encode,
  type Fields,
  HOUR,
  integer,
  isRejection,
  migrated,
  must,
  Nanos,
  type Schema,
  text,
  trailing,
  tuple,
} from "@touchmark/core";
import {
  CHAIN_DOMAINS,
  CHAIN_PARAMETERS,
  type Context,
  count,
  createLedger,
  type Domain,
  decodeTransaction,
  envelopeSchema,
  event,
  keyspace,
  type Module,
  operation,
  previousValue,
  type Receipt,
  type RefusalCode,
  type RetiredFormats,
  receiptDigests,
  receiptSchema,
  refuse,
  signedItemOf,
  signTransaction,
  storeKey,
  timer,
  withProjection,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { open, pass, statusOf } from "../modules/governance/support.ts";
import { codeOf, eventsOf, TestChain } from "../support/chain.ts";
import { signerOf } from "../support/parties.ts";
import { TEST_RIGHTS } from "../support/rights.ts";

const small = integer(0, 100);
/** Large enough to be priced by its size. */
const BOX_1 = tuple({ label: text(0, 5_000) });
const BOX_2 = tuple({ size: small, label: text(0, 5_000) });
const BOX_3 = tuple({ sizes: tuple({ width: small }), label: text(0, 5_000), note: text(0, 500) });
const BOX = migrated(
  migrated(BOX_1, BOX_2, (it) => ({ ...it, size: 7 })),
  BOX_3,
  ({ size, label }) => ({ sizes: { width: size }, label, note: "x".repeat(500) }),
);

function boxesOf<V extends { readonly label: string }>(value: Schema<V>) {
  return withProjection(keyspace("boxes", 9_000, small, value, "operator"), labels, (it) => it.label);
}
const labels = keyspace("labels", 9_001, small, text(0, 5_000), "public");
const [oldBoxes, boxes] = [boxesOf(BOX_1), boxesOf(BOX)];
const counts = keyspace("counts", 9_002, small, small, "public");

const dropped = event("box.dropped", 9_001, {}, "public");
const rusts = timer({
  name: "box.rusts",
  number: 9_000,
  fields: {},
  description: "Emits an event.",
  events: [dropped],
  run: (ctx) => ctx.emit(dropped, {}),
});
const shaken = event("box.shaken", 9_002, {}, "public");
const SHAKE = { name: "box.shake", number: 9_001, fields: { isRefused: integer(0, 1) } } as const;
const BROKEN = { BOX_BROKEN: [9_000, "The box is broken", "Use another."] } as const;
const BOX_BROKEN = "BOX_BROKEN" as RefusalCode;
const COMMON = { who: "Anyone", rights: TEST_RIGHTS, description: "A test operation." };

function packing<F extends Fields>(extra: F, run: (ctx: Context, mode: number) => void) {
  const packed = event("box.packed", 9_000, { mode: small, ...extra } as { mode: typeof small }, "public");
  return operation({
    ...COMMON,
    name: "box.pack",
    number: 9_000,
    fields: { mode: small, ...extra } as { mode: typeof small },
    events: [packed],
    run(ctx, { mode }) {
      run(ctx, mode);
      ctx.emit(packed, { mode });
    },
  });
}

function ledgerOf(module: Omit<Module, "name">, rest: Pick<Domain, "manifests" | "parameters" | "retired">) {
  const modules = [{ name: "boxes", ...module }];
  return createLedger([
    ...CHAIN_DOMAINS,
    { name: "boxes", isOptional: false, dependsOn: [], modules, ...rest },
  ]);
}

const first = ledgerOf(
  {
    operations: {
      "box.pack": packing({}, (ctx) => ctx.put(oldBoxes, 0, { label: "old" })),
      "box.shake": operation({
        ...COMMON,
        ...SHAKE,
        codes: [BOX_BROKEN],
        events: [shaken],
        run(ctx, { isRefused }) {
          if (isRefused === 1) refuse(BOX_BROKEN);
          ctx.put(counts, 0, 1);
          ctx.setTimer(rusts, addNanos(ctx.now, HOUR), {});
          ctx.emit(shaken, {});
        },
      }),
    },
    timers: [rusts],
  },
  {
    manifests: [{ name: "boxes", keyspaces: [oldBoxes, labels, counts], commands: {}, refusals: BROKEN }],
    parameters: { boxesMax: count(9_000, 1, [1, 9]) },
  },
);

const [READ, WRITE, WRITE_AND_REFUSE, REMOVE] = [0, 1, 2, 3];
const retired: RetiredFormats = {
  operations: [SHAKE],
  parameters: { boxesMax: 9_000 },
  keyspaces: [counts],
  refusals: BROKEN,
};

function secondLedger(retiredFormats = retired) {
  const pack = packing({ colour: trailing(small) }, (ctx, mode) => {
    const box = ctx.require(boxes, 0);
    if (mode === REMOVE) ctx.remove(boxes, 0);
    else if (mode !== READ) ctx.put(boxes, 0, box);
    if (mode === WRITE_AND_REFUSE) refuse("WRONG_STATUS");
  });
  return ledgerOf(
    { operations: { "box.pack": pack }, timers: [], retiredTimers: [rusts], retiredEvents: [shaken] },
    {
      manifests: [{ name: "boxes", keyspaces: [boxes, labels], commands: {}, refusals: {} }],
      parameters: {},
      retired: retiredFormats,
    },
  );
}
const second = secondLedger();

function send(chain: TestChain, kind: string, fields: object): Receipt {
  return chain.sendAny({ by: "Ada", ops: [{ kind, ...fields }] });
}

function upgraded(prepare: (chain: TestChain) => unknown = () => undefined): TestChain {
  const chain = new TestChain({ ledger: first });
  send(chain, "box.pack", { mode: WRITE });
  prepare(chain);
  return new TestChain({ ledger: second }, chain);
}

const storedBox = (chain: TestChain) => must(chain.store.get(storeKey(boxes, 0)), "the box");

test("W-32 each earlier format is read through every later migration, and only the last is written", () => {
  const expected = { sizes: { width: 7 }, label: "a", note: "x".repeat(500) };
  expect(decode(BOX, encode(BOX_1, { label: "a" }))).toEqual(expected);
  expect(decode(BOX, Uint8Array.of(0xc1, 2, ...encode(BOX_2, { size: 7, label: "a" })))).toEqual(expected);
  expect([...encode(BOX, expected)]).toEqual([0xc1, 3, ...encode(BOX_3, expected)]);
  for (const format of [0, 1, 4])
    expect(isRejection(decode(BOX, Uint8Array.of(0xc1, format, ...encode(BOX_1, { label: "a" }))))).toBe(
      true,
    );
  expect(isRejection(decode(BOX_1, encode(BOX, expected)))).toBe(true);
});

test("L-1021 a record keeps its bytes until a transaction that writes it succeeds", () => {
  const chain = upgraded();
  const before = storedBox(chain);
  expect(chain.view.get(boxes, 0)).toMatchObject({ sizes: { width: 7 }, label: "old" });
  expect([READ, WRITE_AND_REFUSE].map((mode) => codeOf(send(chain, "box.pack", { mode })))).toEqual([
    "ok",
    "WRONG_STATUS",
  ]);
  expect(storedBox(chain)).toEqual(before);
  send(chain, "box.pack", { mode: WRITE });
  expect([...storedBox(chain).subarray(0, 2)]).toEqual([0xc1, 3]);
  expect(chain.view.get(labels, 0)).toBe("old");
});

test.each([WRITE, REMOVE])(
  "W-32 a write's previous value is the stored bytes, in an earlier format or the latest (%i)",
  (last) => {
    const chain = upgraded();
    for (const mode of [READ, WRITE_AND_REFUSE, WRITE, WRITE, last]) {
      const before = chain.store.pin();
      send(chain, "box.pack", { mode });
      const { writes } = must(chain.blocks.at(-1), "a block");
      expect(writes.map((it) => previousValue(before, it))).toEqual(writes.map((it) => before.get(it.key)));
    }
  },
);

test.each([WRITE, REMOVE])(
  "L-12 the writes and charges for an old record do not depend on the cache (%i)",
  (last) => {
    const results = [false, true].map((restarts) => {
      const chain = upgraded();
      return [READ, WRITE_AND_REFUSE, READ, last, READ].map((mode) => {
        if (restarts) chain.restart();
        send(chain, "box.pack", { mode });
        return { cost: chain.lastCost, writes: chain.blocks.at(-1)?.writes };
      });
    });
    expect(results[0]).toEqual(results[1]);
  },
);

test("W-31 an old transaction keeps its bytes, txid and signature after its operation gains a field or is retired", () => {
  const { chainId, hasher, verifier } = upgraded().chain;
  const ops = [
    { kind: "box.pack", mode: 1 },
    { kind: "box.shake", isRefused: 0 },
  ];
  const unsigned = { chainId, for: undefined, at: Nanos.of(1n), validUntil: Nanos.of(2n), ops };
  const [before, after] = [envelopeSchema(first.registry), envelopeSchema(second.registry)];
  const bytes = signTransaction(before, hasher, signerOf("Ada"), unsigned);
  const decoded = decodeTransaction(after, hasher, bytes);
  if (isRejection(decoded)) throw new Error(decoded.code);
  expect(decoded).toEqual(decodeTransaction(before, hasher, bytes));
  expect(encode(after, decoded)).toEqual(bytes);
  expect(verifier.verify(signedItemOf(hasher, decoded, bytes))).toBe(true);
});

test("L-1025 old receipts keep their digests, with extended or retired events, timers and codes", () => {
  const chain = new TestChain({ ledger: first });
  const receipts = [
    send(chain, "box.pack", { mode: WRITE }),
    ...[0, 1].map((isRefused) => send(chain, "box.shake", { isRefused })),
    ...chain.wait(HOUR).receipts,
  ];
  expect(receipts.map((it) => it.refusal?.code ?? eventsOf(it)[0])).toEqual([
    "box.packed",
    "box.shaken",
    "BOX_BROKEN",
    "box.dropped",
  ]);
  const read = receipts.map((it) => decode(receiptSchema(second), encode(receiptSchema(first), it)));
  expect(read).toEqual(receipts);
  expect(receiptDigests(chain.chain, second, receipts)).toEqual(receiptDigests(chain.chain, first, receipts));
});

test("L-1025 a retired operation is refused with a receipt and is not offered, and a retired timer still runs", () => {
  const chain = upgraded((it) => send(it, "box.shake", { isRefused: 0 }));
  expect(send(chain, "box.shake", { isRefused: 0 }).refusal).toMatchObject({
    code: "KIND_RETIRED",
    opIndex: 0,
  });
  expect(second.registry.operations.map((it) => it.name)).not.toContain("box.shake");
  expect(second.registry.operationOf(SHAKE.number)?.name).toBe("box.shake");
  expect(chain.wait(HOUR).receipts.flatMap(eventsOf)).toEqual(["box.dropped"]);
});

test("L-1025 a retired keyspace stays in the snapshots, and keeps its readers", () => {
  expect(second.catalog.keyspaceNumbers).toEqual(first.catalog.keyspaceNumbers);
  expect(second.keyspaces).toContain(counts);
});

test("L-1025 a proposal for a retired parameter is refused, and one that had passed fails", () => {
  const action = { kind: "params.set", parameter: 9_000, value: { kind: "number", value: 2 } } as const;
  const old = new TestChain({ ledger: first });
  const passed = pass(old, action);
  const chain = new TestChain({ ledger: second }, old);
  expect(chain.wait(30n * DAY).receipts.flatMap(eventsOf)).toContain("proposal.failed");
  expect(statusOf(chain, passed)).toBe("FAILED");
  expect(codeOf(open(chain, "Reg", action))).toBe("NOT_FOUND");
  expect(second.catalog.parameterLabel(9_000)).toBe("boxesMax");
});

test.each<[string, Partial<RetiredFormats>]>([
  ["operation number 9000", { operations: [{ ...SHAKE, number: 9_000 }] }],
  ["parameter number 1", { parameters: { other: CHAIN_PARAMETERS.window.number } }],
  ["keyspace number 9000", { keyspaces: [{ name: "other", number: 9_000 }] }],
  ["refusal number 1", { refusals: { OTHER: [1, "", ""] } }],
])("L-1025 the retired %s cannot be in use", (label, formats) => {
  expect(() => secondLedger({ ...retired, ...formats })).toThrow(`${label} is declared twice`);
});
