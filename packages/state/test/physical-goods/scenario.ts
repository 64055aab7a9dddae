/**
 * Random activity with recording mistakes. Goods that a mistake has removed from the records wait in their own bin
 * for the correction. All other goods stay in use, including the rest of a wrong lot and its products.
 */
import { DAY, type Id, Prng } from "@touchmark/core";
import type { Receipt } from "@touchmark/engine";
import { idIn } from "../modules/certification/world.ts";
import {
  type Bin,
  COMPANIES,
  CUSTOMERS,
  type Delivery,
  type Holder,
  INPUT_PER_PIECE,
  INPUTS,
  MAKERS,
  Model,
  sequence,
} from "./model.ts";
import { Records } from "./records.ts";

export const MISTAKES = [
  "batchQuantity",
  "inputLot",
  "writeOff",
  "despatch",
  "outsideDespatch",
  "highReceipt",
  "lowReceipt",
  "loss",
  "gain",
] as const;
type Mistake = (typeof MISTAKES)[number];
type Correction = () => void;

interface Returned {
  readonly from: Bin;
  readonly into: Bin;
  readonly count: number;
}

/** What a user enters about a bin, rightly or wrongly. */
export type Step = { readonly bin: Bin; readonly count: number } & (
  | { kind: "import" }
  | { kind: "writeOff" }
  | { kind: "make"; inputs: readonly { from: Bin; count: number }[] }
  | { kind: "reverse"; returned: Returned }
  | { kind: "amend"; added: Bin; returned: Returned }
  | { kind: "restore" | "split"; into: Bin }
  | { kind: "count"; restored?: Bin | undefined; found?: Bin | undefined }
  | { kind: "despatch"; goods: Bin; to: Holder }
  /** `count` is what the receiver reports as missing. */
  | { kind: "receive"; goods: Bin }
  | { kind: "reverseDespatch" | "takeBack"; goods: Bin }
  | { kind: "correctReceipt" | "return"; goods: Bin; by: Holder }
);

const RESIN_DELIVERIES = 5;
const RESIN_GRAMS = 400;
/** Enough for one real and one imaginary piece. */
const BIN_MIN = 2 * INPUT_PER_PIECE;
/** A job names at most 16 ranges of a serialised input. */
const OUTPUT_MAX = { bush: 30, hinge: 7 } as const;
const DELAY_STEPS = { min: 2, max: 15 } as const;
/** One split and one return of each kind happen in this many steps. */
const REGROUP_STEPS = 4;
const ALL_INVOICES_DUE = 90n * DAY;
const reason = "Mistake";

const restoredIn = (receipt: Receipt) => idIn(receipt, "lot.restored", "lot", "into");
const countOf = (...goods: readonly Bin[]) => goods.flatMap((it) => it.pieces).length;
const isInput = (bin: Bin) => bin.part !== "hinge" && bin.holder === MAKERS[productOf(bin)];
export const isOutside = (bin: Bin) => CUSTOMERS.some((it) => it === bin.holder);
const productOf = (bin: Bin) => (bin.part === INPUTS.bush ? "bush" : "hinge");

export class Scenario {
  readonly records = new Records();
  readonly model: Model;
  readonly corrected = new Set<Mistake>();
  /** Lets another test enter the same activity through the tasks. */
  readonly steps: Step[] = [];
  private readonly chain = this.records.chain;
  private readonly random: Prng;
  private readonly writtenOff = new Map<Bin, number>();
  /** A bin has one open mistake at a time, because a count would also correct the others. */
  private readonly disputed = new Set<Bin>();

  /** The sales without a mistake, from which the buyer can return goods. */
  private readonly sales = new Map<Delivery, Id<"ship">>();

  constructor(seed: number) {
    this.random = new Prng(seed);
    this.model = new Model(this.random);
  }

