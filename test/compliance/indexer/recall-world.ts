/** A random supply chain on the real ledger, and a brute-force account of what each unit contains. */
import { Amount, bytesToHex, type Id, must, Prng } from "@touchmark/core";
import { lots, type Named, OPS_MAX, STORAGE_LIMIT_MIB_MAX } from "@touchmark/state";
import { idIn, quantity } from "../../../packages/state/test/modules/certification/world.ts";
import { RecallFixture } from "../../../packages/state/test/modules/recalls/recall-fixture.ts";

const ROOT_LOTS = 8;
const ROOT_QUANTITY = 2 ** 48;
const MERGE_CHANCE = 0.2;
const INSTALLED_SHARE = 0.3;
const DEPTH_MAX = 8;

interface Material {
  readonly id: Id<"lot">;
  readonly parents: readonly Material[];
}

export interface Item {
  readonly id: Id<"unit">;
  readonly materials: readonly Material[];
  readonly parts: Item[];
}

export class RecallWorld {
  readonly fixture = new RecallFixture();
  readonly items: Item[] = [];
  /** The lot to recall. */
  readonly source: Material;
  /** A unit from the source lot that is nested as deeply as the ledger allows, followed by its assemblies. */
  private readonly deepest: readonly Item[];
  private readonly prng = new Prng(33);
  private readonly stock: Material[];

  constructor(unitCount: number) {
    const { fixture, prng } = this;
    // L-55: the largest world is made in less than a day.
    const limits = {
      dailyBudgetMiB: STORAGE_LIMIT_MIB_MAX,
      stateQuotaMiB: STORAGE_LIMIT_MIB_MAX,
      quotaOps: 0,
      openObjectsMax: 0,
    };
    fixture.ledger.plantLimits("Mia", limits);
    fixture.plantVersion({
      price: Amount.of(0),
      table: [{ version: fixture.version, amount: Amount.of(0) }],
    });
    this.stock = Array.from({ length: ROOT_LOTS }, () => ({
      id: fixture.giveLot("Mia", ROOT_QUANTITY),
      parents: [],
    }));
    this.source = must(this.stock[0], "a lot");
    this.deepest = [...this.make([this.source], 1), ...this.make(this.stock.slice(1, 2), DEPTH_MAX)];
    const jobUnitsMax = Math.ceil(Math.sqrt(unitCount) / 2);
    while (this.items.length < unitCount) {
      for (let step = 0; step < 2; step++) this.splitOrMerge();
      const materials = new Set(Array.from({ length: prng.between(1, 2) }, () => prng.pick(this.stock)));
      this.make([...materials], Math.min(prng.between(1, jobUnitsMax), unitCount - this.items.length));
    }
    this.assemble();
  }

  /** Whether the unit itself contains material from the source lot. */
  isMadeFromSource({ materials }: Item): boolean {
    const ancestors = new Set(materials);
    for (const it of ancestors) for (const parent of it.parents) ancestors.add(parent);
    return ancestors.has(this.source);
  }

  containsSource(item: Item): boolean {
    return this.isMadeFromSource(item) || item.parts.some((it) => this.containsSource(it));
  }

  namesOf(matches: (item: Item) => boolean): readonly string[] {
    return this.items
      .filter(matches)
      .map((it) => bytesToHex(it.id))
      .sort();
  }

  private splitOrMerge(): void {
    const { fixture, prng, stock } = this;
    const [first, second] = [prng.pick(stock), prng.pick(stock)];
    if (first !== second && stock.length > ROOT_LOTS && prng.chance(MERGE_CHANCE)) {
      for (const it of [first, second]) stock.splice(stock.indexOf(it), 1);
      stock.push({ id: fixture.merge(first.id, second.id), parents: [first, second] });
      return;
    }
    const { left } = must(fixture.view.get(lots, first.id), "a lot");
    stock.push({ id: fixture.split(first.id, Math.floor(left / 2)), parents: [first] });
  }

  private make(materials: readonly Material[], count: number): readonly Item[] {
    const { fixture } = this;
    const reserved = materials.map((it) => ({ lot: it.id, quantity: quantity(count * 5) }));
    const opening = {
      ...fixture.openOp(fixture.stock(), { quantity: count, lot: this.source.id }),
      lots: reserved,
    };
    const job = idIn(fixture.mustSend("Mia", opening), "job.opened", "job", "job");
    fixture.mustSend("printer", fixture.startOp(job), fixture.stepOp(job));
    const made = fixture.produce(job, count).map((id) => ({ id, materials, parts: [] }));
    fixture.mustSend("Mia", { kind: "job.close", job });
    this.items.push(...made);
    return made;
  }

  private assemble(): void {
    const { fixture, prng, deepest } = this;
    const ops: Named[] = [];
    const heights = new Map<Item, number>();
    const install = (part: Item, into: Item) => {
      into.parts.push(part);
      heights.set(into, Math.max(heights.get(into) ?? 0, (heights.get(part) ?? 0) + 1));
      ops.push(fixture.installOp(part.id, into.id));
    };
    for (const [at, into] of deepest.slice(1).entries()) install(must(deepest[at], "a part"), into);
    const topLevel = prng.shuffle(this.items.slice(deepest.length));
    while (ops.length < this.items.length * INSTALLED_SHARE) {
      const part = must(topLevel.pop(), "a part");
      if ((heights.get(part) ?? 0) < DEPTH_MAX) install(part, prng.pick(topLevel));
    }
    for (let at = 0; at < ops.length; at += OPS_MAX) fixture.mustSend("Mia", ...ops.slice(at, at + OPS_MAX));
  }
}
