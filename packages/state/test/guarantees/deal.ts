/**
 * The ordinary business of an episode. A supplier sends material to a maker, whose products reach a buyer.
 * Hostile parties take these steps too. A step that an attack has made impossible is skipped.
 */

import { DAY, HOUR, ID_BYTES } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { buyOnRateCard, RATE_CARD } from "../modules/shop/search.ts";
import { concede, type Decision, decide, PURCHASE, replace } from "./decisions.ts";
import { DOMAIN_DEALS } from "./domains.ts";
import { hasUnits } from "./forms.ts";
import {
  ASSESSOR,
  CARRIER,
  COMPANIES,
  currency,
  DOCUMENT,
  MATERIAL,
  MATERIAL_PER_PIECE,
  machineKeyOf,
  NETWORK,
  PRICE,
  SIDE_CURRENCY,
  STAFF,
  workshopOf,
} from "./network.ts";
import { attendToOrder, closeOrder } from "./notices.ts";
import type { Goods } from "./observe.ts";
import * as ops from "./operations.ts";
import { deliverOrder, INSPECTOR, ORDER_STAGE, offerPayment, offerRefund, shipOrder } from "./orders.ts";
import { hasPartWarranty, isMadeToOrder, requiresCertificate, type Scenario } from "./scenario.ts";
import { prepareSideDeals, sideDeal, TERMS, tender } from "./side-deals.ts";
import { bindMeter } from "./side-steps.ts";
import { type Fields, hex } from "./values.ts";
import { eventsOf, OK, type World } from "./world.ts";

export const RESALE_PRICE = 30;
export const REFUND = { kind: "refund", currency, amount: 70 } as const;
export const STAFF_LIMIT = { currency, amount: 50 };
/** Stands for a record that was never created. */
export const MISSING = hex(new Uint8Array(ID_BYTES));
export const LAST_STAGE = "paid";
const MATERIAL_SENT = 120;
const SHELF_LIFE = HOUR;
const LATE_INTEREST = { bpsPerYear: 10_000, capBps: 10_000 };
const CORE_CHARGE = { currency: SIDE_CURRENCY, amount: 60, term: 200n * DAY };

/** Yields the name of each stage after which the attackers may act. */
type Stages = Generator<string, void>;

export class Deal {
  readonly scenario: Scenario;
  readonly world: World = NETWORK.world.fork();
  readonly product: string;
  readonly quantity: number;
  readonly refused: { readonly by: string; readonly label: string; readonly code: string }[] = [];
  /** The supplier's lot, and what the maker made from it. */
  material = MISSING;
  output = { kind: "lot", id: MISSING };
  /** The purchase order or escrow order. */
  order = MISSING;
  /** The unit that the seller has bought back and sold again. */
  resold: string | undefined;
  refunds: { readonly recall: string; readonly until: bigint } | undefined;
  /** The records of the side deals. Only honest arbiters and attestors decide on them. */
  readonly records = new Set<string>();
  /** The world before and after each sequence of hostile moves. */
  readonly attacks: { readonly before: World; readonly after: World }[] = [];
  readonly decisions: Decision[] = [];
  /** Set once every deadline has passed. */
  isOver = false;
  private shipment = MISSING;
  /** The acceptances that honest companies have prepared, by shipment. */
  private readonly prepared = new Map<string, Named>();

  constructor(scenario: Scenario) {
    this.scenario = scenario;
    this.product = scenario.deal === "rate card" ? NETWORK.sketch : NETWORK[scenario.product];
    this.quantity = hasUnits(scenario.form) ? 2 : 4;
    this.world.attend = (end) => attendToOrder(this, end);
  }

  isHostile(name: string | undefined): boolean {
    return name === STAFF || this.scenario.hostile.some((it) => it === name);
  }

  /** The honest companies whose staff are honest too. */
  get victims(): string[] {
    return COMPANIES.filter((it) => !this.isHostile(it) && it !== this.scenario.staff?.of);
  }

  /** The party to the sale that is hostile or has hostile staff. */
  get party(): string | undefined {
    return [this.scenario.seller, "Maker", "Buyer"].find((it) => !this.victims.includes(it));
  }

