import {
  bytesToHex,
  DAY,
  Height,
  HOUR,
  integer,
  must,
  Nanos,
  optional,
  Prng,
  SECOND,
  tuple,
} from "@touchmark/core";
import {
  CHAIN_PARAMETERS,
  check,
  createRegistry,
  deadlinesToMove,
  keyspace,
  operation,
  postponeUntil,
  type Receipt,
  timer,
} from "@touchmark/engine";
import { afterEach, expect, test, vi } from "vitest";
import {
  EMPTY_PAGE,
  firstKey,
  insertKey,
  type Page,
  type Pages,
  removeKey,
  SORT_KEY_BYTES,
} from "../../../src/execution/timers/timer-pages.ts";
import { timerPages, timerQueues } from "../../../src/execution/timers/timer-queue.ts";
import { codeOf, TestChain, type TestChainOptions } from "../../support/chain.ts";
import { digestOf } from "../../support/parties.ts";
import { TEST_RIGHTS } from "../../support/rights.ts";
import { timerIdOf } from "./reference-timers.ts";

afterEach(() => vi.restoreAllMocks());

test.each([3, 4])(
  "L-91 a tree with %i keys per page agrees with a sorted list, and frees every page",
  (keysMax) => {
    const prng = new Prng(keysMax);
    const stored = new Map<number, Page>();
    let last = 0;
    const pages: Pages = {
      keysMax,
      get: (number) => must(stored.get(number), "a page"),
      put(number, page) {
        expect(page.keys.length).toBeLessThanOrEqual(keysMax * SORT_KEY_BYTES);
        stored.set(number, page);
      },
      add(page) {
        this.put(++last, page);
        return last;
      },
      remove: (number) => stored.delete(number),
    };
    const model: string[] = [];
    let root = EMPTY_PAGE;
    for (let step = 0; step < 3_000 || model.length > 0; step++) {
      const isGrowing = step < 3_000 && step % 1_000 < 600;
      if (model.length === 0 || prng.chance(isGrowing ? 0.8 : 0.2)) {
        const key = Buffer.alloc(SORT_KEY_BYTES);
        key.writeUInt16BE(prng.pick([5_000 - step, 5_000, 5_000 + step, prng.below(10_000)]));
        key.writeUInt16BE(step, SORT_KEY_BYTES - 2);
        root = insertKey(pages, root, key);
        model.push(key.toString("hex"));
        model.sort((a, b) => (a < b ? -1 : 1));
      } else {
        const [key = ""] = model.splice(prng.pick([0, prng.below(model.length)]), 1);
        root = removeKey(pages, root, Buffer.from(key, "hex"));
      }
      expect(bytesToHex(firstKey(pages, root))).toBe(model[0] ?? "");
    }
    expect(stored.size).toBe(0);
  },
);

/** Each slot has at most one timer. The slot's remainder by 3 selects a fixed, business or governance timer. */
const FIRST_SLOT = 300;
const slotSchema = integer(FIRST_SLOT, 65_535);
const deadlines = keyspace("slots", 40, slotSchema, tuple({ until: Nanos.schema }), "public");

const kinds = [0, 1, 2].map((kind) =>
  timer({
    name: `slot.ends${kind}`,
    number: kind + 1,
    fields: { slot: slotSchema },
    description: "clears the slot",
    codes: [],
    events: [],
    isCritical: kind === 2,
    run: (ctx, { slot }) => ctx.remove(deadlines, slot),
    ...(kind > 0 && { postpone: (ctx, { slot }, by) => postponeUntil(ctx, deadlines, slot, by) }),
  }),
);

const set = operation({
  name: "slot.set",
  number: 1,
  fields: { from: slotSchema, to: slotSchema, until: optional(Nanos.schema) },
  who: "anyone",
  rights: TEST_RIGHTS,
  description: "replaces or cancels the timers of a range of slots",
  codes: [],
  events: [],
  run(ctx, { from, to, until }) {
    check(from < to, "NOT_FOUND");
    for (let slot = from; slot < to; slot++) {
      const kind = must(kinds[slot % 3], "a kind of timer");
      const old = ctx.get(deadlines, slot);
      if (old !== undefined) ctx.cancelTimer(kind, old.until, { slot });
      if (until === undefined) continue;
      ctx.put(deadlines, slot, { until });
      ctx.setTimer(kind, until, { slot });
    }
  },
});

