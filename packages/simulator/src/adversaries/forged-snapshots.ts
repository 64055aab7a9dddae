import {
  type Checkpoint,
  type Effect,
  finalVoteDigest,
  type Input,
  isSameSet,
  type Message,
  type MessageOf,
  type ValidatorKey,
} from "@touchmark/consensus";
import { Epoch, Height, Nanos, ZERO_DIGEST } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toEach, toSelf } from "../world/adversary.ts";
import { forgeriesOf } from "./snapshot-forgeries.ts";

const CHECKPOINTS_MAX = 16;
const FORGERIES_PER_OFFER = 6;
/** Later requests get only a valid offer, so that a stalled run stays cheap. */
const FORGERIES_MAX = 300;
const CLAIMED_HEIGHTS_AHEAD = 1_000;
const GENESIS_PROOF_SHARE = 0.3;
const FALSE_VOTE_SHARE = 0.15;

/**
 * Y-1: attacks snapshot sync. It claims to be far ahead, and offers forged and stale snapshots. It also makes
 * valid offers before it is asked, so that a peer downloads from it, and then falsifies or withholds the chunks.
 */
class SnapshotForger implements Adversary {
  private readonly context: AdversaryContext;
  private readonly chunkAttack: "falsify" | "withhold" | "mix";
  /** A proof from the genesis is valid, but starts from validators that may have retired. */
  private readonly provesFromGenesis: boolean;
  private checkpoints: readonly Checkpoint[] = [];
  private forgeries = 0;

  constructor(context: AdversaryContext) {
    this.context = context;
    this.chunkAttack = context.prng.pick(["falsify", "falsify", "withhold", "mix"] as const);
    this.provesFromGenesis = context.prng.chance(GENESIS_PROOF_SHARE);
  }

  intercept(input: Input, effects: readonly Effect[]): readonly Effect[] {
    const isFromVictim = input.kind === "message" && !this.context.colluders.includes(input.from);
    const responses = isFromVictim ? this.respond(input.from, input.message) : [];
    return [...responses, ...effects.flatMap((it) => this.alter(it))];
  }

  private respond(to: ValidatorKey, request: Message): readonly Effect[] {
    const send = (message: Message): Effect => ({ kind: "send", to, message });
    if (request.kind === "getChunks") return this.chunks(request).map(send);
    if (request.kind === "getSnapshot" || request.kind === "ping") {
      return this.offers(request.epoch).map(send);
    }
    if (request.kind !== "getBlock") return [];
    const previous = this.checkpoints.findLast((it) => it.manifest.height < request.height);
    return this.offers(previous?.manifest.epoch ?? Epoch.min).map(send);
  }

  private alter(effect: Effect): readonly Effect[] {
    if (effect.kind === "persist" && effect.record.kind === "checkpoint") {
      this.checkpoints = [...this.checkpoints, effect.record.checkpoint].slice(-CHECKPOINTS_MAX);
    }
    if (!isOutgoing(effect)) return [effect];
    const { message } = effect;
    if (message.kind === "snapshot" || message.kind === "chunk") return [];
    if (message.kind === "final" && message.liveHash !== undefined) return this.votes(message);
    if (message.kind !== "ping") return [effect];
    this.context.reportAttack("claimed a height that does not exist");
    return [
      { ...effect, message: { ...message, height: Height.of(message.height + CLAIMED_HEIGHTS_AHEAD) } },
    ];
  }

  /** Most votes stay valid, because the chain needs them to leave a correct host behind. */
  private votes(vote: MessageOf<"final">): readonly Effect[] {
    const { context } = this;
    const { chain, prng, signer } = context;
    const sent = context.peers().flatMap((peer) => {
      if (!prng.chance(FALSE_VOTE_SHARE)) return toEach([peer], vote);
      context.reportAttack("voted for a false checkpoint");
      const body = { ...vote, liveHash: prng.pick([undefined, ZERO_DIGEST, this.checkpoints[0]?.digest]) };
      return toEach([peer], { ...body, signature: signer.sign(finalVoteDigest(chain, body)) });
    });
    return [...sent, toSelf(context, vote)];
  }

  private offers(requested: Epoch): readonly Message[] {
    const epoch = this.provesFromGenesis ? Epoch.min : requested;
    const { context, checkpoints } = this;
    const { prng } = context;
    const newest = checkpoints.at(-1);
    if (newest === undefined) return [];

    const valid = this.offerOf(newest, epoch);
    const stale = this.offerOf(prng.pick(checkpoints), epoch);
    const all = this.forgeries < FORGERIES_MAX ? [...forgeriesOf(context, valid, stale)] : [];
    const forged = prng.shuffle(all).slice(0, FORGERIES_PER_OFFER);

    this.forgeries += forged.length;
    for (const [description] of forged) context.reportAttack(`offered ${description}`);

    const last = prng.pick([valid, valid, stale]);
    if (last === stale) context.reportAttack("offered a stale snapshot");
    return [...forged.map(([, message]) => message), last];
  }

  private offerOf({ epochEnds, finality, manifest }: Checkpoint, knownEpoch: Epoch): MessageOf<"snapshot"> {
    const changes = epochEnds
      .filter((it, i) => !isSameSet((epochEnds[i - 1] ?? this.context.genesis).validators, it.validators))
      .filter((it) => it.finality.epoch >= knownEpoch);
    return { kind: "snapshot", knownEpoch, changes, finality, manifest };
  }

  private chunks({ height, indexes }: MessageOf<"getChunks">): readonly Message[] {
    const { prng, reportAttack } = this.context;
    const checkpoint = this.checkpoints.find((it) => it.manifest.height === height);
    return indexes.flatMap((index): readonly Message[] => {
      const entries = checkpoint?.chunks[index]?.entries();
      if (entries === undefined) return [];
      const chunk = { kind: "chunk", height, index, entries } as const;

      const attack =
        this.chunkAttack === "mix" ? prng.pick(["falsify", "withhold", "none"]) : this.chunkAttack;
      if (attack === "none") return [chunk, chunk];
      reportAttack(attack === "withhold" ? "withheld a chunk" : "sent a false chunk");
      if (attack === "withhold") return [];

      const falsified = prng.pick([
        entries.map(({ txid, at }) => ({ txid, at: Nanos.of(at - 1n) })),
        entries.length > 1 ? entries.slice(1) : [...entries, ...entries],
        prng.pick(this.checkpoints.flatMap((it) => it.chunks)).entries(),
      ]);
      return [{ ...chunk, entries: falsified }];
    });
  }
}

export function createForgedSnapshots(context: AdversaryContext): Adversary {
  return new SnapshotForger(context);
}
