/**
 * N-56: peer scoring. Each fault adds its weight to the peer's score, which decays over time. A peer is
 * banned at `BAN_THRESHOLD`. An honest node never causes most of these faults. The exception is `FLOOD`,
 * which a slow or busy honest node can also trigger, so its weight is low.
 */

import type { RejectionCode } from "./transport.ts";

const WEIGHTS = {
  /** An empty frame, one above the stream's size limit, or far more pings and resets than a node sends. */
  FRAME: 60,
  /** A message, bundle, request or response that does not decode. */
  MALFORMED: 60,
  /** An invalid signature or certificate, which an honest node would not relay. */
  SIGNATURE: 60,
  /** An invalid transaction. The weight is low because one bundle can hold hundreds. */
  TRANSACTION: 5,
  /** A snapshot chunk that does not match the certified state root. */
  CHUNK: 100,
  /** A handshake that is malformed, wrongly signed or for another chain. */
  HANDSHAKE: 10,
  /** Exceeding a rate or connection limit, or a handshake timeout. Never applied to a validator's key. */
  FLOOD: 5,
} as const;
export type PeerFault = keyof typeof WEIGHTS;
export const PEER_FAULTS: readonly string[] = Object.keys(WEIGHTS);

const BAN_THRESHOLD = 100;
/** The time in which a score decays from the threshold to zero. */
const DECAY_MS = 600_000;
const BAN_MS = 60_000;
const BAN_MS_MAX = 3_600_000;
/** Earlier bans lengthen the next one until the peer has had no faults for this long. */
const BAN_HISTORY_MS = 24 * 3_600_000;
/** Bounds memory, because an attacker can have many hosts and any number of keys. */
const RECORDS_MAX = 4_096;

/** What a score or ban applies to: a validator key in hex, or a host. */
export type Offender = string;

export function isKey(target: Offender): boolean {
  return /^[0-9a-f]{64}$/i.test(target);
}

export interface Ban {
  readonly target: Offender;
  /** The last fault before the ban, or "OPERATOR" for a manual ban. */
  readonly reason: PeerFault | "OPERATOR";
  /** Milliseconds since the Unix epoch. */
  readonly until: number;
}

export interface PeerScoresOptions {
  /** Milliseconds since the Unix epoch. */
  readonly now: () => number;
  /** Whether an automatic ban is allowed. Manual bans skip this check. */
  readonly mayBan: (target: Offender, fault: PeerFault) => boolean;
  /** Whether the chain or the configuration names this peer. Its record is never evicted. */
  readonly isTrusted: (target: Offender) => boolean;
  readonly onFault: (fault: PeerFault) => void;
  /** Called when a ban starts or ends. */
  readonly onBanChange: (target: Offender, ban: Ban | undefined) => void;
}

interface ScoreRecord {
  score: number;
  updatedAt: number;
  bans: number;
  ban: { readonly reason: Ban["reason"]; readonly until: number; readonly timer: NodeJS.Timeout } | undefined;
}

/** N-56: the scores and bans of keys and hosts. */
export class PeerScores {
  private readonly options: PeerScoresOptions;
  private readonly records = new Map<Offender, ScoreRecord>();
  /** The number of active bans. */
  banned = 0;

  constructor(options: PeerScoresOptions) {
    this.options = options;
  }

  close(): void {
    for (const { ban } of this.records.values()) clearTimeout(ban?.timer);
  }

  penalise(target: Offender, fault: PeerFault): void {
    this.options.onFault(fault);
    const record = this.recordOf(target);
    if (record.ban !== undefined) return;
    record.score = Math.min(BAN_THRESHOLD, this.decayedScore(record) + WEIGHTS[fault]);
    record.updatedAt = this.options.now();
    if (record.score < BAN_THRESHOLD || !this.options.mayBan(target, fault)) return;
    this.startBan(target, record, fault, Math.min(BAN_MS_MAX, BAN_MS * 2 ** record.bans));
    record.bans += 1;
  }