const registry = createRegistry([{ name: "slots", operations: { "slot.set": set }, timers: kinds }]);

function setSlots(from: number, count: number, until?: bigint) {
  return { kind: "slot.set", from, to: from + count, until };
}
type SetSlots = ReturnType<typeof setSlots>;

function slotLedger(options: TestChainOptions): TestChain {
  const { quotaOps, outageGap } = CHAIN_PARAMETERS;
  const parameters = [
    { number: quotaOps.number, value: { kind: "number", value: quotaOps.max } },
    { number: outageGap.number, value: { kind: "duration", value: outageGap.defaultValue } },
  ] as const;
  const ledger = new TestChain({ registry, genesis: { parameters }, ...options });
  ledger.plantLimits("Cy", {
    dailyBudgetMiB: 10_000,
    stateQuotaMiB: 0,
    quotaOps: 0,
    openObjectsMax: 0,
  });
  ledger.wait(SECOND);
  return ledger;
}

interface ModelTimer {
  readonly slot: number;
  readonly due: bigint;
  readonly id: string;
  /** The length of the outages for which the timer has not moved yet. */
  owed: bigint;
}

const byDue = (a: ModelTimer, b: ModelTimer) => Number(a.due - b.due) || (a.id < b.id ? -1 : 1);

/** L-10, L-11, L-54 and L-90 on a plain list. Each block has one transaction, at the block's time. */
class Model {
  private timers: ModelTimer[] = [];
  private readonly chainId: string;

  constructor(chainId: string) {
    this.chainId = chainId;
  }

  block(time: bigint, outage: bigint, ops: readonly SetSlots[], budget: number) {
    const log: string[] = [];
    for (const it of this.timers) if (it.slot % 3 > 0) it.owed += outage;
    let left = budget;
    const runUpTo = (last: bigint) => {
      for (
        let it = this.next();
        it && left > 0 && (it.owed > 0n || it.due <= last);
        it = this.next(), left--
      ) {
        log.push(it.id);
        this.set(it.slot, it.owed > 0n ? it.due + it.owed : undefined);
      }
    };
    runUpTo(time - 1n);
    log.push(this.run(ops));
    runUpTo(time);
    return { log, nextDue: this.unmoved().length > 0 ? time : this.next()?.due };
  }

  private run(ops: readonly SetSlots[]): string {
    if (this.unmoved().length > 0) return `RESUMING ${this.unmoved().length}`;
    if (ops.some((it) => it.from === it.to)) return "NOT_FOUND";
    for (const { from, to, until } of ops) for (let slot = from; slot < to; slot++) this.set(slot, until);
    return "ok";
  }

  private unmoved(): ModelTimer[] {
    return this.timers.filter((it) => it.owed > 0n);
  }

  private next(): ModelTimer | undefined {
    this.timers.sort(byDue);
    const unmoved = this.unmoved().sort((a, b) => Number(b.owed - a.owed));
    const firsts = [1, 2].flatMap((kind) => unmoved.find((it) => it.slot % 3 === kind) ?? []);
    return firsts.sort(byDue)[0] ?? this.timers[0];
  }

  private set(slot: number, due: bigint | undefined): void {
    this.timers = this.timers.filter((it) => it.slot !== slot);
    // Hand-encoded MessagePack: [kind number, slot].
    const value = [0x92, (slot % 3) + 1, 0xcd, slot >> 8, slot & 255];
    if (due !== undefined) this.timers.push({ slot, due, id: timerIdOf(this.chainId, due, value), owed: 0n });
  }
}

function textOf(receipt: Receipt): string {
  if (receipt.kind === "timer") return bytesToHex(receipt.id);
  return [codeOf(receipt), ...(receipt.refusal?.data ?? []).map((it) => it.value.value)].join(" ");
}