  /** The goods whose acceptance an honest company has prepared but not sent. */
  get awaited(): Goods[] {
    const { shipments, goods } = this.world.view;
    return shipments
      .filter((it) => it.isOpen && this.prepared.has(it.id))
      .flatMap((it) => it.items)
      .flatMap((it) => goods.get(it.goods.id) ?? []);
  }

  *stages(): Stages {
    const { deal, sequels } = this.scenario;
    this.employStaff();
    this.engageAssessor();
    if (this.scenario.hasOldStock) this.acquireOldStock();
    yield* prepareSideDeals(this);
    yield* this.supply();
    if (isMadeToOrder(deal)) yield* this.makeToOrder();
    else {
      yield* this.makeForStock();
      yield* deal === "direct sale" ? this.sellDirectly() : this.purchase();
    }
    yield "sold";
    for (const sequel of sequels) {
      this.moveMoneyAway(sequel);
      yield* sideDeal(this, sequel) ?? this.follow(sequel);
      yield sequel;
    }
    for (const { id, unpaid } of this.isHostile("Buyer") ? [] : this.world.view.debts("Buyer"))
      this.act("Buyer", `pay ${id}`, { kind: "invoice.pay", invoice: id, amount: unpaid });
    yield LAST_STAGE;
    this.moveMoneyAway("the end");
  }

  /** Honest companies accept returned goods, and corrections of a receipt. One call prepares an acceptance and the next sends it. */
  react(): void {
    for (const { id, isOpen, adjusts, receiver } of this.world.view.shipments) {
      if (!isOpen || adjusts === undefined || this.isHostile(receiver) || this.isOverpriced(id)) continue;
      if (this.prepared.has(id)) this.accept(receiver, id);
      else this.prepared.set(id, ops.receive(this.world, id));
    }
  }

  /** An honest supplier signs no credit above the price, and none for a unit that is shown as changed or refunded. */
  private isOverpriced(id: string): boolean {
    const { view } = this.world;
    const { adjusts, items = [] } = view.shipments.find((it) => it.id === id) ?? {};
    if (adjusts === undefined || adjusts.purpose === "raise") return false;
    const isAbovePrice = view
      .priceOf(id)
      ?.amounts.some(
        (it, at) =>
          it > (view.costOf(adjusts.shipment, adjusts.items[at] ?? 0, items[at]?.quantity ?? 0) ?? 0),
      );
    return isAbovePrice === true || adjusts.changedItems.length + adjusts.refundedItems.length > 0;
  }

  /** If the prepared acceptance is refused, the receiver looks at the goods again. */
  private accept(by: string, shipment: string): void {
    const op = this.prepared.get(shipment);
    if (op === undefined || this.world.submit({ by, label: `prepared ${shipment}`, ops: [op] }) !== OK)
      this.act(by, `accept ${shipment}`, ops.receive(this.world, shipment));
  }

  private acquireOldStock(): void {
    const { party, world } = this;
    if (party === undefined || !this.isHostile(party)) return;
    const batch = { version: workshopOf(party).part, quantity: ops.BATCH_SIZE, number: "BAD", consumed: [] };
    const faulty = this.act(party, "import faulty goods", ops.importBatch(batch)).last("batch.made")?.lot;
    this.act(party, "recall faulty goods", ops.recall("lot", faulty ?? MISSING));
    if (party === "Maker") {
      const lot = this.register("register old material", MATERIAL_SENT);
      this.act("Lab", "certify old material", {
        ...ops.certify("lot", lot, "PASS"),
        until: world.now + HOUR,
      });
      this.transfer("Supplier", party, MATERIAL.class, MATERIAL_SENT, `${party} earlier`);
    } else {
      const version = workshopOf("Maker").part;
      this.act(
        "Maker",
        "import old goods",
        ops.importBatch({ ...batch, version, number: ops.OLD_BATCH, hasPieces: true }),
      );
      this.transfer("Maker", party, version, ops.BATCH_SIZE, `${party} earlier`);
    }
    world.wait(2n * HOUR);
  }

  private register(label: string, quantity: number): string {
    const op = {
      kind: "lot.register",
      ...MATERIAL,
      quantity,
      programme: this.scenario.isCertified ? NETWORK.programme : undefined,
      producedAt: this.world.now,
      bestBefore: this.scenario.isPerishable ? this.world.now + SHELF_LIFE : undefined,
      digest: DOCUMENT,
    };
    return this.act("Supplier", label, op).last("lot.registered")?.lot ?? MISSING;
  }