  /** A manual ban by the operator. */
  ban(target: Offender, ms: number): void {
    this.startBan(target, this.recordOf(target), "OPERATOR", ms);
  }

  /** Restores the bans from before an in-place restart. */
  restore(bans: readonly Ban[]): void {
    for (const { target, reason, until } of bans) {
      const ms = until - this.options.now();
      if (ms > 0) this.startBan(target, this.recordOf(target), reason, ms);
    }
  }

  /** Clears the score and the ban. Returns false if there was no record. */
  clear(target: Offender): boolean {
    const record = this.records.get(target);
    if (record === undefined) return false;
    this.records.delete(target);
    clearTimeout(record.ban?.timer);
    if (record.ban !== undefined) {
      this.banned -= 1;
      this.options.onBanChange(target, undefined);
    }
    return true;
  }

  isBanned(target: Offender): boolean {
    return this.records.get(target)?.ban !== undefined;
  }

  /** From 0 to 100. */
  scoreOf(target: Offender): number {
    const record = this.records.get(target);
    return record === undefined ? 0 : Math.round(this.decayedScore(record));
  }

  get bans(): readonly Ban[] {
    return [...this.records].flatMap(([target, { ban }]) =>
      ban === undefined ? [] : [{ target, reason: ban.reason, until: ban.until }],
    );
  }

  private startBan(target: Offender, record: ScoreRecord, reason: Ban["reason"], ms: number): void {
    clearTimeout(record.ban?.timer);
    if (record.ban === undefined) this.banned += 1;
    const until = this.options.now() + ms;
    const timer = setTimeout(() => this.endBan(target, record), ms).unref();
    record.ban = { reason, until, timer };
    this.options.onBanChange(target, { target, reason, until });
  }

  private endBan(target: Offender, record: ScoreRecord): void {
    record.ban = undefined;
    this.banned -= 1;
    record.score = 0;
    record.updatedAt = this.options.now();
    this.options.onBanChange(target, undefined);
  }

  private decayedScore({ score, updatedAt }: ScoreRecord): number {
    // The wall clock may have been set back.
    const age = Math.max(0, this.options.now() - updatedAt);
    return Math.max(0, score - (BAN_THRESHOLD * age) / DECAY_MS);
  }

  private recordOf(target: Offender): ScoreRecord {
    const known = this.records.get(target);
    const now = this.options.now();
    if (known !== undefined) {
      if (known.ban === undefined && now - known.updatedAt > BAN_HISTORY_MS) known.bans = 0;
      return known;
    }
    if (this.records.size >= RECORDS_MAX) this.evict();
    const record: ScoreRecord = { score: 0, updatedAt: now, bans: 0, ban: undefined };
    this.records.set(target, record);
    return record;
  }

  /** Evicts the oldest record without a ban, or else the oldest record. Trusted peers are never evicted. */
  private evict(): void {
    const others = [...this.records].filter(([it]) => !this.options.isTrusted(it));
    const [target] = others.find(([, { ban }]) => ban === undefined) ?? others[0] ?? [];
    if (target !== undefined) this.clear(target);
  }
}

/** The fault for which a rejected connection is penalised, or undefined if there is no penalty. */
export function faultOfRejection(code: RejectionCode): PeerFault | undefined {
  switch (code) {
    case "FRAME_TOO_LONG":
    case "FRAME_EMPTY":
    case "FRAME_FLOOD":
      return "FRAME";
    case "WRONG_CHAIN":
    case "BAD_SIGNATURE":
    case "HELLO_MALFORMED":
      return "HANDSHAKE";
    case "HELLO_LATE":
    case "TOO_MANY_UNAUTHENTICATED":
      return "FLOOD";
    default:
      // A different version, a key that is not admitted yet, a slow frame, or simultaneous dials.
      return undefined;
  }
}
