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
import { type Adversary, type AdversaryContext, isOutgoing, toEach } from "../world/adversary.ts";

const DIGEST_BYTES = 32;
const MIN_GAP = 20_000_000;
const MAX_GAP = 700_000_000;
/** A bogus proposal may be for a view up to this many leader rotations (of n views) ahead. */
const ROUNDS_MAX = 3;
/** How far a bogus tip's sequence number runs ahead of the real one. */
const SEQ_JUMPS = [0, 1, 3, 100, 1_000, 1_000_000] as const;

function isProposal(effect: Effect): boolean {
  return isOutgoing(effect) && effect.message.kind === "preprepare";
}

/**
 * Signs PRE-PREPAREs whose tips (the last batch of each lane) do not exist, for views that it leads now or
 * later. They get no votes, but they attack the censorship check (V-2). A replica may reject a cut for
 * omitting a batch only after offering (announcing) that batch to the leader. If it believed the bogus tips,
 * it would assume that the leader has every batch, offer none, and so never reject a cut.
 */
class BogusTips implements Adversary {
  private readonly world: AdversaryContext;
  /**
   * If set, the adversary sends only one bogus proposal per view, at a height too far ahead to disturb its
   * real proposals. It also never requests batches.
   */
  private readonly isStealthy: boolean;
  private readonly dropsProposals: boolean;
  private liedIn = -1;
  private epoch = 0;
  private view = 0;
  private final = 0;
  private lastCut: Cut | undefined;
  private nextAt: bigint | undefined;

  constructor(world: AdversaryContext) {
    this.world = world;
    this.isStealthy = world.prng.chance(0.5);
    this.dropsProposals = !this.isStealthy && world.prng.chance(0.3);
  }

  intercept(input: Input, effects: readonly Effect[]): readonly Effect[] {
    if (input.kind === "message") this.trackView(input.message);
    for (const effect of effects) {
      if (isOutgoing(effect)) this.trackView(effect.message);
      else if (effect.kind === "final") this.final = effect.height;
    }

    // Send the bogus proposal first. If peers offered a batch before it arrived, they could still reject cuts
    // that omit that batch (V-2).
    if (this.isStealthy) {
      return effects.some(isProposal)
        ? [...this.lie(), ...this.filterOutgoing(effects)]
        : this.filterOutgoing(effects);
    }

    if (this.nextAt !== undefined && input.now < this.nextAt) return this.filterOutgoing(effects);
    const { prng } = this.world;
    const isFirst = this.nextAt === undefined;
    this.nextAt = input.now + BigInt(prng.between(MIN_GAP, MAX_GAP));
    return isFirst ? effects : [...this.lie(), ...this.filterOutgoing(effects)];
  }

  private trackView(message: Message): void {
    const { epoch } = this.world.committee();
    if (epoch !== this.epoch) {
      this.epoch = epoch;
      this.view = 0;
      this.liedIn = -1;
    }
    if (message.kind !== "newView" && message.kind !== "preprepare") return;
    if (message.epoch !== epoch) return;
    this.view = Math.max(this.view, message.view);
    if (message.kind === "preprepare") this.lastCut = message.cut;
  }

  private droppedKind(): "getBatches" | "preprepare" | undefined {
    if (this.isStealthy) return "getBatches";
    return this.dropsProposals ? "preprepare" : undefined;
  }

  private filterOutgoing(effects: readonly Effect[]): readonly Effect[] {
    const dropped = this.droppedKind();
    return effects.filter((it) => !isOutgoing(it) || it.message.kind !== dropped);
  }

  private lie(): readonly Effect[] {
    const { world, lastCut } = this;
    const { prng } = world;
    const committee = world.committee();
    const own = committee.indexOf(world.key);
    const peers = world.peers();
    if (lastCut === undefined || own === undefined || peers.length === 0) return [];

    const skipped = this.isStealthy || prng.chance(0.6) ? 0 : committee.n * prng.between(1, ROUNDS_MAX);
    const candidates = Array.from({ length: 2 * committee.n }, (_, at) => View.of(this.view + skipped + at));
    const view = candidates.find((it) => committee.leaderOf(it) === own);
    if (view === undefined) return [];
    if (this.isStealthy && (view !== this.view || this.liedIn === view)) return [];

    this.liedIn = view;
    const recipients =
      this.isStealthy || prng.chance(0.6)
        ? peers
        : prng.shuffle(peers).slice(0, prng.between(1, peers.length));

    const cut = this.bogusCut(lastCut);
    world.reportAttack(`bogus tips at height ${cut.height} of view ${view}`);
    return toEach(recipients, this.sign(view, cut));
  }

  /**
   * P-6: replicas keep messages for the 2 × `window` heights above the final height. The bogus cut's height
   * is usually in that range, and sometimes just below or above it.
   */
  private drawHeightsAhead(): number {
    const { prng, params } = this.world;
    if (this.isStealthy) return 2 * params.window;
    if (prng.chance(0.1)) return 0;
    return prng.pick([
      1,
      1,
      2,
      params.window,
      2 * params.window - 1,
      2 * params.window,
      2 * params.window + 1,
    ]);
  }

  private bogusCut(lastCut: Cut): Cut {
    const { prng } = this.world;
    const height = Height.of(this.final + this.drawHeightsAhead());
    const parent = prng.chance(0.5) ? lastCut.parent : this.digest();
    const horizon = Nanos.of(lastCut.horizon + (prng.chance(0.5) ? 1n : 0n));
    const isAll = this.isStealthy || prng.chance(0.6);
    const tips = lastCut.tips.map((tip) => (isAll || prng.chance(0.5) ? this.bogusTip(tip) : tip));
    return { height, parent, horizon, tips };
  }

  private bogusTip({ seq, digest }: Tip): Tip {
    const { prng } = this.world;
    const minSeq = Math.max(1, seq);
    const ahead =
      this.isStealthy || prng.chance(0.5) ? Number.MAX_SAFE_INTEGER : minSeq + prng.pick(SEQ_JUMPS);
    // Either a real digest with the wrong sequence number, or a random digest.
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

export function createBogusTips(world: AdversaryContext): Adversary {
  return new BogusTips(world);
}