  /** The first mistake of the kind `omitted` is never corrected. */
  run(steps: number, omitted?: Mistake): void {
    const { random, records } = this;
    const resins = sequence(RESIN_DELIVERIES).map((it) => this.importResin(it));
    const pending: { step: number; kind: Mistake; correct: Correction }[] = [];
    let kinds: Mistake[] = [];
    for (let step = 0; step <= steps + DELAY_STEPS.max; step++) {
      this.work();
      if (step % REGROUP_STEPS === 0) this.split();
      if (step % REGROUP_STEPS === 1) this.returnFromOutside();
      if (step % REGROUP_STEPS === 2) this.returnFromMember();
      // Marks must also follow the corrections that come after a recall.
      if (step === Math.floor(steps / 2)) records.recall(random.pick(resins));
      // A warning that arrived with the next entry would make its acknowledgement too low.
      this.chain.spread();
      if (kinds.length === 0) kinds = random.shuffle(MISTAKES);
      const kind = step < steps ? kinds.pop() : undefined;
      const correct = kind && this[kind]();
      if (kind && correct)
        pending.push({ step: step + random.between(DELAY_STEPS.min, DELAY_STEPS.max), kind, correct });
      const skipped = pending.find((it) => it.kind === omitted);
      for (const due of pending.filter((it) => it.step === step && it !== skipped)) {
        due.correct();
        this.corrected.add(due.kind);
        this.chain.spread();
      }
      this.chain.spread();
    }
    for (const resin of resins) records.recall(resin);
    this.chain.spread();
    this.chain.ledger.wait(ALL_INVOICES_DUE);
  }

  private importResin(delivery: number): Bin {
    const bin = this.model.create({
      holder: MAKERS.resin,
      part: "resin",
      isSerialised: false,
      pieces: sequence(RESIN_GRAMS),
      contains: [delivery],
    });
    const op = this.chain.importOp({ version: this.records.versions.resin, quantity: RESIN_GRAMS });
    this.records.enter(bin, this.chain.make(op));
    this.steps.push({ kind: "import", bin, count: RESIN_GRAMS });
    return bin;
  }

  /** Chooses the part first, so that the many bins of resin do not displace the products. */
  private pick(where: (bin: Bin) => boolean = () => true): Bin | undefined {
    const bins = [...this.model.bins].filter(
      (it) => this.records.isInStock(it) && it.pieces.length >= BIN_MIN && where(it),
    );
    const [part] = this.random.shuffle([...new Set(bins.map((it) => it.part))]);
    return part && this.random.pick(bins.filter((it) => it.part === part));
  }

  private pickUndisputed(where: (bin: Bin) => boolean = () => true): Bin | undefined {
    return this.pick((it) => !this.disputed.has(it) && where(it));
  }

  private dispute(bin: Bin, correct: Correction): Correction {
    this.disputed.add(bin);
    return () => {
      correct();
      this.disputed.delete(bin);
    };
  }

  private some(bin: Bin): number {
    return this.random.between(1, Math.min(bin.pieces.length - 1, OUTPUT_MAX.bush));
  }

  /** Leaves enough for one more piece. */
  private consume(bin: Bin, available = bin.pieces.length): Bin {
    const max = Math.min(Math.floor(available / INPUT_PER_PIECE) - 1, OUTPUT_MAX[productOf(bin)]);
    return this.model.destroy("used", bin, this.random.between(Math.ceil(max / 2), max) * INPUT_PER_PIECE);
  }

  private terms(bin: Bin) {
    const others = COMPANIES.filter((it) => it !== bin.holder);
    const buyer = bin.part === "bush" && !isInput(bin) ? MAKERS.hinge : this.random.pick(others);
    return { buyer, price: this.random.between(1, 20), isOnTerms: this.random.chance(0.5) };
  }

