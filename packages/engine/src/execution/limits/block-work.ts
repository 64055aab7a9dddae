/** L-99: limits the work of one block's transactions, and divides it between companies. */
import { bytesToKey } from "@touchmark/core";
import type { Participant } from "../../records/identity.ts";
import type { Charged } from "./quota.ts";

/** The quota units that one company can use in a block, and so in one transaction. */
export const COMPANY_COST_MAX = 10_000;

/** What each kind of key can use beyond that, so that a stolen key cannot delay its own revocation. */
const KEY_RESERVE = 100;

/** More than one company can use, so that it cannot reduce another's limit by itself. */
const BUSY_COST = 15_000;

/** What the remaining transactions of a busy block share. It is one unit for each in the largest block. */
const SHARED_COST = 10_000;

/**
 * The participant's registrar as a map key. Empty for an account of the genesis, and for one that registered
 * itself.
 */
export function registrarOf(participant: Participant | undefined): string {
  return participant?.registrar === undefined ? "" : bytesToKey(participant.registrar);
}

/**
 * Identifies the accounts that share a limit. Free accounts are grouped as in `groupOf`. Legal digests are not used,
 * because a registrar can register accounts under a victim's digest.
 */
export function companyOf(charged: Charged, participant: Participant | undefined): string {
  const isVerified = charged !== undefined && participant?.memberSince !== undefined;
  return isVerified ? bytesToKey(charged.account) : `customers ${registrarOf(participant)}`;
}

interface Share {
  left: number;
  /** What the company's own key can use for essential operations, even if its other keys have used the share. */
  forKey: number;
}

/** Lasts for one block, so neither a restart nor a discarded speculation has anything to restore. */
export class BlockWork {
  private total = 0;
  private readonly used = new Map<string, number>();
  private readonly reservesUsed = new Map<string, number>();
  /** The rest of each company's share, once the block is busy. */
  private shares: Map<string, Share> | undefined;

  get needsShares(): boolean {
    return this.total >= BUSY_COST && this.shares === undefined;
  }

  /** Divides by registrar first, so that one registrar's sham companies reduce no other registrar's shares. */
  divideAmong(registrarByCompany: ReadonlyMap<string, string>): void {
    const groups = Map.groupBy(registrarByCompany.keys(), (it) => registrarByCompany.get(it));
    this.shares = new Map();
    for (const companies of groups.values()) {
      const share = Math.max(1, Math.floor(SHARED_COST / groups.size / companies.length));
      for (const it of companies) this.shares.set(it, { left: share, forKey: Math.min(share, KEY_RESERVE) });
    }
  }

  /** The cost at which the company's next transaction is stopped. */
  allowance(company: string, charged: Charged, isEssential: boolean): number {
    const isBusy = this.total >= BUSY_COST;
    const rest = COMPANY_COST_MAX - (this.used.get(company) ?? 0);
    // L-9: the sender cannot split an essential operation.
    if (isEssential && rest > 0 && !isBusy) return Number.POSITIVE_INFINITY;
    const own =
      rest >= KEY_RESERVE
        ? rest
        : Math.max(rest, KEY_RESERVE - (this.reservesUsed.get(reserveName(company, charged)) ?? 0));
    if (!isBusy) return own;
    const { left = 0, forKey = 0 } = this.shares?.get(company) ?? {};
    return Math.min(own, isEssential && charged?.by === "key" ? Math.max(left, forKey) : left);
  }

  add(company: string, charged: Charged, cost: number): void {
    const used = this.used.get(company) ?? 0;
    const rest = COMPANY_COST_MAX - used;
    // The excess of an essential operation must not make the block busy for other companies.
    const counted = Math.min(cost, Math.max(rest, KEY_RESERVE));

    this.total += counted;
    this.used.set(company, used + counted);

    const share = this.shares?.get(company);
    if (share !== undefined) {
      share.left -= counted;
      if (charged?.by === "key") share.forKey -= counted;
    }

    if (counted <= rest) return;
    const name = reserveName(company, charged);
    this.reservesUsed.set(name, (this.reservesUsed.get(name) ?? 0) + counted);
  }
}

function reserveName(company: string, charged: Charged): string {
  return `${charged?.by} ${company}`;
}
