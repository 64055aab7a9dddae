import { idOf, timerIdOf } from "./names.ts";
import type { Forebear } from "./payouts.ts";

/** What the oracle believes. Ids are hex, all numbers bigint; a record is never changed, only replaced. */
export const MOST = 2n ** 53n - 1n;

export interface Purse {
  readonly free: bigint;
  readonly held: bigint;
  readonly frozen: string | undefined;
}

export interface Coin {
  readonly issuer: string;
  readonly attestor: string;
  readonly decimals: bigint;
  readonly supply: bigint;
  readonly attested: bigint;
  readonly attestedUntil: bigint;
  readonly paused: boolean;
}

type Mover =
  | { readonly kind: "parties"; readonly releaser: string; readonly payee: string }
  | { readonly kind: "redemption"; readonly issuer: string; readonly payout: string }
  /** Moves with the thing that it belongs to. */
  | { readonly kind: "object"; readonly id: string };

export interface HeldMoney {
  readonly payer: string;
  readonly currency: string;
  readonly left: bigint;
  readonly owner: Mover;
  readonly until: bigint | undefined;
}

interface Price {
  readonly currency: string;
  readonly amount: bigint;
}

export interface Goods {
  readonly owner: string;
  readonly producers: readonly string[];
  readonly class: string;
  readonly unit: string;
  readonly registered: bigint;
  readonly left: bigint;
  readonly reserved: bigint;
  readonly consumed: bigint;
  readonly moved: bigint;
  readonly lost: bigint;
  readonly programme: string | undefined;
  readonly parents: readonly string[];
  readonly certificates: readonly string[];
  readonly findings: readonly string[];
  readonly producedAt: bigint;
  readonly bestBefore: bigint | undefined;
  readonly digest: string;
  readonly registeredAt: bigint;
  readonly transferred: boolean;
  readonly offer:
    | { readonly to: string; readonly price: Price | undefined; readonly until: bigint }
    | undefined;
  readonly status: "OPEN" | "OFFERED" | "BLOCKED" | "EXHAUSTED" | "WITHDRAWN";
}

export interface Scheme {
  readonly producer: string;
  readonly standard: string;
  readonly class: string;
  readonly unit: string;
  readonly capacity: bigint;
  readonly used: bigint;
  readonly from: bigint;
  readonly to: bigint;
  readonly lapsesAt: bigint;
  readonly certifier: string | undefined;
  readonly suspendedBy: string | undefined;
  readonly status: "APPLIED" | "ACTIVE" | "SUSPENDED" | "ENDED" | "LAPSED" | "REVOKED";
}

/** A version of a design: what it costs, and who gets it. */
export interface Work {
  readonly design: string;
  readonly currency: string;
  readonly price: bigint;
  readonly parents: readonly Forebear[];
  readonly remixBps: bigint;
  readonly least: bigint;
  readonly authors: readonly { readonly payee: string; readonly bps: bigint }[];
  readonly table: ReadonlyMap<string, bigint>;
  readonly materials: readonly Need[];
}

/** What a unit takes of a class of material, at least and at most. */
interface Need {
  readonly class: string;
  readonly unit: string;
  readonly min: bigint;
  readonly max: bigint;
}

/** What each unit pays, and to whom: of a job, or of an order since it was placed. */
export interface Deal {
  readonly version: string;
  readonly currency: string;
  readonly table: ReadonlyMap<string, bigint>;
  readonly kit: string | undefined;
  readonly fee: bigint;
}

/** A job: what it has of which lots, and how much of it is done. */
export interface Task extends Deal {
  readonly maker: string;
  readonly type: "order" | "stock" | "test";
  readonly lots: ReadonlyMap<string, bigint>;
  readonly qty: bigint;
  readonly made: bigint;
  readonly hold: string | undefined;
}

/** What a licence still allows. */
export interface Grant {
  readonly quota: bigint;
  readonly used: bigint;
  readonly scrapLeft: bigint;
  readonly testLeft: bigint;
}

