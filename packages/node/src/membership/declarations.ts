import type { MessageOf, PeerKey } from "@touchmark/consensus";
import {
  addNanos,
  bytesToKey,
  encode,
  equalBytes,
  type Hasher,
  Nanos,
  SECOND,
  type Signer,
} from "@touchmark/core";
import {
  envelopeSchema,
  ONLY_KEY,
  type Op,
  registry,
  type StateView,
  signedBatch,
  signTransaction,
  TIMESTAMP_TTL,
  TRANSACTION_BYTES_MAX,
  validatorSet,
  validators,
} from "@touchmark/state";
import type { Clock } from "../clock/clock.ts";
import { signedOrNot } from "../signer/signed-or-not.ts";

const schema = envelopeSchema(registry);
const LOOKS_APART_MS = 1_000;
/** What is said and has no effect is said again after so long. */
const AGAIN_AFTER = 30n * SECOND;
const VALID_FOR = Nanos.of(25n * SECOND);
/** The validators bring evidence one after another, so that one of them pays for it. */
const TURNS_APART = 3n * SECOND;
/** What a transaction has beside two batches. */
const ENVELOPE_BYTES = 512;

type Evidence = MessageOf<"evidence">;

interface Charge {
  readonly evidence: Evidence;
  /** When it is this validator's turn. */
  dueAt: bigint;
}

export interface DeclarationsParts {
  readonly chainId: string;
  readonly hasher: Hasher;
  /** The validator's own key, which the ledger takes for these operations. */
  readonly signer: Signer;
  readonly view: StateView;
  readonly clock: Clock;
  /** Whether this node knows of no height that it doesn't have. */
  isCaughtUp(): boolean;
  submit(transaction: Uint8Array): void;
  said(what: string): void;
}

/**
 * What a node tells the chain by itself, with its validator's key: that it has followed for long enough to validate
 * (E-2), and that somebody has signed two different things (S-5).
 */
export class Declarations {
  private readonly parts: DeclarationsParts;
  private readonly timer: NodeJS.Timeout;
  private readonly charges = new Map<string, Charge>();
  private readyAt = 0n;

  constructor(parts: DeclarationsParts) {
    this.parts = parts;
    this.timer = setInterval(() => this.look(), LOOKS_APART_MS);
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** S-5: the replica has a proof; one against each validator is enough. */
  accuse(against: PeerKey, evidence: Evidence): void {
    const { view, signer, clock } = this.parts;
    const { current } = view.get(validatorSet, ONLY_KEY) ?? { current: [] };
    const place = current.findIndex((key) => equalBytes(key, signer.publicKey));
    const dueAt = clock.now() + BigInt(Math.max(0, place)) * TURNS_APART;
    const name = bytesToKey(against);
    if (!this.charges.has(name)) this.charges.set(name, { evidence, dueAt });
  }

  look(): void {
    const { signer, view, clock, isCaughtUp } = this.parts;
    const now = clock.now();
    const own = view.get(validators, signer.publicKey);
    if (own === undefined || !isCaughtUp()) return;
    const hasRunLong =
      own.status === "JOINING" && own.runsSince !== undefined && now > own.runsSince + TIMESTAMP_TTL;
    if (hasRunLong && now >= this.readyAt) {
      this.readyAt = now + AGAIN_AFTER;
      this.say("this node declares itself ready", { kind: "validator.ready", key: signer.publicKey });
    }
    for (const [name, charge] of this.charges) this.bring(name, charge, now);
  }

  private bring(name: string, charge: Charge, now: Nanos): void {
    const { evidence } = charge;
    const accused = this.parts.view.get(validators, evidence.first.lane);
    if (accused === undefined || accused.suspendedAt !== undefined) {
      this.charges.delete(name);
      return;
    }
    if (now < charge.dueAt) return;
    charge.dueAt = now + AGAIN_AFTER;
    for (const op of operationsOf(evidence)) this.say("this node brings evidence against a validator", op);
  }

  private say(what: string, op: Op): void {
    const { chainId, hasher, signer, clock } = this.parts;
    const at = clock.now();
    const unsigned = { chainId, for: undefined, at, validUntil: addNanos(at, VALID_FOR), ops: [op] };
    const transaction = signedOrNot(() => signTransaction(schema, hasher, signer, unsigned));
    if (transaction === undefined) return;
    this.parts.submit(transaction);
    this.parts.said(what);
  }
}

/** G-6: two batches that no transaction takes together come one after the other. */
function operationsOf({ first, second }: Evidence): readonly Op[] {
  if (second === undefined) return [{ kind: "evidence.submit", proof: { kind: "batch", batch: first } }];
  const bytes = encode(signedBatch, first).length + encode(signedBatch, second).length;
  if (bytes + ENVELOPE_BYTES <= TRANSACTION_BYTES_MAX) {
    return [{ kind: "evidence.submit", proof: { kind: "batches", first, second } }];
  }
  return [
    { kind: "evidence.deposit", batch: first },
    { kind: "evidence.submit", proof: { kind: "batch", batch: second } },
  ];
}