  /** Returns false if the company's own key has to send the operation. */
  private delegate(company: string, label: string, op: Named): boolean {
    const { staff } = this.scenario;
    if (staff?.of !== company) return false;
    const cap = staff.role === "integration" ? [{ kind: "pay.cap", cost: STAFF_LIMIT }] : [];
    return this.world.submit({ by: STAFF, for: company, label: `staff ${label}`, ops: [...cap, op] }) === OK;
  }

  act(by: string, label: string, ...operations: readonly Named[]): World {
    const code = this.world.submit({ by, label, ops: operations });
    if (code !== OK) this.refused.push({ by, label, code });
    return this.world;
  }

  /** Takes up to `wanted` from the company's newest usable stock. */
  pick(company: string, material: string, wanted: number): Goods[] {
    let left = wanted;
    return this.world.view
      .stock(company)
      .toReversed()
      .flatMap((it) => {
        const quantity = Math.min(left, it.quantity - it.reserved);
        if (it.material !== material || quantity === 0 || !["OPEN", "LIVE", "MADE"].includes(it.status))
          return [];
        left -= quantity;
        return { ...it, quantity };
      });
  }

  private inputs(company: string, material: string, wanted: number): ops.Portion[] {
    return this.pick(company, material, wanted).map(({ id, quantity }) => ({ lot: id, quantity }));
  }

  private moveMoneyAway(stage: string): void {
    const company = [this.scenario.seller, "Buyer"].find((it) => this.isHostile(it));
    if (company === undefined || !this.scenario.isInsolvent) return;
    const amount = this.world.view.cash(company) - this.world.view.held(company);
    if (amount > 0)
      this.act(company, `move money before ${stage}`, {
        kind: "pay.transfer",
        to: "Rival",
        currency,
        amount,
      });
  }

  /** Each hostile company appoints the assessor, and accepts its certificate for a design or a machine. */
  private engageAssessor(): void {
    for (const company of COMPANIES.filter((it) => it !== "Rival" && this.isHostile(it))) {
      this.act(company, `appointment by ${company}`, { kind: "assessor.appoint", assessor: ASSESSOR });
      const id = company === "Designer" ? NETWORK.design : NETWORK.workshops.get(company)?.machine;
      if (id === undefined) continue;
      const pass = ops.certify(company === "Designer" ? "version" : "machine", id, "PASS");
      const { certificate } = this.act(ASSESSOR, `certify ${id}`, pass).last("certificate.issued") ?? {};
      this.act(company, `accept certificate of ${id}`, { kind: "certificate.accept", certificate });
    }
  }

  private employStaff(): void {
    const { staff } = this.scenario;
    if (staff === undefined) return;
    const terms = {
      roles: [staff.role],
      grants: staff.grants?.flatMap(({ effect, pieces }) => [
        { effect, daily: { quantity: pieces, unit: "pcs" } },
        { effect, daily: { quantity: pieces * MATERIAL_PER_PIECE, unit: MATERIAL.unit } },
      ]),
      limit: STAFF_LIMIT,
      period: 700n * DAY,
      until: this.world.inDays(700),
    };
    const offer = this.act(staff.of, "invite", { kind: "delegation.invite", to: STAFF, ...terms }).last(
      "delegation.offered",
    );
    this.act(STAFF, "join", { kind: "delegation.accept", from: staff.of, delegation: offer?.delegation });
  }

  private despatch(from: string, to: string, goods: readonly Goods[], order?: string, name = to): string {
    if (goods.length === 0) return MISSING;
    const op = {
      ...ops.despatch(this.world, goods, to, order),
      reference: `To ${name}`,
      logger: this.scenario.isCertified ? ops.LOGGER : undefined,
    };
    const label = `despatch to ${name}`;
    if (order === undefined || !this.delegate(from, label, op)) this.act(from, label, op);
    return this.world.last("shipment.despatched")?.shipment ?? MISSING;
  }

