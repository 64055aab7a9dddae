import {
  type Cut,
  cutDigest,
  type Effect,
  type Input,
  type Message,
  type MessageOf,
  type Tip,
  voteDigest,
} from "@touchmark/consensus";
import { type Digest, Height, Nanos, Seq, toDigest, View } from "@touchmark/core";
import type { Adversary, HostileWorld } from "../adversary.ts";
import { isOutgoing, toEach } from "./outgoing.ts";

const DIGEST_BYTES = 32;
const LEAST_GAP = 20_000_000;
const MOST_GAP = 700_000_000;
/** Rounds of its own leadership that are yet to come. */
const ROUNDS_MAX = 3;
/** By how much the number of a tip is beyond what the lane has said, where it is not the last number there is. */
const LEAPS = [0, 1, 3, 100, 1_000, 1_000_000] as const;

function isProposal(effect: Effect): boolean {
  return isOutgoing(effect) && effect.message.kind === "preprepare";
}

/**
 * Signs PRE-PREPAREs, of the view that it leads and of views that it would lead, for heights at both ends of
 * the window, whose tips stand for no batch. Nobody will vote for one; whoever takes its word for what the
 * leader holds never offers the leader anything again, and never blames it (V-2).
 */
class BogusTips implements Adversary {
  private readonly world: HostileWorld;
  /** Once in a view that it leads, as far ahead as it is kept, so that what it proposes still stands; and it asks nobody. */
  private readonly isCareful: boolean;
  /** What it should propose, it does not. */
  private readonly isQuiet: boolean;
  private liedIn = -1;
  private epoch = 0;
  private view = 0;
  private final = 0;
  private known: Cut | undefined;
  private nextAt: bigint | undefined;

  constructor(world: HostileWorld) {
    this.world = world;
    this.isCareful = world.prng.chance(0.5);
    this.isQuiet = !this.isCareful && world.prng.chance(0.3);
  }

  turn(input: Input, effects: readonly Effect[]): readonly Effect[] {
    if (input.kind === "message") this.watch(input.message);
    for (const effect of effects) {
      if (isOutgoing(effect)) this.watch(effect.message);
      else if (effect.kind === "final") this.final = effect.height;
    }
    // Before it has proposed anything else: what others have offered until then, they still blame it for.
    if (this.isCareful)
      return effects.some(isProposal) ? [...this.lie(), ...this.speak(effects)] : this.speak(effects);
    if (this.nextAt !== undefined && input.now < this.nextAt) return this.speak(effects);
    const { prng } = this.world;
    const isFirst = this.nextAt === undefined;
    this.nextAt = input.now + BigInt(prng.between(LEAST_GAP, MOST_GAP));
    return isFirst ? effects : [...this.lie(), ...this.speak(effects)];
  }

  private watch(message: Message): void {
    const { epoch } = this.world.committee();
    if (epoch !== this.epoch) {
      this.epoch = epoch;
      this.view = 0;
      this.liedIn = -1;
    }
    if (message.kind !== "newView" && message.kind !== "preprepare") return;
    if (message.epoch !== epoch) return;
    this.view = Math.max(this.view, message.view);
    if (message.kind === "preprepare") this.known = message.cut;
  }

  private speak(effects: readonly Effect[]): readonly Effect[] {
    const dropped = this.isCareful ? "askBatches" : this.isQuiet ? "preprepare" : undefined;
    return effects.filter((it) => !isOutgoing(it) || it.message.kind !== dropped);
  }

  private lie(): readonly Effect[] {
    const { world, known } = this;
    const { prng } = world;
    const committee = world.committee();
    const own = committee.indexOf(world.key);
    const peers = world.peers();
    if (known === undefined || own === undefined || peers.length === 0) return [];
    const first = this.view + ((own - (this.view % committee.n) + committee.n) % committee.n);
    const view = View.of(
      first + (this.isCareful || prng.chance(0.6) ? 0 : committee.n * prng.between(1, ROUNDS_MAX)),
    );
    if (this.isCareful && (view !== this.view || this.liedIn === view)) return [];
    this.liedIn = view;
    const told =
      this.isCareful || prng.chance(0.6)
        ? peers
        : prng.shuffle(peers).slice(0, prng.between(1, peers.length));
    const cut = this.bogus(known);
    world.act(`tips that stand for nothing at height ${cut.height} of view ${view}`);
    return toEach(told, this.sign(view, cut));
  }

  /** P-6: heights in (final, final + 2W] are kept; one more at each end is not. */
  private bogus(known: Cut): Cut {
    const { prng, params } = this.world;
    const heights = [1, 1, 2, params.window, 2 * params.window - 1, 2 * params.window, 2 * params.window + 1];
    const ahead = this.isCareful ? 2 * params.window : prng.chance(0.1) ? 0 : prng.pick(heights);
    const height = Height.of(this.final + ahead);
    const parent = prng.chance(0.5) ? known.parent : this.digest();
    const horizon = Nanos.of(known.horizon + (prng.chance(0.5) ? 1n : 0n));
    const isAll = this.isCareful || prng.chance(0.6);
    const tips = known.tips.map((tip) => (isAll || prng.chance(0.5) ? this.bogusTip(tip) : tip));
    return { height, parent, horizon, tips };
  }

  private bogusTip({ seq, digest }: Tip): Tip {
    const { prng } = this.world;
    const least = Math.max(1, seq);
    const ahead = this.isCareful || prng.chance(0.5) ? Number.MAX_SAFE_INTEGER : least + prng.pick(LEAPS);
    // A true digest under a wrong number, and a number under which there is nothing.
    return { seq: Seq.of(ahead), digest: prng.chance(0.3) ? digest : this.digest() };
  }

  private digest(): Digest {
    return toDigest(this.world.prng.bytes(DIGEST_BYTES));
  }

  private sign(view: View, cut: Cut): MessageOf<"preprepare"> {
    const { chain, signer } = this.world;
    const { epoch } = this.world.committee();
    const at = { epoch, view, height: cut.height, digest: cutDigest(chain, epoch, cut) };
    const signature = signer.sign(voteDigest(chain, "preprepare", at));
    return { kind: "preprepare", epoch, view, cut, parentCertificate: undefined, signature };
  }
}

export function createBogusTips(world: HostileWorld): Adversary {
  return new BogusTips(world);
}
