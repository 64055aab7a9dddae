import { Height, Nanos, Prng, SECOND, toId } from "@touchmark/core";
import {
  type AppliedBlock,
  type BlockInput,
  CHAIN_PARAMETERS,
  createRegistry,
  type Named,
  parameters as parameterSpace,
} from "@touchmark/engine";
import { afterEach, expect, test, vi } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { FatalError } from "../../src/execution/fault.ts";
import { QuotaUsage } from "../../src/execution/limits/quota.ts";
import { ReplayMarkers, SEGMENT_MARKERS } from "../../src/execution/replay-markers.ts";
import { NO_SECRET } from "../../src/store/key-table.ts";
import { UndoLog } from "../../src/store/undo-log.ts";
import { codeOf, type Sent, TestChain, type TestChainOptions } from "../support/chain.ts";
import { digestOf } from "../support/parties.ts";
import { rings, toyRegistry } from "../support/toy.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

/** The toy module, with a timer that outages postpone (L-54). */
const pausingRegistry = createRegistry([
  {
    name: "toy",
    operations: Object.fromEntries(toyRegistry.operations.map((it) => [it.name, it])),
    timers: [{ ...toyRegistry.timer("toy.ring"), postpone: (ctx) => Nanos.of(ctx.now + 30n * SECOND) }],
  },
]);

function toyLedger(options: TestChainOptions = {}): TestChain {
  const parameters = [
    { number: CHAIN_PARAMETERS.quotaOps.number, value: { kind: "number", value: 100 } },
    { number: CHAIN_PARAMETERS.unregisteredOps.number, value: { kind: "number", value: 3 } },
    {
      number: CHAIN_PARAMETERS.outageGap.number,
      value: { kind: "duration", value: CHAIN_PARAMETERS.outageGap.min },
    },
  ] as const;
  return new TestChain({ registry: toyRegistry, genesis: { parameters }, containsFaults: true, ...options });
}

function blockOf(ledger: TestChain, sent: readonly Sent[], timersUntil: Nanos): BlockInput {
  const height = Height.of(ledger.engine.height + 1);
  const transactions = sent.map((it) => {
    const body = ledger.transaction(it);
    return { txid: body.txid, time: it.time, body };
  });
  // All candidates for a height have the same hash, so that the engine has to compare their other fields.
  return { height, epoch: ledger.epoch, blockHash: digestOf(`block ${height}`), timersUntil, transactions };
}

function apply(ledger: TestChain, block: BlockInput) {
  const applied = ledger.engine.applyBlock(block);
  ledger.store.write(applied.writes);
  if (applied.recentList !== undefined) ledger.lists.set(block.height, applied.recentList);
  ledger.now = block.timersUntil;
  return comparable(applied);
}

function comparable({ admission: _, faults, ...rest }: AppliedBlock) {
  return { ...rest, faults: faults.map(({ handler, cause }) => ({ handler, cause })) };
}

/** `earlier` holds the transactions of all candidates so far, which later ones repeat and whose timers they cancel. */
function randomBlock(prng: Prng, ledger: TestChain, earlier: Sent[]): BlockInput {
  let time = Nanos.of(
    ledger.now + prng.pick([1n, 1n, 1n, 2n, 2n, 5n, 25n, 50n, prng.chance(0.3) ? 400n : 1n]) * SECOND,
  );
  const randomOp = (): Named => {
    const due = Nanos.of(time + BigInt(prng.between(1, 60)) * SECOND);
    const set = { kind: "toy.set", due, tag: prng.pick([1, 2, 3, 90]), left: prng.below(3) };
    const known = prng.pick([set, ...earlier.slice(-20).flatMap((it) => it.ops.filter((op) => "due" in op))]);
    const other = { kind: prng.pick(["toy.fail", "toy.read", "toy.undeclared", "toy.exit"]) };
    return prng.pick([set, set, { ...known, kind: "toy.set" }, { ...known, kind: "toy.cancel" }, other]);
  };
  const sent = Array.from({ length: prng.below(6) }, (): Sent => {
    time = Nanos.of(time + prng.pick([0n, 1n, SECOND]));
    if (earlier.length > 0 && prng.chance(0.25)) return { ...prng.pick(earlier.slice(-30)), time };
    const ops = Array.from({ length: prng.between(1, 2) }, randomOp);
    return { by: prng.pick(["Ada", "Ben", "Cy", "an unknown key"]), ops, time, at: time };
  });
  earlier.push(...sent);
  return blockOf(ledger, sent, time);
}