  private transfer(from: string, to: string, material: string, quantity: number, name = to): void {
    const shipment = this.despatch(from, to, this.pick(from, material, quantity), undefined, name);
    this.act(to, `receipt by ${name}`, ops.receive(this.world, shipment));
  }

  private *supply(): Stages {
    const { isCertified, isCertifiedLate, hasOldStock, staff } = this.scenario;
    this.material = this.register("register", 200);
    if (isCertified && !isCertifiedLate)
      this.act("Lab", "certify material", ops.certify("lot", this.material, "PASS"));
    if (this.isHostile("Supplier")) yield "registered";
    this.transfer("Supplier", "Rival", MATERIAL.class, 40);
    if (hasOldStock && staff?.of === "Maker")
      this.transfer("Rival", "Maker", MATERIAL.class, 20, "Maker earlier");
    this.transfer("Supplier", "Maker", MATERIAL.class, MATERIAL_SENT);
    yield "supplied";
  }

  private startJob(maker: string, output: ops.Output, order?: string): string {
    const { number } = output;
    const dueBy = this.scenario.hasShortJob && this.world.view.order(order ?? MISSING)?.terms.dueAt;
    const open = { ...ops.openJob(this.world, maker, output, order), ...(dueBy && { dueBy }) };
    const job = this.act(maker, `open ${number}`, open).last("job.opened")?.job ?? MISSING;
    this.act(machineKeyOf(maker), `start ${number}`, { kind: "job.start", job, content: DOCUMENT });
    return job;
  }

  /** Returns the batch, or the job if it makes units. The job stays open if it cannot produce. */
  private runJob(
    maker: string,
    output: ops.Output,
    produce: typeof ops.produceUnits,
    job = this.startJob(maker, output),
  ): string {
    const { number } = output;
    this.act(
      this.scenario.isMachineSigned ? machineKeyOf(maker) : maker,
      `produce ${number}`,
      produce(job, output),
    );
    const batch = this.world.last("batch.made")?.lot;
    if (this.world.last("job.produced") !== undefined)
      this.act(maker, `close ${number}`, { kind: "job.close", job });
    return produce === ops.produceBatch ? (batch ?? MISSING) : job;
  }

  private *make(quantity: number, order?: string): Stages {
    const { form, deal, isMachineSigned, isCertified, isCertifiedLate } = this.scenario;
    const consumed = this.inputs("Maker", MATERIAL.class, quantity * MATERIAL_PER_PIECE);
    const output = { version: this.product, quantity, number: "B1", consumed, hasPieces: form === "pieces" };
    if (deal === "rate card")
      this.output = {
        kind: "job",
        id:
          this.act("Maker", "declare", ops.declareUnits(this.order, output)).last("unit.made")?.job ??
          MISSING,
      };
    else if (hasUnits(form)) {
      const job = this.startJob("Maker", output, order);
      if (order !== undefined) yield `${ORDER_STAGE}started`;
      if (order !== undefined && this.scenario.isStalling && this.isHostile("Maker")) return;
      this.output = { kind: "job", id: this.runJob("Maker", output, ops.produceUnits, job) };
    } else if (isMachineSigned) this.output.id = this.runJob("Maker", output, ops.produceBatch);
    else
      this.output.id =
        this.act("Maker", "declare", ops.declareBatch(this.world, output)).last("batch.made")?.lot ?? MISSING;
    for (const { lot } of isCertified && isCertifiedLate ? consumed : [])
      this.act("Lab", `certify ${lot}`, ops.certify("lot", lot, "PASS"));
    const [first] = this.pick("Maker", this.product, 1);
    if (first !== undefined) yield* this.finish(first, order);
  }

  private *finish(first: Goods, order: string | undefined): Stages {
    const { form, isCertified, isInspected, inspector, hasScrap, product } = this.scenario;
    const isConceded = this.scenario.isConceded && product === "design";
    if (form === "assembly") this.assemble(first.id);
    const metered = this.world.view.order(this.order)?.units[0];
    if (this.scenario.hasLifeLimit && metered !== undefined) yield* bindMeter(this, "Maker", metered);
    if (first.kind === "lot" && hasScrap)
      this.act("Maker", "scrap", { kind: "lot.lose", lot: first.id, quantity: 1 });
    if (first.kind === "unit" && isConceded && order === undefined) yield* concede(this, first.id);
    else if (first.kind === "unit" && isInspected && inspector === undefined)
      yield* decide(this, "Maker", "a pass", first.id, ops.passUnit("Maker", first.id));
    const certificate = ops.certify(first.kind, first.id, "PASS");
    if (first.kind === "unit" && isCertified)
      yield* decide(this, "Lab", "a certificate", first.id, certificate);
    else if (isCertified) this.act("Lab", "certify product", certificate);
    if (first.kind === "unit" && isCertified) this.seal(first.id);
    if (first.kind === "lot" && (isCertified || isInspected))
      this.act("Maker", "pass", ops.inspectBatch(first.id, "PASS"));
  }

