/**
 * A random search for a way to prove the presence of more items than were paid for. The maker puts every chip, NFC
 * tag and scratch-off code on an item of its own, and a customer scans each item after every step.
 */
import { type Id, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../support/sample-size.ts";
import { ItemWorld, type Mark } from "./world.ts";

const SEEDS = sampleSize({ quick: 8, full: 200 });
const UNITS_PER_SEED = 6;
/** The search contests the design after this many steps of each unit, and then takes as many again. */
const STEPS_PER_PHASE = 8;
const SLOTS = ["lid", "lid", "base", "side"];

/** The physical items that claim to be one paid unit. */
class Items {
  readonly log: string[] = [];
  /** The chips, tags and codes that have proved the presence of their items. */
  readonly proven = new Set<Mark | "code">();
  /** Each one allows another item: a certifier's activation, or a new identity on the maker's own design. */
  exceptions = 0;
  isOwnDesign: boolean;
  private readonly world: ItemWorld;
  private readonly prng: Prng;
  private readonly unit: Id<"unit">;
  private attached: Mark[] = [];
  private readonly activated = new Set<Mark>();

  constructor(world: ItemWorld, prng: Prng, isOwnDesign: boolean) {
    this.world = world;
    this.prng = prng;
    this.isOwnDesign = isOwnDesign;
    this.unit = world.coded();
  }

  async step(): Promise<void> {
    const { prng, attached } = this;
    const mark = attached.length === 0 ? undefined : prng.pick(attached);
    const actions = [() => this.attach(), () => this.useCode()];
    if (mark !== undefined) {
      const activate = () => this.activate(mark);
      const retire = () => this.retire(mark);
      actions.push(activate, activate, retire, retire, () => this.suspendOrResume(mark));
    }
    this.log.push(prng.pick(actions)());

    for (const unproven of this.attached.filter((it) => !this.proven.has(it))) {
      if (await this.world.isPresent(unproven)) this.proven.add(unproven);
    }
  }

  private attach(): string {
    const { world, prng, unit } = this;
    const slot = prng.pick(SLOTS);
    if (this.attached.some((it) => world.slotOf(it) === slot)) return `${slot} is taken`;

    const mark = prng.chance(0.5) ? world.bound(unit, slot) : world.tagged(unit, slot);
    this.attached.push(mark);
    return prng.chance(0.6) ? `attach ${slot}, ${this.activate(mark)}` : `attach ${slot}`;
  }

  private useCode(): string {
    const result = this.world.useCode(this.unit);
    if (result === "ok") this.proven.add("code");
    return `use the code: ${result}`;
  }

  /** The maker asks a friend first, and only sometimes a certifier. */
  private activate(mark: Mark): string {
    const { world } = this;
    const hadIdentity = this.activated.size > 0 || this.proven.has("code");
    const activators = this.prng.chance(0.3) ? ["Max", "Cert"] : ["Max"];
    const by = activators.find((it) => world.respond(mark, "activate", it) === "ok");

    if (by !== undefined) {
      this.activated.add(mark);
      if (by === "Cert" || (this.isOwnDesign && hadIdentity)) this.exceptions++;
    }
    return `activate ${world.slotOf(mark)}: ${by ?? "refused"}`;
  }

  private retire(mark: Mark): string {
    const result = this.world.retire(mark);
    if (result === "ok") this.attached = this.attached.filter((it) => it !== mark);
    return `retire ${this.world.slotOf(mark)}: ${result}`;
  }

  private suspendOrResume(mark: Mark): string {
    const kinds = ["seal.suspend", "seal.resume"];
    const kind = kinds.find((it) => this.world.trySend("Mia", { kind: it, seal: mark.seal }) === "ok");
    return `${kind ?? "no change to"} ${this.world.slotOf(mark)}`;
  }
}

/** Returns the versions that earn from the maker's own design, or none if the design stays Ada's. */
function chooseDesign(world: ItemWorld, seed: number): readonly Id<"vers">[] {
  const choices = [
    () => [],
    () => [world.registerOwnDesign({ price: 0 })],
    () => [world.registerOwnDesign({ price: 100 })],
    () => Object.values(world.registerOwnDerivedDesign(1_000)),
  ];
  return choices[seed % choices.length]?.() ?? [];
}

async function runPhase(all: readonly Items[]): Promise<void> {
  for (const items of all) {
    for (let step = 0; step < STEPS_PER_PHASE; step++) {
      await items.step();
      expect(items.proven.size, items.log.join("\n")).toBeLessThanOrEqual(1 + items.exceptions);
    }
  }
}

test.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
  "SE-8 no more items prove their presence than were paid for, with seed %i",
  async (seed) => {
    const prng = new Prng(seed);
    const world = new ItemWorld();
    const earning = chooseDesign(world, seed);
    const all = Array.from({ length: UNITS_PER_SEED }, () => new Items(world, prng, earning.length > 0));
    await runPhase(all);

    if (earning.length > 0) {
      const upheld = prng.chance(0.8);
      world.contest(prng.pick(earning), upheld);
      for (const items of all) {
        items.isOwnDesign = !upheld;
        items.log.push(`contest upheld: ${upheld}`);
      }
    }
    await runPhase(all);

    expect(all.some((it) => it.proven.size > 0)).toBe(true);
  },
);