/** A bid that waits: without a price while it is sealed. */
export interface Offered {
  readonly id: string;
  readonly rfq: string;
  readonly price: bigint | undefined;
  readonly at: bigint;
}

export interface DesignOffer {
  readonly to: string;
  readonly price: Price | undefined;
  readonly until: bigint;
}

export interface Dispute {
  readonly contester: string;
  readonly bond: string;
  readonly royalties: string | undefined;
  readonly until: bigint;
}

/** Timers of what is modelled here, with their numbers. Each thing has at most one. */
export const TIMERS = {
  "pay.holdExpires": { number: 500, field: "hold" },
  "pay.redemptionExpires": { number: 501, field: "hold" },
  "lot.offerExpires": { number: 300, field: "lot" },
  "design.offerExpires": { number: 401, field: "design" },
  "design.contestLapses": { number: 402, field: "version" },
  "job.overdue": { number: 700, field: "job" },
  "programme.lapses": { number: 201, field: "programme" },
  "programme.ends": { number: 202, field: "programme" },
} as const;
export type TimerKind = keyof typeof TIMERS;

export function isTimerKind(kind: string): kind is TimerKind {
  return Object.hasOwn(TIMERS, kind);
}

export interface Alarm {
  readonly kind: TimerKind;
  readonly entity: string;
  readonly due: bigint;
  readonly id: string;
}

export class Book {
  readonly chainId: string;
  /** The account of the community fund. */
  readonly fund: string;
  /** By account and currency. */
  purses = new Map<string, Purse>();
  coins = new Map<string, Coin>();
  holds = new Map<string, HeldMoney>();
  lots = new Map<string, Goods>();
  programmes = new Map<string, Scheme>();
  /** Versions, the owners of designs, and what is offered and contested of them. */
  works = new Map<string, Work>();
  designers = new Map<string, string>();
  designOffers = new Map<string, DesignOffer>();
  disputes = new Map<string, Dispute>();
  /** How many contests of a version came to nothing. */
  dismissals = new Map<string, number>();
  tasks = new Map<string, Task>();
  /** By order. */
  deals = new Map<string, Deal>();
  kits = new Map<string, { readonly author: string; readonly fee: bigint }>();
  /** Maker and serial of all units. */
  serials = new Set<string>();
  /** The job of each unit, and who offered it last to whom. */
  madeBy = new Map<string, string>();
  unitOffers = new Map<string, { readonly by: string; readonly to: string }>();
  grants = new Map<string, Grant>();
  bids = new Map<string, Offered>();
  /** The hold of each part of a thing's money; and of orders E, as it was agreed last. */
  stakes = new Map<string, string>();
  prices = new Map<string, bigint>();
  /** By what they are about. */
  alarms = new Map<string, Alarm>();
  /** Certificates that were taken back. */
  revoked = new Set<string>();
  /** L-8: what may still be spent, by currency: by session, or by giver and receiver of a delegation. */
  limits = new Map<string, ReadonlyMap<string, bigint>>();
  participants = new Set<string>();
  closed = new Set<string>();

  constructor(chainId: string, fund: string) {
    this.chainId = chainId;
    this.fund = fund;
  }

  /** L-5: to go back to. */
  copy(): Book {
    const copy = new Book(this.chainId, this.fund);
    copy.purses = new Map(this.purses);
    copy.coins = new Map(this.coins);
    copy.holds = new Map(this.holds);
    copy.lots = new Map(this.lots);
    copy.programmes = new Map(this.programmes);
    copy.works = new Map(this.works);
    copy.designers = new Map(this.designers);
    copy.designOffers = new Map(this.designOffers);
    copy.disputes = new Map(this.disputes);
    copy.dismissals = new Map(this.dismissals);
    copy.tasks = new Map(this.tasks);
    copy.deals = new Map(this.deals);
    copy.kits = new Map(this.kits);
    copy.serials = new Set(this.serials);
    copy.madeBy = new Map(this.madeBy);
    copy.unitOffers = new Map(this.unitOffers);
    copy.grants = new Map(this.grants);
    copy.bids = new Map(this.bids);
    copy.stakes = new Map(this.stakes);
    copy.prices = new Map(this.prices);
    copy.alarms = new Map(this.alarms);
    copy.revoked = new Set(this.revoked);
    copy.limits = new Map(this.limits);
    copy.participants = new Set(this.participants);
    copy.closed = new Set(this.closed);
    return copy;
  }