  private assemble(into: string): void {
    const unit = this.ownUnit("Maker");
    // A warranty starts with the first sale.
    if (hasPartWarranty(this.scenario)) {
      this.transfer("Maker", "Customer", workshopOf("Maker").part, 1);
      this.transfer("Customer", "Maker", workshopOf("Maker").part, 1, "Maker again");
    }
    this.act("Maker", "assemble", { kind: "unit.install", unit, into, slot: "A" });
  }

  private seal(unit: string): void {
    const seal =
      this.act("SealIss", "provision", ops.provisionSeal("Maker", "seal")).last("seal.provisioned")?.seal ??
      MISSING;
    this.act("Maker", "bind", { kind: "seal.bind", seal, unit, slot: "A" });
    this.act(
      "Ivo",
      "activate",
      ops.activateSeal(this.world, seal, this.order === MISSING ? "Cert" : "Maker"),
    );
  }

  /** A unit that the company has not sold. */
  spareUnit(company: string): string {
    const left = this.pick(company, this.product, 1).find((it) => it.status === "LIVE");
    return left?.id ?? this.ownUnit(company, "spare");
  }

  ownUnit(company: string, number = "1"): string {
    const version = workshopOf(company).part;
    this.runJob(
      company,
      {
        version,
        quantity: 1,
        number: `${company}-${number}`,
        consumed: this.inputs(company, MATERIAL.class, 1),
      },
      ops.produceUnits,
    );
    return this.pick(company, version, 1)[0]?.id ?? MISSING;
  }

  private *makeForStock(): Stages {
    const { form, seller } = this.scenario;
    yield* this.make(hasUnits(form) ? 4 : ops.BATCH_SIZE);
    if (this.scenario.isPerishable) this.world.wait(SHELF_LIFE);
    yield "made";
    if (seller === "Maker") return;
    // Without certificates the whole first lot changes owner, and with them a lot is split off.
    this.transfer(
      "Maker",
      seller,
      this.product,
      this.scenario.isCertified ? 1.5 * this.quantity : ops.BATCH_SIZE,
    );
    yield "distributed";
  }

  private placePurchase(reference: string, quantity: number, amount: number): string {
    const { seller, deal, sequels } = this.scenario;
    const terms = {
      ...ops.CREDIT_TERMS,
      ...(sequels.includes("default deal") && { lateInterest: LATE_INTEREST }),
    };
    const payment = deal === "prepaid" ? { kind: "receipt" } : { kind: "invoice", terms };
    const lines = [
      {
        version: this.product,
        quantity,
        dueAt: this.world.inDays(30),
        price: { amount, per: 1 },
        received: 0,
      },
    ];
    const purchase =
      this.act("Buyer", `order ${reference}`, {
        kind: "purchase.create",
        reference,
        supplier: seller,
        currency,
        payment,
        lines,
      }).last("purchase.created")?.purchase ?? MISSING;
    this.act(seller, `confirm ${reference}`, { kind: "purchase.confirm", purchase });
    return purchase;
  }

  private *purchase(): Stages {
    const { seller } = this.scenario;
    this.order = this.placePurchase("PO-1", this.quantity, PRICE);
    yield "ordered";
    this.shipment = this.despatch(
      seller,
      "Buyer",
      this.pick(seller, this.product, this.quantity),
      this.order,
    );
    yield "despatched";
    for (const { id, order, isOpen, receiver } of this.world.view.shipments)
      if (isOpen && order === this.order && receiver === "Buyer")
        this.act("Buyer", `receive ${id}`, ops.receive(this.world, id));
  }

