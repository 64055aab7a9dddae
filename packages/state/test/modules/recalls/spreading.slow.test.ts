import { DAY, Duration, HOUR, type Id, must, Nanos, Prng } from "@touchmark/core";
import { budgetLevel, budgetUsage, companyBudgetOf, type Keyspace, levelOfBytes } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { lots } from "../../../src/records/materials.ts";
import {
  INHERITED_MARKS_MAX,
  ISSUER_MARKS_MAX,
  lotBlocks,
  recallCounts,
  recalls,
} from "../../../src/records/recalls.ts";
import { units } from "../../../src/records/units.ts";
import { acknowledgementOfUnit } from "../../../src/shared/digital-thread/unit-warnings.ts";
import { marksOf } from "../../../src/shared/warnings/marks.ts";
import { recallViolations } from "../../invariants/recalls.ts";
import { idIn, plantRole, quantity, REASON } from "../certification/world.ts";
import { LARGE_BUDGETS, REPAIR, RecallFixture } from "./recall-fixture.ts";
import { expectRecallToCrossCompanies } from "./supply-chain.ts";

const ofLot = (id: Id<"lot">) => ({ kind: "lot", id }) as const;

test("RC-3 RC-12 one transaction recalls 1,600 lots of four companies within the timer budget", () => {
  expectRecallToCrossCompanies(1_600);
});

test("RC-2 the buyer of a recalled lot gets an event for its mark", () => {
  const it = new RecallFixture();
  const lot = it.register(100);
  const recall = it.recall("Sue", ofLot(lot));
  const bought = it.pass(lot, "Sue", "Mia");
  const events = it.ledger.blocks.flatMap((block) => block.receipts).flatMap((receipt) => receipt.events);
  expect(events.filter(({ kind }) => kind === "recall.marked")).toMatchObject([
    { recall, subject: ofLot(lot), owner: it.ledger.id("Sue") },
    { recall, subject: ofLot(bought), owner: it.ledger.id("Sue") },
    { recall, subject: ofLot(bought), owner: it.ledger.id("Mia") },
  ]);
});

