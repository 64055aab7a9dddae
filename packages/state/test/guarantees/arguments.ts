/** Draws the arguments of an operation from its schema, aimed at the records of the episode. */
import { DAY, type FieldShapes, HOUR, must, type Prng, type Shape } from "@touchmark/core";
import { catalog } from "@touchmark/state";
import { registry } from "../../src/index.ts";
import { type Deal, MISSING } from "./deal.ts";
import { ASSESSOR, currency, DOCUMENT, MATERIAL, PRICE, TRADERS, workshopOf } from "./network.ts";
import type { Goods } from "./observe.ts";
import { type Fields, hex, isFields, textsIn } from "./values.ts";

const { shape: operations } = registry.operationSchema;
export const SHAPES: Readonly<Record<string, FieldShapes>> =
  operations.kind === "variant" ? operations.kinds : {};

const TEXTS: Fields = {
  currency,
  class: MATERIAL.class,
  unit: MATERIAL.unit,
  in: MATERIAL.unit,
  country: "DE",
  market: "EU",
  reason: "Defect",
};
const DEAL_PARTIES = ["Supplier", "Maker", "Buyer", "Lab", "Rival"];
const PARTIES: Readonly<Record<string, readonly string[]>> = {
  arbiter: ["Arb"],
  assessor: ["Lab", "Lab", "Cert", ASSESSOR],
  participant: DEAL_PARTIES,
  other: DEAL_PARTIES,
};
const MONEY = /amount|price|perUnit|funds|budget|repayment|bond|cap$/i;

export function recordsOfKind({ world }: Deal, idKind: string): readonly (readonly [unknown, unknown])[] {
  const space = catalog.entities.find((it) => it.idKind === idKind);
  return space === undefined ? [] : world.view.state.all(space);
}

export function weighted<T>(prng: Prng, items: readonly T[], weightOf: (item: T) => number): T | undefined {
  let total = 0;
  let chosen: T | undefined;
  for (const item of items) {
    const weight = weightOf(item);
    total += weight;
    if (weight > 0 && prng.fraction() * total < weight) chosen = item;
  }
  return chosen;
}

/** The factor by which each of these ids is more likely to be drawn. */
export type Focus = ReadonlyMap<string, number>;

/** The arguments of one operation. Later fields relate to the records that earlier fields have named. */
export class Arguments {
  readonly prng: Prng;
  readonly deal: Deal;
  readonly company: string;
  private readonly focus: Focus;
  private readonly named = new Map<string, unknown>();
  private available = 2;

  constructor(prng: Prng, deal: Deal, company: string, focus: Focus) {
    this.prng = prng;
    this.deal = deal;
    this.company = company;
    this.focus = focus;
  }

  id(idKind: string, accepts: (id: string) => boolean = () => true): string {
    const related = textsIn([...this.named.values()]);
    const [key = MISSING, record] =
      weighted(this.prng, recordsOfKind(this.deal, idKind), ([it, value]) => {
        const id = String(it);
        if (!accepts(id)) return 0;
        const isOwn = isFields(value) && Object.values(value).includes(this.company);
        return (
          (isOwn ? 10 : 1) *
          (this.deal.world.view.goods.get(id)?.material === this.deal.product ? 3 : 1) *
          (this.focus.get(id) ?? 1) *
          (related.has(id) || id === this.deal.product ? 3 : 1) *
          (this.named.has(id) ? 0.05 / (this.focus.get(id) ?? 1) : 1)
        );
      }) ?? [];
    const id = String(key);
    this.named.set(id, record);
    this.available = this.deal.world.view.goods.get(id)?.quantity || this.available;
    return id;
  }

  /** Goods that the company has in stock. */
  own(kind: Goods["kind"], accepts: (goods: Goods) => boolean = () => true): Goods | undefined {
    const { view } = this.deal.world;
    const ids = new Set(
      view
        .stock(this.company)
        .filter(accepts)
        .map((it) => it.id),
    );
    return view.goods.get(this.id(kind, (id) => ids.has(id)));
  }