  purse(account: string, currency: string): Purse {
    return this.purses.get(`${account} ${currency}`) ?? { free: 0n, held: 0n, frozen: undefined };
  }

  putPurse(account: string, currency: string, purse: Purse): void {
    const isEmpty = purse.free === 0n && purse.held === 0n && purse.frozen === undefined;
    if (isEmpty) this.purses.delete(`${account} ${currency}`);
    else this.purses.set(`${account} ${currency}`, purse);
  }

  setAlarm(kind: TimerKind, due: bigint, entity: string): void {
    const id = timerIdOf(this.chainId, TIMERS[kind].number, due, entity);
    this.alarms.set(`${kind} ${entity}`, { kind, entity, due, id });
  }

  stopAlarm(kind: TimerKind, entity: string): void {
    this.alarms.delete(`${kind} ${entity}`);
  }

  /** L-10: by due time, then by id. */
  nextAlarm(): Alarm | undefined {
    let next: Alarm | undefined;
    for (const it of this.alarms.values()) {
      if (next === undefined || isBefore(it, next)) next = it;
    }
    return next;
  }
}

export function isBefore(a: Pick<Alarm, "due" | "id">, b: Pick<Alarm, "due" | "id">): boolean {
  return a.due === b.due ? a.id < b.id : a.due < b.due;
}

/** An event as it should come. */
export type Told = Readonly<Record<string, unknown>> & { readonly kind: string };

/** One try of one operation, or one timer. */
export class Deed {
  readonly book: Book;
  /** None in a timer, and for a key that nobody knows. */
  readonly acting: string | undefined;
  /** The session or delegation by which it acts. */
  readonly scope: string | undefined;
  readonly now: bigint;
  readonly told: Told[] = [];
  private readonly cause: string;
  private readonly opIndex: number;
  private readonly term: (name: string) => bigint;
  private items = 0;
  private readonly faults = new Set<string>();

  constructor(
    book: Book,
    at: {
      readonly acting: string | undefined;
      readonly scope: string | undefined;
      readonly now: bigint;
      readonly cause: string;
      readonly opIndex: number;
      readonly term: (name: string) => bigint;
    },
  ) {
    this.book = book;
    this.acting = at.acting;
    this.scope = at.scope;
    this.now = at.now;
    this.cause = at.cause;
    this.opIndex = at.opIndex;
    this.term = at.term;
  }

  parameter(name: string): bigint {
    return this.term(name);
  }

  newId(kind: string): string {
    return idOf(kind, this.cause, this.opIndex, this.items++);
  }

  /** The first of this kind that another operation of the same transaction made. */
  idOf(kind: string, opIndex: number): string {
    return idOf(kind, this.cause, opIndex, 0);
  }

  /** A guard: what doesn't hold is noted, and all guards are asked. */
  need(holds: boolean, code: string): void {
    if (!holds) this.faults.add(code);
  }

  isGood(): boolean {
    return this.faults.size === 0;
  }

  has(code: string): boolean {
    return this.faults.has(code);
  }

  /** Whether it has no fault but these. */
  isGoodBut(codes: ReadonlySet<string>): boolean {
    return [...this.faults].every((it) => codes.has(it));
  }

  get shown(): string {
    return [...this.faults].join(", ");
  }

  tell(kind: string, fields: Readonly<Record<string, unknown>>): void {
    this.told.push({ kind, ...fields });
  }
}