describe("attacks", () => {
  test("RC-3 RC-13 splitting, merging and consuming lots while a recall spreads leaves nothing unmarked", () => {
    const it = new RecallFixture(LARGE_BUDGETS);
    const [root, clean] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
    const ahead = it.split(root, 50);
    const job = it.running(it.stock(), { lot: ahead });
    const recall = it.recall("Sue", ofLot(root));
    const behind = idIn(it.sendAtOnce("Mia", it.splitOp(root, 10)), "lot.split", "lot", "part");
    const part = idIn(it.sendAtOnce("Mia", it.splitOp(ahead, 10)), "lot.split", "lot", "part");
    const merged = idIn(it.sendAtOnce("Mia", it.mergeOp(clean, part)), "lot.merged", "lot", "lot");
    const unit = idIn(it.sendAtOnce("Mia", it.produceOp(job, 1)), "unit.made", "unit", "unit");
    const marked = () => [behind, merged, clean].map((id) => it.isMarked(recall, ofLot(id)));
    expect([...marked(), it.isAffected(unit)]).toEqual([true, false, false, false]);
    it.spread();
    expect([...marked(), it.isAffected(unit)]).toEqual([true, true, false, true]);
    it.expectInvariants();
  });

  test("RC-12 a backlog of junk recalls does not delay another issuer's recall or affect other units", () => {
    const it = new RecallFixture(LARGE_BUDGETS);
    const [lot, other] = [it.giveLot("Mia", 100), it.liveUnit()];
    const { unit } = it.madeFrom(it.split(lot, 50));
    plantRole(it.ledger, "Max", "supplier");
    const junk = it.register(1_000, {}, "Max");
    const parts = [1, 2, 3, 4].map(() => it.split(junk, 200, "Max"));
    for (const part of parts) it.fanOut("Max", part, 64);
    it.floodQueue("Max", parts);
    expect(it.sendAtOnce("Max", it.recallOp(ofLot(junk))).refusal?.code).toBe("RECALL_LIMIT");
    it.recall("Sue", ofLot(lot));
    expect(it.ledger.wait(DAY).receipts).toHaveLength(1);
    expect(it.isAffected(unit)).toBe(true);
    expect(it.isAffected(other)).toBe(false);
    expect(it.hasBacklog).toBe(true);
  });

  test("RC-2 RC-13 a flood of marks keeps no recall out, and adds no work to an operation", () => {
    const it = new RecallFixture(LARGE_BUDGETS);
    const lot = it.giveLot("Mia", 100);
    const [{ unit }, assembly] = [it.madeFrom(lot), it.liveUnit()];
    it.mustSend("Mia", it.installOp(unit, assembly));
    for (const by of ["Mia", "Ada"]) it.flood(by, { kind: "units", ids: [unit] });
    const recall = it.recall("Sue", ofLot(lot));
    it.spread();
    expect(it.isMarked(recall, { kind: "unit", id: assembly })).toBe(true);
    it.mustSend("Mia", { kind: "unit.remove", unit });
    expect(it.ledger.lastCost).toBeLessThan(50);
    it.spread();
    expect(it.view.get(recallCounts, { kind: "unit", id: assembly })?.open).toBe(0);
    it.mustSend("Mia", it.installOp(unit, assembly, acknowledgementOfUnit(it.view, unit)));
    expect(it.ledger.lastCost).toBeLessThan(50);
    it.spread();
    expect(it.isMarked(recall, { kind: "unit", id: assembly })).toBe(true);
    it.expectInvariants();
  });

  test("RC-13 RC-14 the junk of two issuers neither freezes a lot, stops a job nor hides a recall", () => {
    const it = new RecallFixture(LARGE_BUDGETS);
    const { root, lot } = it.certifiedLot();
    const purpose = { kind: "order", order: it.plantOrder() };
    const job = it.running(purpose, { lot });
    for (const by of ["Sue", "Cert"]) it.flood(by, ofLot(root), ISSUER_MARKS_MAX - 1);
    it.spread();
    expect(it.trySend("Mia", it.splitOp(lot, 1))).toBe("ok");
    const early = it.acknowledgeOp(job, it.marksAdded(lot));
    const real = it.recall("Cert", ofLot(root));
    expect(it.sendAtOnce("Mia", early).refusal).toBeUndefined();
    expect(it.trySend("printer", it.produceOp(job, 1))).toBe("LOT_RECALLED");
    expect(it.trySend("Mia", early)).toBe("LOT_RECALLED");
    it.mustSend("Mia", it.acknowledgeOp(job, it.marksAdded(lot)));
    const made = it.produce(job, 1);
    it.spread();
    expect(made.map((id) => it.isMarked(real, { kind: "unit", id }))).toEqual([true]);
    it.mustSend("Cert", { kind: "lot.block", lot: root, reason: REASON });
    expect(it.trySend("printer", it.produceOp(job, 1))).toBe("LOT_BLOCKED");
    it.mustSend("Mia", { kind: "job.abort", job });
    expect(it.produce(it.running(purpose, { quantity: 1 }), 1).map((id) => it.isAffected(id))).toEqual([
      false,
    ]);
    it.expectInvariants();
  });

  test("RC-13 RC-15 splitting and merging during a copy does not escape a block behind junk", () => {
    const it = new RecallFixture(LARGE_BUDGETS);
    const { root, lot } = it.certifiedLot();
    const other = it.split(lot, 10);
    for (const by of ["Sue", "Cert"]) it.flood(by, ofLot(lot));
    it.mustSend("Cert", { kind: "lot.block", lot: root, reason: REASON });
    it.spread();
    const split = (id: Id<"lot">, count: number) =>
      idIn(it.sendAtOnce("Mia", it.splitOp(id, count)), "lot.split", "lot", "part");
    const open = (id: Id<"lot">) => {
      const op = it.openOp(it.stock(), { lot: id, quantity: 1, reserve: 5 });
      return it.sendAtOnce("Mia", { ...op, acknowledged: it.marksAdded(id) }).refusal?.code;
    };
    const child = split(lot, 60);
    const merge = it.mergeOp(split(child, 20), split(child, 20));
    const merged = idIn(it.sendAtOnce("Mia", merge), "lot.merged", "lot", "lot");
    expect([other, child, merged].map(open)).toEqual(["LOT_BLOCKED", "RECALLS_PENDING", "RECALLS_PENDING"]);
    it.spread();
    expect([child, merged].map(open)).toEqual(["LOT_BLOCKED", "LOT_BLOCKED"]);
    it.mustSend("Cert", { kind: "lot.unblock", lot: root });
    it.spread();
    expect(open(merged)).toBeUndefined();
    it.expectInvariants();
  });

  test("RC-4 RC-13 withdrawing the marks that were copied first leaves a unit and its assembly affected", () => {
    const it = new RecallFixture(LARGE_BUDGETS);
    const [job, assembly] = [it.running(), it.liveUnit()];
    const source = { kind: "job", id: job } as const;
    const junk = Array.from({ length: INHERITED_MARKS_MAX }, () => it.recall("Mia", source));
    it.recall("Ada", source);
    const unit = must(it.produce(job, 1)[0], "a unit");
    it.sendAtOnce("Mia", ...junk.map((recall) => ({ kind: "recall.withdraw", recall })));
    const install = it.installOp(unit, assembly, INHERITED_MARKS_MAX);
    expect(it.sendAtOnce("Mia", install).refusal).toBeUndefined();
    expect(it.isAffected(unit)).toBe(true);
    expect(it.isAffected(assembly)).toBe(true);
    it.sendAtOnce("Mia", { kind: "unit.remove", unit });
    expect(it.isAffected(assembly)).toBe(false);
    it.spread();
    it.expectInvariants();
  });

  test("RC-13 a transaction with 256 marked inputs leaves most marks to the timer", () => {
    const it = new RecallFixture(LARGE_BUDGETS);
    const lot = it.giveLot("Mia", 1_000);
    it.flood("Sue", ofLot(lot), INHERITED_MARKS_MAX);
    it.fanOut("Mia", lot, 256);
    expect(it.ledger.lastCost).toBeLessThan(1_500);
    it.spread();
    it.expectInvariants();
  });

  test("RC-13 a design's owner cannot stop a running job with recalls of the version or of the job", () => {
    const it = new RecallFixture();
    const job = it.running();
    it.flood("Ada", { kind: "version", id: it.version });
    it.flood("Ada", { kind: "job", id: job });
    expect(it.produce(job, 1).map((unit) => it.isAffected(unit))).toEqual([true]);
  });
});

