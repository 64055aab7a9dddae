import type { RefusalCode } from "./transport.ts";

/**
 * N-56: what counts against a peer: only what no honest node ever does, however busy, late or far behind it is.
 * Each weighs so much, and at BANNED_AT its sender is heard no more for a while.
 */
const WEIGHTS = {
  /** A frame without bytes, or longer than any that its channel has. */
  FRAME: 60,
  /** A message, bundle, request or answer that can't be read. */
  MALFORMED: 60,
  /** A signature or certificate that every honest node would have refused before passing it on. */
  SIGNATURE: 60,
  /** Content that its introducer has to have checked; little, since one such bundle has hundreds. */
  CONTENT: 5,
  /** A piece of a state that isn't under the root that q validators signed. */
  CHUNK: 100,
  /** A greeting that isn't one, is of another chain, or is signed wrongly. */
  GREETING: 10,
  /** More than is read of anybody: of those without a vote only. */
  FLOOD: 5,
} as const;
export type Fault = keyof typeof WEIGHTS;

const BANNED_AT = 100;
/** Whoever behaves is forgiven in so much time. */
const FORGIVEN_MS = 600_000;
const BAN_MS = 60_000;
const BAN_MS_MAX = 3_600_000;
/** Who was banned again and again is remembered for so long after the last time. */
const REMEMBERED_MS = 24 * 3_600_000;
/** An attacker may have many hosts, and as many keys as it likes. */
const RECORDS_MAX = 4_096;

/** A validator's key in hexadecimal, or a host. */
export type Offender = string;

export function isKey(who: Offender): boolean {
  return /^[0-9a-f]{64}$/i.test(who);
}

export interface Ban {
  readonly who: Offender;
  /** What came last; an operator gives no reason. */
  readonly why: Fault | "OPERATOR";
  /** Milliseconds of the Unix epoch. */
  readonly until: number;
}

export interface ConductParts {
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Whether it may be banned now; an operator isn't asked. */
  readonly mayBan: (who: Offender, fault: Fault) => boolean;
  /** Whether it is one of those whom the chain or the configuration names: these are few, and never forgotten for others. */
  readonly isNamed: (who: Offender) => boolean;
  readonly counted: (fault: Fault) => void;
  /** Somebody is banned, or no more. */
  readonly changed: (who: Offender, ban: Ban | undefined) => void;
}

interface ConductRecord {
  score: number;
  at: number;
  bans: number;
  ban: { readonly why: Ban["why"]; readonly until: number; readonly timer: NodeJS.Timeout } | undefined;
}

/** N-56: what is held against whom, and who is banned until when. */
export class Conduct {
  private readonly parts: ConductParts;
  private readonly records = new Map<Offender, ConductRecord>();
  /** How many are banned now. */
  banned = 0;

  constructor(parts: ConductParts) {
    this.parts = parts;
  }

  close(): void {
    for (const { ban } of this.records.values()) clearTimeout(ban?.timer);
  }

  note(who: Offender, fault: Fault): void {
    this.parts.counted(fault);
    const record = this.recordOf(who);
    if (record.ban !== undefined) return;
    record.score = Math.min(BANNED_AT, this.scoreNow(record) + WEIGHTS[fault]);
    record.at = this.parts.now();
    if (record.score < BANNED_AT || !this.parts.mayBan(who, fault)) return;
    this.begin(who, record, fault, Math.min(BAN_MS_MAX, BAN_MS * 2 ** record.bans));
    record.bans += 1;
  }

  /** As the operator says. */
  ban(who: Offender, ms: number): void {
    this.begin(who, this.recordOf(who), "OPERATOR", ms);
  }

  /** As they were in an earlier run of this process. */
  restore(bans: readonly Ban[]): void {
    for (const { who, why, until } of bans) {
      const ms = until - this.parts.now();
      if (ms > 0) this.begin(who, this.recordOf(who), why, ms);
    }
  }

  /** Forgets all that is held against somebody; false where nothing was. */
  forgive(who: Offender): boolean {
    const record = this.records.get(who);
    if (record === undefined) return false;
    this.records.delete(who);
    clearTimeout(record.ban?.timer);
    if (record.ban !== undefined) {
      this.banned -= 1;
      this.parts.changed(who, undefined);
    }
    return true;
  }

  isBanned(who: Offender): boolean {
    return this.records.get(who)?.ban !== undefined;
  }

  /** From 0 to 100, where a ban begins. */
  scoreOf(who: Offender): number {
    const record = this.records.get(who);
    return record === undefined ? 0 : Math.round(this.scoreNow(record));
  }

  get bans(): readonly Ban[] {
    return [...this.records].flatMap(([who, { ban }]) =>
      ban === undefined ? [] : [{ who, why: ban.why, until: ban.until }],
    );
  }

  private begin(who: Offender, record: ConductRecord, why: Ban["why"], ms: number): void {
    clearTimeout(record.ban?.timer);
    if (record.ban === undefined) this.banned += 1;
    const until = this.parts.now() + ms;
    const timer = setTimeout(() => this.end(who, record), ms).unref();
    record.ban = { why, until, timer };
    this.parts.changed(who, { who, why, until });
  }

  private end(who: Offender, record: ConductRecord): void {
    record.ban = undefined;
    this.banned -= 1;
    record.score = 0;
    record.at = this.parts.now();
    this.parts.changed(who, undefined);
  }

  private scoreNow({ score, at }: ConductRecord): number {
    // Somebody may have set the clock back.
    const age = Math.max(0, this.parts.now() - at);
    return Math.max(0, score - (BANNED_AT * age) / FORGIVEN_MS);
  }

  private recordOf(who: Offender): ConductRecord {
    const known = this.records.get(who);
    const now = this.parts.now();
    if (known !== undefined) {
      if (known.ban === undefined && now - known.at > REMEMBERED_MS) known.bans = 0;
      return known;
    }
    if (this.records.size >= RECORDS_MAX) this.makeRoom();
    const record: ConductRecord = { score: 0, at: now, bans: 0, ban: undefined };
    this.records.set(who, record);
    return record;
  }

  /** The oldest that isn't banned is forgotten, or else the oldest; but none of the peers. */
  private makeRoom(): void {
    const others = [...this.records].filter(([it]) => !this.parts.isNamed(it));
    const [who] = others.find(([, { ban }]) => ban === undefined) ?? others[0] ?? [];
    if (who !== undefined) this.forgive(who);
  }
}

/** What a refused connection shows of whoever is at its other end; nothing where an honest node may be there. */
export function faultOfRefusal(code: RefusalCode): Fault | undefined {
  switch (code) {
    case "FRAME_TOO_LONG":
    case "FRAME_EMPTY":
      return "FRAME";
    case "WRONG_CHAIN":
    case "BAD_SIGNATURE":
    case "HELLO_MALFORMED":
      return "GREETING";
    case "HELLO_LATE":
    case "TOO_MANY_STRANGERS":
      return "FLOOD";
    default:
      // Another version, a key that isn't admitted yet, a slow line, two dials at once.
      return undefined;
  }
}
