import {
  batchDigest,
  type Committee,
  type Cut,
  customDigest,
  cutDigest,
  type FinalityCertificate,
  finalVoteDigest,
  type LaneBatch,
  type Message,
  type MessageOf,
  manifestDigest,
  type PrepareCertificate,
  type Signer,
  type ValidatorKey,
  type ViewChange,
  validatorsHash,
  viewChangeDigest,
  voteDigest,
} from "@touchmark/consensus";
import { chooseForView } from "@touchmark/consensus/internal";
import { type Digest, equalBytes, Height, must, Nanos, type Prng, Seq, ZERO_DIGEST } from "@touchmark/core";
import { type AdversaryContext, type CreateAdversary, isOutgoing } from "../world/adversary.ts";
import { digestToSign } from "./corrupted-messages.ts";

/** The nth message of a kind is forged this many times divided by n, so that rare kinds get most attempts. */
const ATTEMPTS_PER_KIND = 6;
const HEIGHT_SHIFTS = [0, 0, 0, -1, -2, 1, 2, 1_000_000];

/** Moves the signed parts of a message to an ended epoch, and signs them with that epoch's keys. */
class Forgery {
  private readonly context: AdversaryContext;
  private readonly prng: Prng;
  private readonly old: Committee;
  private readonly shift: number;

  constructor(context: AdversaryContext, old: Committee) {
    this.context = context;
    this.prng = context.retired.prng;
    this.old = old;
    this.shift = this.prng.pick(HEIGHT_SHIFTS);
  }

  /** Backdates the whole message. Returns undefined if no committee signs its kind. */
  whole(original: Message): Message | undefined {
    const { chain } = this.context;
    const { epoch } = this.old;
    const message = this.withCertificates(original) ?? original;
    switch (message.kind) {
      case "finality":
        return { ...message, finality: this.finality(message.finality) };
      case "block": {
        const finality = this.finality({ ...message.finality, digest: this.digestOf(message.cut) });
        return { ...message, cut: this.shifted(message.cut), finality };
      }
      case "committed":
        return { ...message, ...this.votes("commit", message) };
      case "custom":
        return { ...message, epoch, signers: this.signers(customDigest(chain, { ...message, epoch })) };
      case "snapshot":
      case "setChanges":
        return this.proof(message);
      case "newView": {
        const viewChanges = this.old.indexes.map((validator) => {
          const body = { ...this.viewChange(this.prng.pick(message.viewChanges)), epoch, validator };
          return { ...body, signature: this.sign(this.old.keyOf(validator), viewChangeDigest(chain, body)) };
        });
        return this.signedByOld({ ...message, viewChanges });
      }
      default:
        return this.signedByOld(message);
    }
  }

  /** Backdates only the certificates, and signs the message with the adversary's current key. */
  inner(original: Message): Message | undefined {
    const message = this.withCertificates(original);
    return message && this.signedBy(this.context.key, message);
  }

  private withCertificates(message: Message): Message | undefined {
    const hasAny = (it: ViewChange) => it.finality !== undefined || it.prepared.length > 0;
    if (message.kind === "preprepare" && message.parentCertificate !== undefined) {
      return { ...message, parentCertificate: this.votes("prepare", message.parentCertificate) };
    }
    if (message.kind === "viewChange" && hasAny(message)) return { ...message, ...this.viewChange(message) };
    if (message.kind !== "newView" || !message.viewChanges.some(hasAny)) return undefined;
    const target = this.prng.pick(message.viewChanges.filter(hasAny));
    const viewChanges = message.viewChanges.map((it) => (it === target ? this.viewChange(it) : it));
    const chosen = chooseForView(viewChanges).chosen.map((it) => it.certificate);
    return { ...message, viewChanges, chosen };
  }

  private viewChange(change: ViewChange): ViewChange {
    const { chain, key } = this.context;
    const kept = change.finality !== undefined && this.prng.chance(0.5) ? [] : change.prepared;
    const prepared = kept.map(({ cut, certificate }) => ({
      cut: this.shifted(cut),
      certificate: this.votes("prepare", { ...certificate, digest: this.digestOf(cut) }),
    }));
    const body = { ...change, finality: change.finality && this.finality(change.finality), prepared };
    const isOwn = change.validator === this.context.committee().indexOf(key);
    return isOwn ? { ...body, signature: this.sign(key, viewChangeDigest(chain, body)) } : body;
  }

  /** Proves a false snapshot, or that the adversary is the only validator. */
  private proof(message: MessageOf<"snapshot" | "setChanges">): Message {
    const { chain, key } = this.context;
    const { epoch } = this.old;
    if (message.kind === "snapshot" && this.prng.chance(0.7)) {
      const manifest = { ...this.shifted(message.manifest), epoch };
      const finality = this.finality({ ...message.finality, liveHash: manifestDigest(chain, manifest) });
      return { ...message, knownEpoch: epoch, changes: [], manifest, finality };
    }
    const real = message.kind === "snapshot" ? message : must(message.changes[0], "a set change");
    const finality = this.finality({
      ...real.finality,
      nextValidatorsHash: validatorsHash(chain, epoch, [key]),
    });
    return { kind: "setChanges", knownEpoch: epoch, changes: [{ finality, validators: [key] }] };
  }