describe("charges", () => {
  const budgetOfSue = (it: RecallFixture) => companyBudgetOf(it.view, it.ledger.id("Sue"), "notices");

  test.each([
    [16, 64],
    [64, 64],
    [80, 128],
  ])("RC-12 for %i steps the issuer pays %i KiB", (steps, kib) => {
    const it = new RecallFixture();
    const lot = it.giveLot("Mia", 100);
    it.fanOut("Mia", lot, steps);
    it.recall("Sue", ofLot(lot));
    const budget = budgetOfSue(it);
    it.spread();
    expect(it.view.get(budgetUsage, budget.id)?.level).toBe(levelOfBytes(budget, kib * 1_024));
  });

  test("RC-13 the sender pays for every mark of a copy, also of a pending input, and their issuers pay nothing", () => {
    const it = new RecallFixture();
    const lot = it.floodedLot();
    it.ledger.wait(DAY);
    const [pending, start] = [it.split(lot, 2), it.ledger.now];
    it.sendAtOnce("Mia", it.splitOp(pending, 1));
    it.spread();
    const [budget, { now }] = [companyBudgetOf(it.view, it.ledger.id("Mia"), "queue"), it.ledger];
    expect(budgetLevel(it.view, budget, now) + now - start).toBe(levelOfBytes(budget, 64 * 1_024));
    expect(budgetLevel(it.view, budgetOfSue(it), now)).toBe(0n);
  });

  test("RC-12 an issuer's debt does not delay its recall, but limits it to one new recall per hour", () => {
    const it = new RecallFixture();
    const lot = it.giveLot("Mia", 100);
    const { unit } = it.madeFrom(lot);
    const { id, bytesPerDay: rate } = budgetOfSue(it);
    it.ledger.plant(budgetUsage, id, { level: Duration.of(9n * DAY), at: it.ledger.now, rate });
    it.recall("Sue", ofLot(lot));
    expect(it.trySend("Sue", it.recallOp(ofLot(lot)))).toBe("RECALL_LIMIT");
    expect(it.isAffected(unit)).toBe(true);
    it.ledger.wait(HOUR);
    expect(it.trySend("Sue", it.recallOp(ofLot(lot)))).toBe("ok");
  });
});

