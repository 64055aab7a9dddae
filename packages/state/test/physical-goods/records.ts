/** Enters the model's goods in a ledger, and compares the two. */
import { DAY, equalBytes, type Id, must } from "@touchmark/core";
import { readAll } from "@touchmark/engine/testing";
import { partLine } from "../../src/records/bills.ts";
import { lots, type Positions } from "../../src/records/materials.ts";
import { deliveryLinks } from "../../src/records/partners.ts";
import { idIn } from "../modules/certification/world.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { ADD_PARTNER } from "../modules/purchasing/outside-fixture.ts";
import { difference } from "../modules/purchasing/purchasing-fixture.ts";
import { ON_TERMS } from "../modules/purchasing/return-fixture.ts";
import { digestOf } from "../support/parties.ts";
import {
  type Bin,
  COMPANIES,
  CUSTOMERS,
  type Holder,
  INPUT_PER_PIECE,
  INPUTS,
  MAKERS,
  type Model,
  PARTS,
  sequence,
} from "./model.ts";

const FUNDS = 100_000;

function portionOf(...goods: readonly Bin[]): { quantity: number; positions: Positions | undefined } {
  const pieces = goods.flatMap((it) => it.pieces).sort((a, b) => a - b);
  const ranges: { first: number; last: number }[] = [];
  for (const piece of pieces) {
    const range = ranges.at(-1);
    if (range?.last === piece - 1) range.last = piece;
    else ranges.push({ first: piece, last: piece });
  }
  return { quantity: pieces.length, positions: goods.some((it) => it.isSerialised) ? ranges : undefined };
}

export class Records {
  readonly chain = new BatchFixture();
  readonly versions = {
    resin: this.chain.part(MAKERS.resin, "g"),
    bush: this.chain.part(MAKERS.bush),
    hinge: this.chain.part(MAKERS.hinge),
  };
  /** `sources` has the links that the entries stated, rightly or wrongly. */
  private readonly entries = new Map<Bin, { lot: Id<"lot">; sources: readonly Bin[] }>();
  private readonly deliveries = new Map<Bin, string>();
  private readonly recalls = new Map<Bin, Id<"rcll">>();
  private readonly openingBalances = new Map<Holder, number>();

  constructor() {
    const { chain, versions } = this;
    const partners = CUSTOMERS.map((it) => ({ reference: digestOf(it), details: Uint8Array.of(1) }));
    for (const name of COMPANIES) {
      chain.mustSend("Iss", {
        kind: "currency.mint",
        currency: "EUR",
        to: chain.ledger.id(name),
        amount: FUNDS,
      });
      chain.mustSend(name, { ...ADD_PARTNER, partners });
      this.openingBalances.set(name, chain.free(name));
    }
    for (const part of ["bush", "hinge"] as const) {
      const lines = [partLine(versions[INPUTS[part]], INPUT_PER_PIECE)];
      chain.mustSend(MAKERS[part], { kind: "part.setBill", version: versions[part], lines });
    }
  }

  enter(bin: Bin, lot: Id<"lot">, ...sources: readonly Bin[]): void {
    this.entries.set(bin, { lot, sources });
  }

  isInStock(bin: Bin): boolean {
    return this.entries.has(bin) && !this.deliveries.has(bin);
  }

  sourcesOf(bin: Bin): readonly Bin[] {
    return this.entries.get(bin)?.sources ?? [];
  }

  lotOf(bin: Bin): Id<"lot"> {
    return must(this.entries.get(bin), "the bin's entry").lot;
  }

  item(from: Bin, ...goods: readonly Bin[]) {
    return { lot: this.lotOf(from), ...portionOf(...goods) };
  }

  declare(product: Bin, consumed: readonly ReturnType<Records["item"]>[], excess = 0): Id<"lot"> {
    const number = this.chain.serial();
    const serials = { kind: "pattern", prefix: `${number}-`, start: 1, digits: 3, suffix: "" };
    const pieces = product.isSerialised
      ? { seed: digestOf(number), root: digestOf("root"), serials }
      : undefined;
    const output = {
      version: this.versions[product.part],
      quantity: product.pieces.length + excess,
      scrap: 0,
    };
    const acknowledged = consumed.reduce((sum, it) => sum + this.chain.marksAdded(it.lot), 0) || undefined;
    return this.chain.make(
      { kind: "job.declare", output: { kind: "batch", ...output, number, pieces }, consumed, acknowledged },
      product.holder,
    );
  }

  /** Places, confirms and despatches an order. */
  despatch(
    from: Bin,
    goods: readonly Bin[],
    { buyer, price, isOnTerms }: { buyer: Holder; price: number; isOnTerms: boolean },
  ) {
    const { chain } = this;
    const [reference, until, item] = [chain.serial(), chain.after(DAY), this.item(from, ...goods)];
    const line = { version: this.versions[from.part], quantity: item.quantity, dueAt: until, received: 0 };
    const placed = chain.mustSend(buyer, {
      kind: "purchase.create",
      reference,
      supplier: chain.ledger.id(from.holder),
      currency: "EUR",
      payment: isOnTerms ? ON_TERMS.payment : { kind: "receipt" },
      lines: [{ ...line, price: { amount: price, per: 1 } }],
    });
    const order = idIn(placed, "purchase.created", "pord", "purchase");
    const [receiver, items] = [chain.ledger.id(buyer), [{ kind: "lot", line: 0, ...item }]];
    const sent = chain.mustSend(
      from.holder,
      { kind: "purchase.confirm", purchase: order },
      { kind: "shipment.despatch", reference, receiver, order, ssccs: [], until, items },
    );
    return {
      shipment: idIn(sent, "shipment.despatched", "ship", "shipment"),
      lot: idIn(sent, "lot.split", "lot", "part"),
    };
  }