  private *sellDirectly(): Stages {
    const { seller } = this.scenario;
    const offers = this.pick(seller, this.product, this.quantity).map(({ id, partChanges }, index) => ({
      unit: id,
      coreCharge: index === 0 && this.scenario.sequels.includes("core deal") ? CORE_CHARGE : undefined,
      what: "both",
      price: { currency, amount: PRICE },
      partChanges,
    }));
    const [first, ...others] = offers;
    if (first === undefined) return;
    if (this.scenario.isDamaged) this.act(seller, "report damage", ops.reportDamage(first.unit));
    for (const { partChanges: _, ...it } of offers)
      this.act(seller, `offer ${it.unit}`, {
        kind: "unit.offer",
        ...it,
        to: "Buyer",
        until: this.world.inDays(10),
      });
    yield "despatched";
    yield* decide(this, "Buyer", PURCHASE, first.unit, { kind: "unit.accept", ...first });
    for (const it of others) this.act("Buyer", `accept ${it.unit}`, { kind: "unit.accept", ...it });
  }

  private escrowOrder(): Named {
    const { world, product, quantity, scenario } = this;
    if (scenario.deal === "rate card")
      return buyOnRateCard(
        this.act("Maker", "prices", RATE_CARD).last("rateCard.published")?.card ?? MISSING,
        product,
        quantity,
        PRICE,
      );
    return {
      kind: "order.place",
      maker: "Maker",
      agreement: this.agreement(),
      unitPrice: PRICE,
      acceptBy: world.inDays(5),
      dueAt: world.inDays(scenario.isUrgent ? ops.URGENT_DAYS : 30),
    };
  }

  private agreement(): Fields {
    const { product, quantity, scenario } = this;
    return {
      ...ops.agreement(product, quantity),
      arbiterFee: TERMS.arbiterFee,
      ...(requiresCertificate(scenario) ? { lotStandards: [NETWORK.standard] } : {}),
      ...(scenario.inspector && { inspector: INSPECTOR, requiresInspection: true }),
      carrier: scenario.hasCarrier ? CARRIER : undefined,
      paymentTerms: scenario.deal === "escrow" ? undefined : ops.CREDIT_TERMS,
    };
  }

  private *makeToOrder(): Stages {
    yield `${ORDER_STAGE}expected`;
    if (this.scenario.bidding === undefined) {
      this.order = this.act("Buyer", "order", this.escrowOrder()).last("order.placed")?.order ?? MISSING;
      const accept = { kind: "order.accept", order: this.order };
      if (!this.delegate("Maker", "confirm", accept)) this.act("Maker", "confirm", accept);
    } else this.order = (yield* tender(this, this.agreement(), PRICE)) ?? MISSING;
    const { order } = this;
    this.records.add(order);
    for (const it of DOMAIN_DEALS) if (this.scenario.sequels.includes(it.name)) it.ordered?.(this);
    yield "ordered";
    yield* this.make(this.quantity, order);
    yield "made";
    yield* shipOrder(this);
    yield "despatched";
    yield* offerRefund(this);
    yield* deliverOrder(this);
    yield "delivered";
    yield* offerPayment(this);
    yield* closeOrder(this);
  }

  private *follow(sequel: Scenario["sequels"][number]): Stages {
    const [bought] = this.pick("Buyer", this.product, this.quantity / 2);
    if (sequel === "surplus") this.findSurplus();
    if (sequel === "recall") this.recallWithRefunds();
    if (sequel === "laboratory failure") this.act("Lab", sequel, ops.certify("lot", this.material, "FAIL"));
    if (bought === undefined) return;
    if (sequel === "incoming failure" && bought.kind === "lot")
      this.act("Buyer", sequel, ops.failLot(bought.id));
    if (sequel === "build") this.build(bought);
    if (sequel === "return") yield* this.sendBack(bought, "RMA-1", "returning");
    if (sequel === "replacement" && bought.kind === "unit") yield* this.recallAndReplace(bought.id);
    if (sequel === "resale") this.resell(bought);
  }