  private work(): void {
    const { model, records, random } = this;
    const action = random.pick(["make", "make", "sell", "sell", "deliver", "scrap"] as const);
    const bin = this.pick((it) =>
      action === "make" ? isInput(it) : action === "scrap" || it.part !== "resin",
    );
    if (bin === undefined) return;
    if (action === "make") {
      const second = this.pick((it) => it !== bin && it.part === bin.part && isInput(it));
      const sources = second && random.chance(0.5) ? [bin, second] : [bin];
      const inputs = sources.map((from) => ({ from, used: this.consume(from) }));
      const product = model.make(
        productOf(bin),
        inputs.map((it) => it.used),
      );
      const consumed = inputs.map((it) => records.item(it.from, it.used));
      records.enter(product, records.declare(product, consumed), ...sources);
      const counts = inputs.map((it) => ({ from: it.from, count: countOf(it.used) }));
      this.steps.push({ kind: "make", bin: product, count: countOf(product), inputs: counts });
    } else if (action === "sell") {
      const terms = this.terms(bin);
      const sale = model.deliver(bin, this.some(bin), terms.buyer, terms.price);
      const sent = this.send(bin, sale.goods, terms);
      records.enter(sale.goods, this.receive(bin, sale.goods, sent), bin);
      this.sales.set(sale, sent.shipment);
    } else if (action === "deliver")
      this.deliver(bin, model.deliver(bin, this.some(bin), random.pick(CUSTOMERS)).goods);
    else {
      this.lose(bin, model.destroy("scrapped", bin, 1));
      this.addWriteOff(bin, 1);
    }
  }

  private split(): void {
    const bin = this.pickUndisputed();
    if (bin === undefined) return;
    const into = this.model.move(bin, this.some(bin));
    this.steps.push({ kind: "split", bin, into, count: countOf(into) });
    const { lot, quantity, positions } = this.records.item(bin, into);
    const receipt = this.chain.mustSend(bin.holder, {
      kind: "lot.split",
      lot,
      quantities: [quantity],
      positions,
    });
    this.records.enter(into, idIn(receipt, "lot.split", "lot", "part"), bin);
  }

  private returnFromOutside(): void {
    const { model, random } = this;
    const [delivery] = random.shuffle(
      model.deliveries.filter((it) => isOutside(it.goods) && countOf(it.goods) > 0),
    );
    if (delivery === undefined) return;
    const held = countOf(delivery.goods);
    const count = random.chance(0.5) ? held : random.between(1, held);
    this.takeBack(delivery.goods, model.giveBack(delivery, count));
  }

  private takeBack(sent: Bin, goods: Bin): void {
    const { records, chain } = this;
    this.steps.push({ kind: "takeBack", bin: sent, goods, count: countOf(goods) });
    const op = { kind: "delivery.takeBack", reason, items: [records.item(sent, goods)] };
    const lot = idIn(chain.mustSend(goods.holder, op), "lot.split", "lot", "part");
    chain.mustSend(goods.holder, { kind: "lot.release", lot });
    records.enter(goods, lot, sent);
  }

  private returnFromMember(): void {
    const [sale] = this.random.shuffle(
      [...this.sales].filter(([it]) => countOf(it.goods) > 1 && !this.disputed.has(it.goods)),
    );
    if (sale === undefined) return;
    const [delivery, shipment] = sale;
    const { goods: bin, price } = delivery;
    const goods = this.model.giveBack(delivery, this.some(bin));
    this.steps.push({ kind: "return", bin, goods, count: countOf(goods), by: bin.holder });
    const lot = this.records.adjust(bin.holder, shipment, "return", goods, countOf(goods) * price);
    this.chain.mustSend(goods.holder, { kind: "lot.release", lot });
    this.records.enter(goods, lot, bin);
  }

  private send(bin: Bin, goods: Bin, terms: ReturnType<Scenario["terms"]>, ...excess: readonly Bin[]) {
    this.steps.push({ kind: "despatch", bin, goods, to: terms.buyer, count: countOf(goods, ...excess) });
    return this.records.despatch(bin, [goods, ...excess], terms);
  }

  private receive(bin: Bin, goods: Bin, sent: ReturnType<Scenario["send"]>, ...missing: readonly Bin[]) {
    this.steps.push({ kind: "receive", bin, goods, count: countOf(...missing) });
    return this.records.receive(goods.holder, sent, ...missing);
  }

  private deliver(bin: Bin, goods: Bin, ...excess: readonly Bin[]): void {
    this.steps.push({ kind: "despatch", bin, goods, to: goods.holder, count: countOf(goods, ...excess) });
    this.records.deliver(bin, goods, ...excess);
  }

