/** Honest companies enter their work in a ledger. They are slow, so other work happens between their steps. */
import { DAY, HOUR, must, Prng } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { NETWORK } from "../network.ts";
import type { Goods } from "../observe.ts";
import type { Violation } from "../oracles/oracle.ts";
import { OK } from "../world.ts";
import { ancestorsOf, type Bin, needsWarning, type Origin, Reality, type Relation } from "./reality.ts";

/** Yields whenever the companies take their time. After "forgotten", every deadline passes first. */
export type Work<Result = void> = Generator<"later" | "forgotten", Result>;
export type Move = (episode: Episode) => Work;

export interface Failure extends Violation {
  readonly trace: readonly string[];
}

const MOVES_PER_EPISODE = 30;
const PAUSE_HOURS_MAX = 6;
const RESUME_CHANCE = 0.4;
const ALL_DEADLINES = 70n * DAY;

/** Ends a move whose step the ledger has refused. Its goods stay busy. */
class Refused extends Error {}

export class Episode {
  readonly world = NETWORK.world.fork();
  readonly reality = new Reality();
  readonly prng: Prng;
  readonly failures: Failure[] = [];
  /** The companies whose machine has an open job. */
  readonly working = new Set<string>();
  private readonly log: { readonly text: string; readonly bins: readonly Bin[] }[] = [];
  private readonly waiting: Work[] = [];
  private readonly forgotten: Work[] = [];

  constructor(seed: number) {
    this.prng = new Prng(seed);
  }

  play(first: readonly Move[], moves: readonly Move[]): void {
    for (const move of first) this.resume(move(this));
    this.resumeWaiting(1);
    for (let count = 0; count < MOVES_PER_EPISODE; count++) {
      this.resume(this.prng.pick(moves)(this));
      this.world.wait(BigInt(this.prng.between(0, PAUSE_HOURS_MAX)) * HOUR);
      this.resumeWaiting(RESUME_CHANCE);
    }
    do {
      while (this.waiting.length > 0) this.resumeWaiting(1);
      this.world.wait(ALL_DEADLINES);
      this.waiting.push(...this.forgotten.splice(0));
    } while (this.waiting.length > 0);
  }

  private resumeWaiting(chance: number): void {
    for (const work of this.waiting.splice(0))
      if (this.prng.chance(chance)) this.resume(work);
      else this.waiting.push(work);
  }

  private resume(work: Work): void {
    try {
      const { done, value } = work.next();
      if (!done) (value === "later" ? this.waiting : this.forgotten).push(work);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
    }
  }

  /** The ledger may refuse an honest step only if some of its goods are really defective. */
  trySend(by: string, bins: readonly Bin[], op: Named): boolean {
    const code = this.world.send(by, op);
    const names = bins.map((it) => it.name).join(", ");
    this.log.push({ text: `${by}: ${op.kind} ${names}${code === OK ? "" : ` is refused: ${code}`}`, bins });
    if (code !== OK && !bins.some((it) => this.reality.isDefective(it)))
      this.fail(`${op.kind} is refused for ${this.reality.describeGood(bins)} (${code})`, by, bins);
    return code === OK;
  }

  send(by: string, bins: readonly Bin[], op: Named): void {
    if (!this.trySend(by, bins, op)) throw new Refused();
  }

  /** The trace has only the steps that concern the history of the bins. */
  fail(outcome: string, details: string, bins: readonly Bin[]): void {
    const history = new Set(bins.flatMap((it) => [...ancestorsOf(it)]));
    const trace = this.log.filter((it) => it.bins.some((bin) => history.has(bin))).map((it) => it.text);
    this.failures.push({ outcome, details, trace });
  }

  add(goods: Parameters<Reality["add"]>[0]): Bin {
    const bin = this.reality.add(goods);
    const origins = bin.origins.map((it) => `, ${it.relation} ${it.bin.name}`).join("");
    this.note(bin, `is ${bin.quantity} of ${bin.owner}${origins}`);
    return bin;
  }

  note(bin: Bin, text: string): void {
    this.log.push({ text: `  ${bin.name} ${text}`, bins: [bin] });
  }

  origin(bin: Bin, relation: Relation): Origin {
    return { bin, relation, at: this.world.now };
  }

  /** Moves goods to the lot that the ledger has made for them, if it has made one. */
  separate(bin: Bin, quantity: number, lot = this.world.last("lot.split")?.part ?? bin.lot): Bin {
    if (lot === bin.lot) return bin;
    bin.quantity -= quantity;
    return this.add({ ...bin, lot, quantity, origins: [this.origin(bin, "split")] });
  }

  /** Goods on a shelf. Nobody works with goods after a warning about a real defect. */
  pick(where: (bin: Bin) => boolean = () => true): Bin | undefined {
    const { defects } = this.reality;
    return this.pickAny((bin) => where(bin) && !defects.some((it) => needsWarning(bin, it)));
  }

  pickAny(where: (bin: Bin) => boolean): Bin | undefined {
    return this.prng.shuffle(this.reality.bins).find((it) => it.quantity > 0 && !it.isBusy && where(it));
  }

  /** Sometimes all of the bin. */
  some({ quantity }: Bin): number {
    return this.prng.chance(0.2)
      ? quantity
      : this.prng.between(Math.ceil(quantity / 4), Math.ceil(quantity / 2));
  }

  goodsOf({ lot }: Bin): Goods {
    return must(this.world.view.goods.get(lot), "a lot");
  }

  /** Puts goods back on the shelf. */
  shelve(bin: Bin): void {
    if (this.goodsOf(bin).status === "QUARANTINED")
      this.send(bin.owner, [bin], { kind: "lot.release", lot: bin.lot });
    bin.isBusy = false;
  }

  /** A new reference or batch number. */
  get number(): string {
    return `N${this.world.height}`;
  }
}