test.each([
  { seed: 1 },
  { seed: 2, cacheSize: 8 },
  { seed: 3, cacheSize: 60, blockTimersMax: 2 },
  { seed: 4, blockTimersMax: 2, pauses: true },
  { seed: 5, pauses: true },
])("N-397 random speculation changes no result of any block (%o)", ({ seed, pauses, ...limits }) => {
  const options = { ...limits, registry: pauses ? pausingRegistry : toyRegistry };
  const prng = new Prng(seed);
  const [ledger, reference] = [toyLedger(options), toyLedger(options)];
  const earlier: Sent[] = [];
  const seen = new Set<string>();
  for (let height = 1; height <= sampleSize({ quick: 120, full: 200 }); height++) {
    const candidates = Array.from({ length: prng.between(1, 3) }, () => randomBlock(prng, ledger, earlier));
    const block = prng.pick(candidates);
    const roots = new Map<BlockInput, Uint8Array | undefined>();
    for (let i = prng.below(4); i > 0; i--) {
      const candidate = prng.pick(candidates);
      roots.set(candidate, ledger.engine.speculate(candidate));
      expect(ledger.engine.height).toBe(height - 1);
      if (prng.chance(0.7)) continue;
      if (prng.chance(0.7)) ledger.engine.hideSpeculation();
      else ledger.engine.discardSpeculation();
      expect(ledger.commitment.root).toEqual(reference.commitment.root);
    }
    const expected = apply(reference, block);
    expect(apply(ledger, block)).toEqual(expected);
    expect(ledger.commitment.root).toEqual(expected.stateRoot);
    if (roots.has(block)) expect(roots.get(block)).toEqual(expected.stateRoot);
    for (const it of expected.receipts) seen.add(`${it.kind} ${codeOf(it)}`);
  }
  const codes = ["ok", "REPLAYED", "QUOTA", "HANDLER_FAULT", "SAME_PARTY"].map((it) => `transaction ${it}`);
  expect([...seen]).toEqual(expect.arrayContaining([...codes, "timer ok", "timer SAME_PARTY"]));
});

function exitBlock(ledger: TestChain): BlockInput {
  const time = Nanos.of(ledger.now + SECOND);
  return blockOf(ledger, [{ by: "Ada", ops: [{ kind: "toy.exit" }], time }], time);
}

test("N-397 a speculated block is executed once, and discarding it reloads nothing from the store", () => {
  const ledger = toyLedger();
  const [run, scan] = [vi.spyOn(toyRegistry.operation("toy.exit"), "run"), vi.spyOn(ledger.store, "entries")];
  ledger.engine.speculate(exitBlock(ledger));
  const block = exitBlock(ledger);
  ledger.engine.speculate(block);
  ledger.engine.speculate({ ...block });
  ledger.engine.hideSpeculation();
  apply(ledger, { ...block });
  expect(run).toHaveBeenCalledTimes(2);
  expect(scan).not.toHaveBeenCalled();
});

test("N-397 a parameter that a discarded block changed has its old value again", () => {
  const ledger = toyLedger();
  const seen: number[] = [];
  vi.spyOn(toyRegistry.operation("toy.exit"), "run").mockImplementation((ctx) => {
    seen.push(ctx.parameter("quotaOps"));
    ctx.put(parameterSpace, CHAIN_PARAMETERS.quotaOps.number, { kind: "number", value: 200 });
    seen.push(ctx.parameter("quotaOps"));
  });
  ledger.engine.speculate(exitBlock(ledger));
  apply(ledger, exitBlock(ledger));
  expect(seen).toEqual([100, 200, 100, 200]);
});