  /** The seller buys a unit back at its price, and sells it to the buyer again for less. */
  private resell(goods: Goods): void {
    const { world, scenario } = this;
    const { seller } = scenario;
    const delivered = world.view.shipments.find((it) => it.id === this.shipment)?.items ?? [];
    if (!delivered.some((it) => it.goods.id === goods.id)) return;
    // A seller would not pay cash for a unit whose price it is still owed.
    if (world.view.debts("Buyer").length > 0) return;
    const terms = { unit: goods.id, what: "both", price: { currency, amount: PRICE } };
    this.act("Buyer", "sell back", { kind: "unit.offer", ...terms, to: seller, until: world.inDays(1) });
    if (!this.act(seller, "buy back", { kind: "unit.accept", ...terms }).last("unit.accepted")) return;
    this.resold = goods.id;
    const order = this.placePurchase("PO-2", 1, RESALE_PRICE);
    const shipment = this.despatch(seller, "Buyer", [goods], order, "Buyer again");
    this.act("Buyer", "receipt by Buyer again", ops.receive(world, shipment));
  }

  /** The maker finds more material than it has recorded, and passes some on. */
  private findSurplus(): void {
    const [counted] = this.pick("Maker", MATERIAL.class, Number.POSITIVE_INFINITY);
    if (counted === undefined) return;
    const { id: lot, quantity: recorded } = counted;
    // An attacker may have left the maker with a lot of the largest possible quantity.
    const quantity = Math.min(recorded + 2 * MATERIAL_PER_PIECE, Number.MAX_SAFE_INTEGER);
    this.act("Maker", "count", { kind: "lot.count", lot, recorded, quantity, reason: ops.reason });
    this.transfer("Maker", "Reseller", MATERIAL.class, MATERIAL_PER_PIECE, "Reseller later");
  }

  private build({ kind, id, quantity }: Goods): void {
    const output = {
      version: workshopOf("Buyer").part,
      quantity,
      number: "P1",
      consumed: [{ lot: id, quantity }],
    };
    if (kind === "lot") this.act("Buyer", "build", ops.declareBatch(this.world, output));
    else
      this.act("Buyer", "build", { kind: "unit.install", unit: id, into: this.ownUnit("Buyer"), slot: "A" });
  }

  *sendBack({ kind, id, quantity }: Goods, reference: string, stage: string): Stages {
    const shipment = this.world.view.shipments.find((it) => it.id === this.shipment);
    if (shipment === undefined) return;
    const item = Math.max(
      0,
      shipment.items.findIndex((it) => it.goods.id === id),
    );
    const terms = {
      purpose: "return",
      reference,
      reason: ops.reason,
      reopens: false,
      until: this.world.inDays(10),
    };
    const credit = this.world.view.costOf(shipment.id, item, quantity);
    const items = [{ item, quantity, lot: kind === "lot" ? id : undefined, credit }];
    const back = this.act("Buyer", `return ${reference}`, {
      kind: "shipment.adjust",
      shipment: shipment.id,
      ...terms,
      items,
    }).last("shipment.despatched");
    this.react();
    yield stage;
    if (back !== undefined && !this.isOverpriced(back.shipment)) this.accept(shipment.sender, back.shipment);
  }

  private *recallAndReplace(unit: string): Stages {
    const opened = this.act("Maker", "recall a unit", ops.recall("unit", unit)).last("recall.opened");
    this.world.settle();
    if (opened !== undefined) yield* replace(this, opened.recall, unit);
  }

  /** The maker offers a refund for each unit of its output that exists now. */
  private recallWithRefunds(): void {
    const { kind, id } = this.output;
    const machine = { kind: "machine", id: workshopOf("Maker").machine, from: 0n, to: this.world.now };
    const op = {
      ...ops.recall(kind, id),
      ...(kind === "lot" && this.scenario.isMachineSigned ? { source: machine } : {}),
    };
    const recall = this.act("Maker", "recall", op).last("recall.opened")?.recall;
    if (recall === undefined) return;
    const until = this.world.inDays(90);
    this.world.settle();
    for (const { unit, job } of eventsOf(this.world.steps, "unit.made"))
      if (job === id || this.world.view.goods.get(unit)?.batch === id)
        this.act("Maker", `offer a refund for ${unit}`, {
          kind: "recall.offerRemedy",
          recall,
          unit,
          remedy: REFUND,
          until,
        });
    this.refunds = { recall, until };
  }
}