describe("marked lots", () => {
  test("RC-14 a job uses a recalled lot only while its maker has acknowledged every recall", () => {
    const it = new RecallFixture();
    const lot = it.giveLot("Mia", 100);
    it.recall("Sue", ofLot(lot));
    const open = it.openOp(it.stock(), { lot });
    expect(it.trySend("Mia", { ...open, acknowledged: 0 })).toBe("LOT_RECALLED");
    const job = idIn(it.send("Mia", { ...open, acknowledged: 1 }), "job.opened", "job", "job");
    it.mustSend("printer", it.startOp(job), it.stepOp(job));
    it.recall("Sue", ofLot(lot));
    const acknowledge = it.acknowledgeOp(job, 2);
    expect(it.trySend("printer", it.produceOp(job, 1))).toBe("LOT_RECALLED");
    expect(it.trySend("printer", acknowledge)).toBe("NOT_PERMITTED");
    it.mustSend("Mia", acknowledge);
    expect(it.produce(job, 1).map((id) => marksOf(it.view, { kind: "unit", id }).length)).toEqual([2]);
    it.expectInvariants();
  });

  test("RC-15 RC-7 a block spreads and cannot be acknowledged, and unblocking removes only its own marks", () => {
    const it = new RecallFixture();
    const { root, lot } = it.certifiedLot();
    const { unit } = it.madeFrom(lot);
    it.mustSend("Cert", { kind: "lot.block", lot: root, reason: REASON });
    const block = must(it.view.get(lotBlocks, root), "a block");
    it.recall("Sue", ofLot(root));
    const open = { ...it.openOp(it.stock(), { lot }), acknowledged: 2 };
    expect(it.trySend("Mia", open)).toBe("LOT_BLOCKED");
    expect(it.view.get(recallCounts, { kind: "unit", id: unit })).toMatchObject({
      open: 2,
      blocks: 1,
      added: 2,
    });
    expect(it.trySend("Cert", { kind: "recall.withdraw", recall: block })).toBe("WRONG_STATUS");
    it.mustSend("Cert", { kind: "lot.unblock", lot: root });
    expect(it.trySend("Mia", open)).toBe("ok");
    expect(it.view.get(recallCounts, { kind: "unit", id: unit })).toMatchObject({
      open: 1,
      blocks: 0,
      added: 2,
    });
    it.expectInvariants();
  });
});

test.each([
  ["open", ["maker", "designer"], ["maker", "designer"]],
  ["private", [], ["designer"]],
] as const)(
  "RC-16 if the design is %s, notices by %j name it, and its page has those by %j",
  (policy, named, shown) => {
    const it = new RecallFixture();
    const lot = it.giveLot("Mia", 100);
    const source = { kind: "job", id: it.madeFrom(lot).job } as const;
    it.plantVersion({ policy });
    const all = {
      supplier: it.recall("Sue", ofLot(lot)),
      maker: it.recall("Mia", source),
      designer: it.recall("Ada", source),
    };
    it.spread();
    const matching = (matches: (id: Id<"rcll">) => boolean) =>
      Object.entries(all).flatMap(([name, id]) => (matches(id) ? [name] : []));
    const page = { kind: "product", id: it.version } as const;
    expect(matching((id) => it.view.get(recalls, id)?.version !== undefined)).toEqual(named);
    expect(matching((id) => it.isMarked(id, page))).toEqual(shown);
    it.mustSend("Ada", { kind: "recall.withdraw", recall: all.designer });
    expect(it.isMarked(all.designer, page)).toBe(false);
  },
);