  receive(
    by: Holder,
    { shipment, lot, credit }: ReturnType<Records["despatch"]> & { readonly credit?: number | undefined },
    ...missing: readonly Bin[]
  ): Id<"lot"> {
    const { quantity, positions } = portionOf(...missing);
    const acknowledged = this.chain.marksAdded(lot) || undefined;
    const differences = [{ ...difference({ missing: quantity }, positions), acknowledged }];
    const price = credit === undefined ? undefined : { currency: "EUR", amount: credit };
    const receipt = this.chain.mustSend(by, { kind: "shipment.receive", shipment, differences, price });
    return idIn(receipt, "shipment.itemReceived", "lot", "lot");
  }

  /** The company that really has the goods accepts the adjustment. */
  adjust(
    by: Holder,
    shipment: Id<"ship">,
    purpose: "lower" | "raise" | "return",
    goods: Bin,
    credit?: number,
  ): Id<"lot"> {
    const { chain } = this;
    const terms = {
      reference: chain.serial(),
      reason: "Miscounted",
      reopens: false,
      until: chain.after(DAY),
    };
    const items = [{ item: 0, ...portionOf(goods), credit }];
    const sent = chain.mustSend(by, { kind: "shipment.adjust", shipment, purpose, ...terms, items });
    return this.receive(goods.holder, {
      shipment: idIn(sent, "shipment.despatched", "ship", "shipment"),
      lot: idIn(sent, "lot.split", "lot", "part"),
      credit,
    });
  }

  deliver(from: Bin, goods: Bin, ...excess: readonly Bin[]): void {
    const reference = this.chain.serial();
    const sent = this.chain.mustSend(from.holder, {
      kind: "delivery.send",
      reference,
      partner: digestOf(goods.holder),
      token: digestOf(reference),
      items: [this.item(from, goods, ...excess)],
    });
    this.enter(goods, idIn(sent, "delivery.sent", "lot", "lot"), from);
    this.deliveries.set(goods, reference);
  }

  recall(resin: Bin): void {
    if (!this.recalls.has(resin))
      this.recalls.set(resin, this.chain.recall(resin.holder, { kind: "lot", id: this.lotOf(resin) }));
  }

  *stockDifferences(model: Model): Iterable<string> {
    const { ledger } = this.chain;
    const usable = [...readAll(ledger.store, lots)].map(([, it]) => it).filter((it) => it.status === "OPEN");
    for (const name of COMPANIES)
      for (const part of PARTS) {
        const held = usable.filter(
          (it) =>
            equalBytes(it.owner, ledger.id(name)) &&
            equalBytes(must(it.version, "a part"), this.versions[part]),
        );
        yield* compare(
          `${name}'s ${part}`,
          held.reduce((sum, it) => sum + it.left, 0),
          model.stock(name, part),
        );
      }
    for (const [bin, { lot }] of this.entries) {
      if (!this.isInStock(bin)) continue;
      const { left, positions = [] } = this.chain.lot(lot);
      const pieces = positions.flatMap(({ first, last }) => sequence(last - first + 1, first));
      yield* compare(nameOf(bin), left, bin.pieces.length);
      if (bin.isSerialised)
        yield* compare(nameOf(bin), pieces.join(), [...bin.pieces].sort((a, b) => a - b).join());
    }
    for (const [bin, reference] of this.deliveries) {
      const item = must(ledger.view.get(deliveryLinks, digestOf(reference))?.note?.items[0], "a delivery");
      yield* compare(nameOf(bin), item.quantity - item.returned, bin.pieces.length);
    }
  }

  *moneyDifferences(model: Model): Iterable<string> {
    for (const name of COMPANIES) {
      const income = this.chain.free(name) - must(this.openingBalances.get(name), "a balance");
      yield* compare(`${name}'s income`, income, model.income(name));
    }
  }

  /** One entry for each recall and each bin. */
  *recallResults(): Iterable<{ name: string; contains: boolean; isLinked: boolean; isMarked: boolean }> {
    for (const [resin, recall] of this.recalls) {
      const linked = new Set([resin]);
      for (const source of linked)
        for (const [bin, { sources }] of this.entries) if (sources.includes(source)) linked.add(bin);
      for (const [bin, { lot }] of this.entries)
        yield {
          name: nameOf(bin),
          contains: bin.contains.some((it) => resin.contains.includes(it)),
          isLinked: linked.has(bin),
          isMarked: this.chain.isMarked(recall, { kind: "lot", id: lot }),
        };
    }
  }
}

function nameOf({ holder, part, contains }: Bin): string {
  return `${holder}'s ${part} from resin ${contains.join()}`;
}

function compare<T extends number | string>(name: string, recorded: T, actual: T): string[] {
  return recorded === actual ? [] : [`${name}: the ledger has ${recorded}, and the model has ${actual}`];
}