test.each([1, 2])(
  "L-12 L-90 timers run and move as in a model, despite a tiny cache, restarts and discarded blocks (seed %i)",
  (seed) => {
    const prng = new Prng(seed);
    const blockTimersMax = 50;
    const [ledger, undisturbed] = [
      slotLedger({ blockTimersMax, cacheSize: 2 }),
      slotLedger({ blockTimersMax }),
    ];
    const model = new Model(ledger.chain.chainId);
    const draw = () => {
      const outage = prng.chance(0.12) ? HOUR : 0n;
      const time = Nanos.of(ledger.now + (outage || SECOND));
      const ops = [1, 2].map(() => {
        const until = prng.pick([undefined, time + DAY, time + BigInt(prng.between(1, 9)) * SECOND]);
        return setSlots(FIRST_SLOT + prng.below(300), prng.pick([0, 1, 10, 40, 80, 120]), until);
      });
      return { by: "Cy", time, ops, outage };
    };
    const seen = new Set<string>();
    for (let i = 0; i < 80; i++) {
      if (prng.chance(0.2)) ledger.restart();
      for (const discarded of Array.from({ length: prng.below(3) }, draw)) {
        const body = ledger.transaction(discarded);
        // Keeps the txids of both ledgers equal.
        undisturbed.transaction(discarded);
        const root = ledger.engine.speculate({
          height: Height.of(ledger.engine.height + 1),
          epoch: ledger.epoch,
          blockHash: digestOf("discarded"),
          timersUntil: discarded.time,
          transactions: [{ txid: body.txid, time: discarded.time, body }],
        });
        expect(root).toBeDefined();
      }
      const sent = draw();
      const { receipts, nextTimerDue, stateRoot } = ledger.block([sent]);
      expect({ log: receipts.map(textOf), nextDue: nextTimerDue }).toEqual(
        model.block(sent.time, sent.outage, sent.ops, blockTimersMax),
      );
      expect(stateRoot).toEqual(undisturbed.block([sent]).stateRoot);
      for (const it of receipts) seen.add(codeOf(it));
      if (ledger.store.all(timerPages).length > 6) seen.add("several pages");
    }
    expect(seen).toEqual(new Set(["ok", "NOT_FOUND", "RESUMING", "several pages"]));
  },
);

/** All timers are due at one time, in about a minute. */
function withTimers(count: number, options: TestChainOptions = {}) {
  const ledger = slotLedger(options);
  const due = ledger.now + 60n * SECOND;
  for (let i = 0; i < count; i += 300)
    expect(codeOf(ledger.sendAny({ by: "Cy", ops: [setSlots(FIRST_SLOT + i, 300, due)] }))).toBe("ok");
  return { ledger, due };
}

test("L-92 with 6,000 timers at one due time, a restart and a block of 10 runs or moves access few entries", () => {
  const { ledger } = withTimers(6_000, { blockTimersMax: 10 });
  const [get, entries] = [vi.spyOn(ledger.store, "get"), vi.spyOn(ledger.store, "entries")];
  for (const wait of [60n * SECOND, HOUR, SECOND]) {
    get.mockClear();
    ledger.restart();
    const { receipts, writes } = ledger.wait(wait);
    expect(receipts).toHaveLength(10);
    expect(get.mock.calls.length).toBeLessThan(200);
    expect(writes.length).toBeLessThan(80);
  }
  expect(entries).not.toHaveBeenCalled();
});

test("L-92 range reads that omit entries hide no timer, block or replay marker", () => {
  const { ledger } = withTimers(300);
  vi.spyOn(ledger.store, "entries").mockReturnValue([]);
  ledger.restart();
  expect(codeOf(ledger.sendAny({ by: "Cy", ops: [setSlots(FIRST_SLOT, 1)], at: ledger.now }))).toBe(
    "REPLAYED",
  );
  expect(ledger.wait(60n * SECOND).receipts).toHaveLength(300);
  expect([...ledger.store.all(timerQueues), ...ledger.store.all(timerPages)]).toEqual([]);
});

test.each([registry.timerSpace, timerPages])("L-92 a lost entry of $name stops the engine", ({ number }) => {
  const { ledger } = withTimers(300, { containsFaults: true });
  const [lost] = ledger.store.entries(number);
  ledger.store.write([{ key: must(lost, "an entry").key, value: undefined }]);
  ledger.restart();
  expect(() => ledger.wait(60n * SECOND)).toThrow("of a timer");
});

test("L-93 the time that many moves take does not shorten a period for a response", () => {
  const { ledger, due } = withTimers(3_000, { blockTimersMax: 700 });
  const left = due - ledger.now;
  const progress = [HOUR, SECOND, SECOND].map((wait) => {
    ledger.wait(wait);
    return deadlinesToMove(ledger.view);
  });
  expect(progress).toEqual([1_300, 600, 0]);
  const [business, governance] = [1, 2].map((it) => ledger.view.get(deadlines, FIRST_SLOT + it)?.until);
  expect([business, governance]).toEqual([ledger.now + left, due + HOUR]);
});