  private lose(bin: Bin, goods: Bin): void {
    this.steps.push({ kind: "writeOff", bin, count: countOf(goods) });
    this.chain.mustSend(bin.holder, { kind: "lot.lose", ...this.records.item(bin, goods) });
  }

  private addWriteOff(bin: Bin, count: number): void {
    this.writtenOff.set(bin, (this.writtenOff.get(bin) ?? 0) + count);
  }

  private count(bin: Bin, surplus = 0): Receipt {
    return this.chain.mustSend(
      bin.holder,
      this.chain.countOp(this.records.lotOf(bin), bin.pieces.length + surplus),
    );
  }

  batchQuantity(): Correction | undefined {
    const { model, records } = this;
    const bin = this.pick(isInput);
    if (bin === undefined) return undefined;
    const used = this.consume(bin);
    const excess = bin.isSerialised ? 1 : Math.ceil(this.some(bin) / INPUT_PER_PIECE);
    const unused = model.move(bin, excess * INPUT_PER_PIECE);
    const product = model.make(productOf(bin), [used]);
    const imaginary = { ...product, pieces: sequence(excess, product.pieces.length) };
    records.enter(product, records.declare(product, [records.item(bin, used, unused)], excess), bin);
    const inputs = [{ from: bin, count: countOf(used, unused) }];
    this.steps.push({ kind: "make", bin: product, count: countOf(product, imaginary), inputs });
    return this.dispute(product, () => {
      const back = { from: bin, into: unused, count: countOf(unused) };
      this.steps.push({ kind: "reverse", bin: product, count: excess, returned: back });
      const returned = [records.item(bin, unused)];
      const op = { kind: "batch.reverse", reason, returned, ...records.item(product, imaginary) };
      records.enter(unused, restoredIn(this.chain.mustSend(bin.holder, op)), bin);
    });
  }

  inputLot(): Correction | undefined {
    const { model, records, chain } = this;
    const right = this.pickUndisputed(isInput);
    const wrong =
      right &&
      this.pick(
        (it) => isInput(it) && it.part === right.part && it.contains.join() !== right.contains.join(),
      );
    if (right === undefined || wrong === undefined) return undefined;
    const used = this.consume(right, Math.min(right.pieces.length, wrong.pieces.length));
    const unused = model.move(wrong, used.pieces.length);
    const product = model.make(productOf(right), [used]);
    const stated = [records.item(wrong, unused)];
    const batch = records.declare(product, stated);
    records.enter(product, batch, wrong);
    const returned = { from: wrong, into: unused, count: countOf(unused) };
    this.steps.push({ kind: "make", bin: product, count: countOf(product), inputs: [returned] });
    return this.dispute(right, () => {
      this.steps.push({ kind: "amend", bin: product, count: countOf(used), added: right, returned });
      const added = [records.item(right, used)];
      // CO-10: a lot with a warning replaces no input, so its maker corrects the two lots separately.
      const ops =
        chain.marksAdded(records.lotOf(right)) > 0
          ? [chain.amendOp(batch, [], stated), chain.amendOp(batch, added)]
          : [chain.amendOp(batch, added, stated)];
      records.enter(unused, restoredIn(chain.mustSend(right.holder, ...ops)), wrong);
      records.enter(product, batch, wrong, right);
    });
  }

  writeOff(): Correction | undefined {
    const bin = this.pickUndisputed();
    if (bin === undefined) return undefined;
    const kept = this.model.move(bin, this.some(bin));
    this.lose(bin, kept);
    return this.dispute(bin, () => {
      this.steps.push({ kind: "restore", bin, count: countOf(kept), into: kept });
      const op = { kind: "lot.restore", reason, ...this.records.item(bin, kept) };
      this.records.enter(kept, restoredIn(this.chain.mustSend(bin.holder, op)), bin);
    });
  }

  despatch(): Correction | undefined {
    const bin = this.pick();
    if (bin === undefined) return undefined;
    const kept = this.model.move(bin, this.some(bin));
    const { shipment, lot } = this.send(bin, kept, this.terms(bin));
    return () => {
      this.steps.push({ kind: "reverseDespatch", bin, goods: kept, count: countOf(kept) });
      this.chain.mustSend(bin.holder, { kind: "shipment.takeBack", shipment, reason });
      this.records.enter(kept, lot, bin);
    };
  }

