import {
  batchDigest,
  type Cut,
  cutDigest,
  finalVoteDigest,
  type LaneBatch,
  type MessageOf,
  type PrepareCertificate,
  type Prepared,
  type SignedOnce,
  type Signer,
  type ValidatorIndex,
  viewChangeDigest,
  voteDigest,
} from "@touchmark/consensus";
import { bytesToKey, type Digest, Epoch, equalBytes, Height, must, Seq, View } from "@touchmark/core";
import { compareBigints } from "../checker/helpers.ts";
import type { Fixture } from "./fixture.ts";
import type { LocalState, LocalStates } from "./local-states.ts";
import type { SentMessage } from "./messages.ts";
import type { DeliveryPhase, MessageSlot } from "./phase.ts";

const EPOCH = Epoch.of(0);

interface CutWithDigest {
  readonly cut: Cut;
  readonly digest: Digest;
}

/**
 * A Byzantine leader of view 0, for the model checker. It has two cuts for height 1 and can send either, or
 * nothing, to each replica. It votes for every proposal, and in a view change it reveals any subset of the
 * prepare certificates that it can build.
 */
export class ByzantineLeader {
  readonly index = 0;
  private readonly fixture: Fixture;
  private readonly localStates: LocalStates;
  private readonly self: ValidatorIndex;
  private readonly cutsAtHeight1: readonly CutWithDigest[];
  private readonly cutsAtHeight2: readonly CutWithDigest[];
  private readonly cache = new Map<string, SentMessage>();

  constructor(fixture: Fixture, localStates: LocalStates) {
    this.fixture = fixture;
    this.localStates = localStates;
    this.self = fixture.committee.leaderOf(0);
    const proposal = proposalsOf(must(localStates.initialStates[0], "the leader"))[0];
    const cut = must(proposal, "the leader's own proposal");
    this.cutsAtHeight1 = [cut, shortenCut(fixture, cut)].map((it) => this.withDigest(it));
    this.cutsAtHeight2 =
      fixture.heights === 1
        ? []
        : this.cutsAtHeight1.map((parent) => this.withDigest(fixture.childCut(parent.cut, parent.digest)));
  }

  private withDigest(cut: Cut): CutWithDigest {
    return { cut, digest: cutDigest(this.fixture.chain, EPOCH, cut) };
  }

  /** The messages that the leader can send in this round of deliveries. Each replica gets at most one. */
  messagesFor(phase: DeliveryPhase, state: readonly LocalState[]): readonly SentMessage[] {
    return phase.slots.flatMap((it) => this.messagesForSlot(it, state));
  }

  private messagesForSlot(slot: MessageSlot, state: readonly LocalState[]): readonly SentMessage[] {
    switch (slot.kind) {
      case "preprepare":
        return slot.view === 0 ? this.proposals(slot, state) : [];
      case "prepare":
      case "commit":
        return this.votes(slot.kind, slot, state);
      case "final":
        return this.finals(slot, state);
      case "viewChange":
        return this.viewChanges(slot, state);
      case "newView":
        return [];
    }
  }

  private cached(name: string, make: () => SignedOnce): SentMessage {
    const message = this.cache.get(name) ?? this.localStates.messages.intern(this.index, make());
    this.cache.set(name, message);
    return message;
  }

  /** P-1: height 2 is proposed both with and without the parent's certificate, if one exists. */
  private proposals({ view, height }: MessageSlot, state: readonly LocalState[]): readonly SentMessage[] {
    const cuts = height === 1 ? this.cutsAtHeight1 : this.cutsAtHeight2;
    return cuts.flatMap((it) => {
      const certificate = height === 1 ? undefined : this.certificate(height - 1, it.cut.parent, state);
      return (certificate === undefined ? [undefined] : [undefined, certificate]).map((parentCertificate) =>
        this.cached(`preprepare ${bytesToKey(it.digest)} ${parentCertificate === undefined}`, () => {
          const at = { epoch: EPOCH, view: View.of(view), height: Height.of(height), digest: it.digest };
          const signature = this.sign(voteDigest(this.fixture.chain, "preprepare", at));
          return {
            kind: "preprepare",
            epoch: EPOCH,
            view: at.view,
            cut: it.cut,
            parentCertificate,
            signature,
          };
        }),
      );
    });
  }

  private sign(digest: Digest): Uint8Array {
    return this.fixture.signerOf(this.index).sign(digest);
  }

  private votes(
    kind: "prepare" | "commit",
    { view, height }: MessageSlot,
    state: readonly LocalState[],
  ): readonly SentMessage[] {
    return this.proposedAt(view, height, state).map((digest) =>
      this.cached(`${kind} ${view} ${height} ${bytesToKey(digest)}`, () => {
        const at = { epoch: EPOCH, view: View.of(view), height: Height.of(height), digest };
        const signature = this.sign(voteDigest(this.fixture.chain, kind, at));
        return { kind, ...at, validator: this.self, signature };
      }),
    );
  }