  quantity(available = this.available): number {
    // Grants cover only small quantities.
    if (this.deal.scenario.staff?.grants?.length && this.prng.chance(0.5)) return 1;
    return this.prng.pick([
      1,
      1,
      available,
      available,
      available,
      Math.ceil(available / 2),
      Math.ceil(available / 2),
      Math.max(1, available - 1),
    ]);
  }

  party(): string {
    const { hostile, seller } = this.deal.scenario;
    const accomplices = hostile.filter((it) => it !== this.company);
    return this.prng.pick(
      accomplices.length > 0 && this.prng.chance(0.5) ? accomplices : [...TRADERS, seller, "Buyer", "Lab"],
    );
  }

  /** Mostly new, and sometimes a number that the deal uses. */
  text(): string {
    return this.prng.chance(0.2)
      ? this.prng.pick(["B1", "S1", "S3", "A", "PO-1", "RMA-1", "To Buyer"])
      : `N${this.prng.below(10_000)}`;
  }

  version(): string {
    return this.prng.pick([this.deal.product, workshopOf(this.company).part]);
  }

  fields(shapes: FieldShapes): Fields {
    return Object.fromEntries(
      Object.entries(shapes).map(([name, shape]) => [
        name,
        this.repeated(name, shape) ?? this.value(name, shape),
      ]),
    );
  }

  /** Many operations must repeat the terms of a record, or of an earlier operation on it. */
  private repeated(name: string, shape: Shape): unknown {
    if (
      this.named.size === 0 ||
      ["u64", "text", "binary"].includes(shape.kind) ||
      /^(quantit|verdict|lot$|items|to$)/.test(name) ||
      this.prng.chance(0.25)
    )
      return undefined;
    const earlier = this.deal.world.steps
      .flatMap((it) => it.accepted.slice(0, 1))
      .filter(
        (op) => name in op && Object.values(op).some((it) => typeof it === "string" && this.named.has(it)),
      );
    return [...this.named.values(), ...earlier].filter(isFields).findLast((it) => name in it)?.[name];
  }

  private integer(name: string, max: number): number {
    const { prng } = this;
    const { view } = this.deal.world;
    if (prng.chance(0.05)) return prng.pick([0, max, 1_000 * this.available]);
    if (name.startsWith("quantit")) return this.quantity();
    if (MONEY.test(name))
      return prng.pick([
        1,
        PRICE,
        PRICE,
        PRICE * this.deal.quantity,
        view.cash(this.company) - view.held(this.company),
      ]);
    return prng.pick(/bps/i.test(name) ? [0, 0, 5_000, 10_000] : [0, 0, 1, 1, 2]);
  }

  value(name: string, shape: Shape): unknown {
    const { prng } = this;
    const { world } = this.deal;
    switch (shape.kind) {
      case "id":
        return shape.of === "acct" ? prng.pick(PARTIES[name] ?? [this.party()]) : this.id(shape.of);
      case "integer":
        return Math.max(shape.min, Math.min(shape.max, this.integer(name, shape.max)));
      case "u64":
        return world.inDays(
          prng.pick(/^(from|to|at|producedAt)$/.test(name) ? [0, 0, -1] : [1, 1, 10, 10, 30, 729]),
        );
      case "duration":
        return prng.pick([HOUR, DAY, 3n * DAY, 30n * DAY, 365n * DAY]);
      case "boolean":
        return prng.chance(0.5);
      case "binary":
        return shape.min === 32 && name !== "token" ? DOCUMENT : hex(prng.bytes(shape.min));
      case "text":
        return TEXTS[name] ?? this.text();
      case "choice":
        return prng.pick(shape.names);
      case "list": {
        const length = prng.chance(0.04) ? 16 : prng.pick([0, 0, 1, 1, 1, 2]);
        return Array.from({ length: Math.min(shape.max, Math.max(shape.min, length)) }, () =>
          this.value(name, shape.of),
        );
      }
      case "optional":
        return prng.chance(name === "reason" ? 0.7 : 0.15) ? this.value(name, shape.of) : undefined;
      case "tuple":
        return this.fields(shape.fields);
      case "variant": {
        const kind = prng.pick(Object.keys(shape.kinds));
        return { kind, ...this.fields(must(shape.kinds[kind], kind)) };
      }
    }
  }
}