test("N-397 a fatal error stops the engine only when the block is applied", () => {
  const [ledger, reference] = [toyLedger(), toyLedger()];
  const run = vi.spyOn(toyRegistry.operation("toy.exit"), "run").mockImplementation((ctx) => {
    ctx.put(rings, 7, 7);
    throw new FatalError("a planted bug");
  });
  const block = exitBlock(ledger);
  expect(ledger.engine.speculate(block)).toBeUndefined();
  expect(() => toyLedger().engine.applyBlock(block)).toThrow("a planted bug");
  run.mockRestore();
  expect(apply(ledger, block)).toEqual(apply(reference, block));
});

test("N-397 L-50 a block whose output cannot be encoded can be discarded or applied", () => {
  const [ledger, reference] = [toyLedger(), toyLedger()];
  vi.spyOn(toyRegistry.operation("toy.exit"), "run").mockImplementation((ctx) => ctx.put(rings, 7, -1));
  expect(ledger.engine.speculate(exitBlock(ledger))).toBeDefined();
  const block = exitBlock(ledger);
  ledger.engine.speculate(block);
  const expected = apply(reference, block);
  expect(expected.receipts.map(codeOf)).toEqual(["HANDLER_FAULT"]);
  expect(apply(ledger, block)).toEqual(expected);
});

test("N-397 a rollback restores replay markers across segments, expiry and table growth", () => {
  const undo = new UndoLog();
  const markers = new ReplayMarkers(NO_SECRET, undo);
  const sender = new Uint8Array(32);
  const range = (from: number, end: number) =>
    Array.from({ length: end - from }, (_, i) => Nanos.of(BigInt(from + i)));
  const all = range(0, 4 * SEGMENT_MARKERS);
  const kept = all.slice(0, SEGMENT_MARKERS + 10);
  for (const at of kept) markers.add(sender, at);
  undo.start();
  for (const at of all.slice(SEGMENT_MARKERS)) markers.add(sender, at);
  markers.expireBefore(markers.end - 1);
  undo.rollback();
  expect(all.filter((at) => markers.has(sender, at))).toEqual(kept);
  const later = all.slice(3 * SEGMENT_MARKERS);
  for (const at of later) markers.add(sender, at);
  expect(all.filter((at) => markers.has(sender, at))).toEqual([...kept, ...later]);
});

test("N-397 a rollback restores shared quotas, also after the window has passed and the limit has changed", () => {
  const [prng, undo] = [new Prng(1), new UndoLog()];
  const [usage, reference] = [new QuotaUsage(NO_SECRET, undo), new QuotaUsage(NO_SECRET)];
  const randomCharge = (time: bigint) => {
    const [key, cost, max] = [prng.below(4), prng.pick([1, 5, 90]), prng.pick([100, 300])];
    return (quotas: QuotaUsage) => {
      const payer = { account: toId("acct", new Uint8Array(20)), by: "session" } as const;
      const sender = new Uint8Array(32).fill(key);
      quotas.advance(Nanos.of(time));
      const found = quotas.usageOf(payer, sender, max);
      if (found.used + cost <= found.max) quotas.add(payer, sender, cost, Nanos.of(time));
      return found;
    };
  };
  for (let now = 1_000n * SECOND; now < 1_500n * SECOND; now += SECOND) {
    undo.start();
    for (const ahead of [0n, 15n, 45n, 90n]) if (prng.chance(0.5)) randomCharge(now + ahead * SECOND)(usage);
    undo.rollback();
    const charge = randomCharge(now);
    expect(charge(usage)).toEqual(charge(reference));
  }
});
