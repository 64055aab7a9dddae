/** L-99: limits the work of one block's transactions, and divides it between companies (ADR 157). */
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
 * Identifies the accounts that share a limit. Only a verified legal identity counts, because anyone can claim one.
 * Free accounts are grouped as in `groupOf`.
 */
export function companyOf(participant: Participant | undefined): string {
  const id = participant?.memberSince === undefined ? participant?.registrar : participant.legalDigest;
  return id === undefined ? "" : bytesToKey(id);
}

/** Lasts for one block, so neither a restart nor a discarded speculation has anything to restore. */
export class BlockWork {
  private total = 0;
  private readonly used = new Map<string, number>();
  private readonly reservesUsed = new Map<string, number>();
  /** The rest of each company's share, once the block is busy. */
  private shares: Map<string, number> | undefined;

  get needsShares(): boolean {
    return this.total >= BUSY_COST && this.shares === undefined;
  }

  divideAmong(companies: ReadonlySet<string>): void {
    const share = Math.floor(SHARED_COST / companies.size);
    this.shares = new Map([...companies].map((it) => [it, share]));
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
    return isBusy ? Math.min(own, this.shares?.get(company) ?? 0) : own;
  }

  add(company: string, charged: Charged, cost: number): void {
    const used = this.used.get(company) ?? 0;
    const rest = COMPANY_COST_MAX - used;
    // The excess of an essential operation must not make the block busy for other companies.
    const counted = Math.min(cost, Math.max(rest, KEY_RESERVE));
    this.total += counted;
    this.used.set(company, used + counted);
    this.shares?.set(company, (this.shares.get(company) ?? 0) - counted);
    if (counted <= rest) return;
    const name = reserveName(company, charged);
    this.reservesUsed.set(name, (this.reservesUsed.get(name) ?? 0) + counted);
  }
}

function reserveName(company: string, charged: Charged): string {
  return `${charged?.by} ${company}`;
}