/** Operations on random records. Many are refused. They take no time, so most run while there is a backlog. */
function randomActions(it: RecallFixture, prng: Prng): readonly (() => unknown)[] {
  const pick = <K, V>(space: Keyspace<K, V>, isPreferred: (record: V) => boolean = () => true): K => {
    const all = it.ledger.store.all(space);
    const preferred = all.filter(([, record]) => isPreferred(record));
    const entries = preferred.length > 0 ? preferred : all;
    return must(entries[prng.below(entries.length)], space.name)[0];
  };
  const lot = () => pick(lots, ({ left }) => left >= 4);
  const unit = () => pick(units, ({ status }) => status === "LIVE");
  const openRecall = () => pick(recalls, ({ status }) => status === "OPEN");
  const send = it.sendAtOnce.bind(it);
  const issuers = ["Sue", "Mia", "Ada"];
  const make = () => {
    const id = lot();
    const acknowledged = it.marksAdded(id);
    const receipt = send("Mia", {
      ...it.openOp(it.stock(), { lot: id, quantity: 1, reserve: 5 }),
      acknowledged,
    });
    if (receipt.refusal !== undefined) return;
    const job = idIn(receipt, "job.opened", "job", "job");
    send("printer", it.startOp(job), it.stepOp(job), it.produceOp(job, 1));
  };
  const install = (part = unit()) =>
    send("Mia", it.installOp(part, unit(), acknowledgementOfUnit(it.view, part)));
  const recall = () => {
    const sources = [
      ofLot(pick(lots)),
      { kind: "job", id: pick(jobs) },
      { kind: "units", ids: [pick(units)] },
      { kind: "version", id: it.version },
      { kind: "machine", id: it.printer, from: Nanos.of(0n), to: it.ledger.now },
    ] as const;
    const op = it.recallOp(must(sources[prng.below(sources.length)], "a source"));
    // Repeated recalls reach the limit of RC-18.
    const ops = Array.from({ length: prng.below(3) === 0 ? ISSUER_MARKS_MAX / 2 : 1 }, () => op);
    issuers.some((by) => send(by, ...ops).refusal === undefined);
  };
  const repair = (key = { recall: openRecall(), unit: pick(units) }) => {
    for (const by of issuers) send(by, it.offerRemedyOp(key, REPAIR));
    send("Mia", it.acceptRemedyOp(key, REPAIR));
  };
  return [
    ...[make, make, make, install, install, recall, recall, repair],
    () => send("Mia", { kind: "lot.split", lot: lot(), quantities: [quantity(20), quantity(20)] }),
    () => send("Mia", it.mergeOp(lot(), lot())),
    () => send("Mia", it.recycleOp(unit())),
    () => send("Mia", { kind: "unit.remove", unit: pick(units, ({ parent }) => parent !== undefined) }),
    () =>
      send("Mia", { kind: "unit.scrap", unit: pick(units, ({ height }) => height > 1), how: "destroyed" }),
    (id = openRecall()) => issuers.map((by) => send(by, { kind: "recall.withdraw", recall: id })),
  ];
}

const SEEDS = Array.from({ length: sampleSize({ quick: 3, full: 40 }) }, (_, i) => i + 1);

test.each(SEEDS)(
  "RC-3 RC-5 RC-7 the marks of random history %i agree with a search of the records",
  (seed) => {
    const it = new RecallFixture(LARGE_BUDGETS);
    plantRole(it.ledger, "Mia", "supplier");
    it.recalled();
    if (seed % 2 === 0) it.floodedLot();
    const prng = new Prng(seed);
    const actions = randomActions(it, prng);
    for (let round = 0; round < 16; round++) {
      for (let i = 0; i < 10; i++) actions[prng.below(actions.length)]?.();
      it.spread();
      expect(recallViolations(it.ledger.store)).toEqual([]);
    }
  },
);