  outsideDespatch(): Correction | undefined {
    const { model } = this;
    const bin = this.pick();
    if (bin === undefined) return undefined;
    const delivery = model.deliver(bin, this.some(bin), this.random.pick(CUSTOMERS));
    const kept = model.move(bin, 1);
    delivery.overstated = countOf(kept);
    this.deliver(bin, delivery.goods, kept);
    return () => this.takeBack(delivery.goods, kept);
  }

  highReceipt(): Correction | undefined {
    const { model, records } = this;
    const bin = this.pick();
    if (bin === undefined) return undefined;
    const terms = this.terms(bin);
    const kept = model.move(bin, Math.ceil(this.some(bin) / 2));
    const sale = model.deliver(bin, this.some(bin), terms.buyer, terms.price);
    const sold = sale.goods;
    sale.overstated = countOf(kept);
    const sent = this.send(bin, sold, terms, kept);
    records.enter(sold, this.receive(bin, sold, sent), bin);
    return this.dispute(sold, () => {
      this.steps.push({
        kind: "correctReceipt",
        bin: sold,
        goods: kept,
        count: countOf(kept),
        by: sold.holder,
      });
      const lot = records.adjust(terms.buyer, sent.shipment, "lower", kept, kept.pieces.length * terms.price);
      this.chain.mustSend(bin.holder, { kind: "lot.release", lot });
      records.enter(kept, lot, sold);
    });
  }

  lowReceipt(): Correction | undefined {
    const { model, records } = this;
    const bin = this.pick();
    if (bin === undefined) return undefined;
    const terms = this.terms(bin);
    const sold = model.deliver(bin, this.some(bin) + 1, terms.buyer, terms.price).goods;
    const sent = this.send(bin, sold, terms);
    const overlooked = model.move(sold, this.some(sold));
    records.enter(sold, this.receive(bin, sold, sent, overlooked), bin);
    return () => {
      const count = countOf(overlooked);
      this.steps.push({ kind: "correctReceipt", bin: sold, goods: overlooked, count, by: bin.holder });
      records.enter(overlooked, records.adjust(bin.holder, sent.shipment, "raise", overlooked), bin);
    };
  }

  loss(): Correction | undefined {
    const bin = this.pickUndisputed();
    if (bin === undefined) return undefined;
    const lost = this.model.destroy("scrapped", bin, this.some(bin));
    return this.dispute(bin, () => {
      // A count cannot name the missing serial numbers.
      if (bin.isSerialised) this.lose(bin, lost);
      else {
        this.count(bin);
        this.steps.push({ kind: "count", bin, count: countOf(bin) });
      }
      this.addWriteOff(bin, lost.pieces.length);
    });
  }

  /** CO-16: found stock has no serial numbers, and another company's part would need its consent. */
  gain(): Correction | undefined {
    const { model, records } = this;
    const bin = this.pickUndisputed((it) => !it.isSerialised && it.holder === MAKERS[it.part]);
    if (bin === undefined) return undefined;
    const uncounted = model.add({ ...bin, pieces: sequence(this.some(bin)) });
    return this.dispute(bin, () => {
      const surplus = countOf(model.remove(uncounted, countOf(uncounted)));
      const receipt = this.count(bin, surplus);
      const count = countOf(bin) + surplus;
      const restored = Math.min(surplus, this.writtenOff.get(bin) ?? 0);
      this.addWriteOff(bin, -restored);
      const back = restored > 0 ? model.salvage(bin, restored) : undefined;
      const found = model.create({ ...bin, pieces: sequence(surplus - restored) });
      if (back) records.enter(back, restoredIn(receipt), bin);
      this.steps.push({
        kind: "count",
        bin,
        count,
        restored: back,
        found: countOf(found) > 0 ? found : undefined,
      });
      if (found.pieces.length > 0) records.enter(found, idIn(receipt, "lot.found", "lot", "into"), bin);
    });
  }
}