  private proposedAt(view: number, height: number, state: readonly LocalState[]): readonly Digest[] {
    if (view === 0) return (height === 1 ? this.cutsAtHeight1 : this.cutsAtHeight2).map((it) => it.digest);
    const leader = must(state[this.fixture.leaderOf(view)], "the view's leader");
    const cuts = proposalsOf(leader, view).filter((it) => it.height === height);
    return cuts.map((it) => cutDigest(this.fixture.chain, EPOCH, it));
  }

  /** Signs its own copy of every FINAL message that a correct replica sent for this height. */
  private finals({ height }: MessageSlot, state: readonly LocalState[]): readonly SentMessage[] {
    const found = new Map<string, SentMessage>();
    for (const { message } of state.flatMap((it) => it.sent)) {
      if (message.kind !== "final" || message.height !== height) continue;
      const name = `final ${message.view} ${height} ${bytesToKey(message.blockHash)}`;
      const sent = this.cached(name, () => {
        const signature = this.sign(finalVoteDigest(this.fixture.chain, message));
        return { ...message, validator: this.self, signature };
      });
      found.set(name, sent);
    }
    return [...found.values()];
  }

  /**
   * P-4: every VIEW-CHANGE that this leader can send. Each has at most one prepare certificate per height.
   */
  private viewChanges({ view }: MessageSlot, state: readonly LocalState[]): readonly SentMessage[] {
    const low = this.preparedCuts(this.cutsAtHeight1, 1, state);
    const high = this.preparedCuts(this.cutsAtHeight2, 2, state);
    const pairs = low.flatMap((a) => high.map((b) => [a, b]));
    const choices = [[], ...low.map((it) => [it]), ...high.map((it) => [it]), ...pairs];

    return choices.map((prepared) => {
      const names = prepared.map((it) => bytesToKey(it.certificate.digest));
      return this.cached(`viewChange ${view} ${names.join()}`, () => {
        const body = { epoch: EPOCH, view: View.of(view), finality: undefined, prepared };
        const signature = this.sign(viewChangeDigest(this.fixture.chain, body));
        return { kind: "viewChange", ...body, validator: this.self, signature };
      });
    });
  }

  private preparedCuts(
    cuts: readonly CutWithDigest[],
    height: number,
    state: readonly LocalState[],
  ): readonly Prepared[] {
    return cuts.flatMap(({ cut, digest }) => {
      const certificate = this.certificate(height, digest, state);
      return certificate === undefined ? [] : [{ cut, certificate }];
    });
  }

  /** Combines the leader's PREPARE with the correct replicas' PREPAREs in view 0, if they form a quorum. */
  private certificate(
    height: number,
    digest: Digest,
    state: readonly LocalState[],
  ): PrepareCertificate | undefined {
    const at = { epoch: EPOCH, view: View.of(0), height: Height.of(height), digest };
    const others = state.slice(1).flatMap((it): readonly Signer[] => {
      const vote = it.sent
        .map((sent) => sent.message)
        .find((message) => isPrepareOf(message, height, digest));
      return vote === undefined ? [] : [{ validator: vote.validator, signature: vote.signature }];
    });
    if (others.length + 1 < this.fixture.committee.quorum) return undefined;
    const own = { validator: this.self, signature: this.sign(voteDigest(this.fixture.chain, "prepare", at)) };
    return { ...at, signers: [own, ...others].sort((a, b) => a.validator - b.validator) };
  }
}

function isPrepareOf(message: SignedOnce, height: number, digest: Digest): message is MessageOf<"prepare"> {
  return (
    message.kind === "prepare" &&
    message.view === 0 &&
    message.height === height &&
    equalBytes(message.digest, digest)
  );
}

function proposalsOf(leader: LocalState, view = 0): readonly Cut[] {
  return leader.sent.flatMap(({ message }) =>
    message.kind === "preprepare" && message.view === view ? [message.cut] : [],
  );
}

/**
 * Returns a different valid cut for the same height, which covers only the first batch of the last lane
 * (C-2).
 */
function shortenCut(fixture: Fixture, cut: Cut): Cut {
  const last = fixture.keys.length - 1;
  const lastLane = fixture.committee.indexOf(fixture.key(last));
  const batches = fixture.batches.flat();
  const digestOf = (batch: LaneBatch) => batchDigest(fixture.chain, batch);
  const firstBatch = fixture.batches[last]?.[0];
  const tips = cut.tips.map((it, at) => {
    return at === lastLane && firstBatch !== undefined
      ? { seq: Seq.of(1), digest: digestOf(firstBatch) }
      : it;
  });

  const heads = tips.map(
    (tip) => batches.find((it) => equalBytes(digestOf(it), tip.digest))?.head ?? fixture.genesis.time,
  );
  heads.sort(compareBigints);
  // In a one-height case, the horizon follows from the lanes' heads. In a two-height case, the first block is
  // full and its horizon depends on the block size limit instead, so the original horizon still applies.
  const horizon = fixture.heights === 1 ? must(heads[fixture.committee.f], "a head") : cut.horizon;
  return { ...cut, tips, horizon };
}