  /** Continues or forks the lane of a validator that has left. */
  lane(last: LaneBatch): Message {
    const { chain } = this.context;
    const position = this.shift > 0 ? { seq: Seq.of(last.seq + 1), prev: batchDigest(chain, last) } : {};
    const body = { ...last, ...position, head: Nanos.of(last.head + 1n), sightings: [] };
    const batch = { ...body, signature: this.sign(last.lane, batchDigest(chain, body)) };
    return this.shift < 0 ? { kind: "evidence", first: last, second: batch } : { kind: "batch", batch };
  }

  private shifted<Value extends { readonly height: Height }>(value: Value): Value {
    return { ...value, height: Height.of(Math.max(1, value.height + this.shift)) };
  }

  private digestOf(cut: Cut): Digest {
    return cutDigest(this.context.chain, this.old.epoch, this.shifted(cut));
  }

  private votes(phase: "prepare" | "commit", real: PrepareCertificate): PrepareCertificate {
    const body = { ...this.shifted(real), epoch: this.old.epoch };
    return { ...body, signers: this.signers(voteDigest(this.context.chain, phase, body)) };
  }

  private finality(real: FinalityCertificate): FinalityCertificate {
    const { epoch } = this.old;
    const body = { ...this.shifted(real), epoch, validatorsSince: epoch, stateRoot: ZERO_DIGEST };
    return { ...body, signers: this.signers(finalVoteDigest(this.context.chain, body)) };
  }

  private signers(digest: Digest): readonly Signer[] {
    return this.old.indexes.map((it) => ({
      validator: it,
      signature: this.sign(this.old.keyOf(it), digest),
    }));
  }

  private signedByOld(message: Message): Message | undefined {
    if (!("signature" in message)) return undefined;
    const { old } = this;
    const body = { ...message, epoch: old.epoch };
    if (!("validator" in body)) return this.signedBy(old.keyOf(old.leaderOf(body.view)), body);
    const validator = this.prng.pick(old.indexes);
    return this.signedBy(old.keyOf(validator), { ...body, validator });
  }

  private signedBy(key: ValidatorKey, message: Message): Message | undefined {
    const digest = digestToSign(this.context.chain, message);
    return digest && "signature" in message ? { ...message, signature: this.sign(key, digest) } : undefined;
  }

  private sign(key: ValidatorKey, digest: Digest): Uint8Array {
    return this.context.retired.signerOf(key).sign(digest);
  }
}

/** Sends forged copies of the messages that the adversary sends or receives. */
class Forger {
  private readonly context: AdversaryContext;
  private readonly counts = new Map<string, number>();
  /** The latest batch that each peer has sent for its own lane. */
  private readonly batches = new Map<ValidatorKey, LaneBatch>();
  private finality: FinalityCertificate | undefined;

  constructor(context: AdversaryContext) {
    this.context = context;
  }

  attack(from: ValidatorKey, message: Message): void {
    const { retired, key } = this.context;
    if (message.kind === "batch" && equalBytes(message.batch.lane, from)) {
      this.batches.set(from, message.batch);
    }
    if (message.kind === "finality") this.finality = message.finality;

    const ended = retired.committees();
    if (ended.length === 0) return;
    const kind = `${message.kind} ${from === key}`;
    const count = (this.counts.get(kind) ?? 0) + 1;
    this.counts.set(kind, count);

    // `share` is the expected number of attempts, which falls with each message of this kind.
    for (let share = ATTEMPTS_PER_KIND / count; retired.prng.chance(share); share--) {
      if (message.kind === "batch") this.forgeLanes(must(ended.at(-1), "an ended epoch"));
      else this.forge(retired.prng.pick(ended), message, from === key);
    }
  }

  private forge(old: Committee, message: Message, isOwn: boolean): void {
    const { retired } = this.context;
    const forgery = new Forgery(this.context, old);
    const filled =
      "finality" in message && this.finality
        ? { ...message, finality: message.finality ?? this.finality }
        : message;
    const inner = isOwn && retired.prng.chance(0.5) ? forgery.inner(filled) : undefined;
    const forged = inner ?? forgery.whole(filled);
    if (forged !== undefined) retired.send(this.context.peers(), forged, old.epoch);
  }

  private forgeLanes(old: Committee): void {
    const { retired } = this.context;
    for (const [key, batch] of this.batches) {
      if (old.indexOf(key) === undefined || !retired.hasLeft(key)) continue;
      const peers = this.context.peers().filter((it) => it !== key);
      retired.send(peers, new Forgery(this.context, old).lane(batch), old.epoch);
    }
  }
}

/** M-5: gives an adversary the keys of all ended epochs, in addition to its own strategy. */
export function withRetiredKeys(create: CreateAdversary): CreateAdversary {
  return (context) => {
    const adversary = create(context);
    const forger = new Forger(context);
    return {
      sendsBody: (transaction, to) => adversary.sendsBody?.(transaction, to) ?? true,
      intercept(input, effects) {
        if (input.kind === "message" && input.from !== context.key) forger.attack(input.from, input.message);
        for (const effect of effects) {
          if (isOutgoing(effect)) forger.attack(context.key, effect.message);
          if (effect.kind === "final") {
            forger.attack(context.key, { kind: "finality", finality: effect.finality });
          }
          if (effect.kind === "archive") forger.attack(context.key, { kind: "block", ...effect.block });
        }
        return adversary.intercept(input, effects);
      },
    };
  };
}
