/** The oracle's records for remanufacture, core deposits and warranties. */

export interface Money {
  readonly currency: string;
  readonly amount: bigint;
}

export interface ModelShare {
  readonly class: string;
  readonly in: string;
  readonly quantity: bigint;
}

interface ModelGrant {
  readonly version: string;
  readonly grantee: string;
  readonly quota: bigint;
  readonly period: bigint;
  readonly grantedAt: bigint;
  readonly royalty: Money;
  /** The time of every use. */
  readonly uses: readonly bigint[];
}

export interface ModelDeposit {
  readonly buyer: string;
  readonly seller: string;
  readonly hold: string;
  readonly until: bigint;
  readonly status: string;
}

export interface ModelClaim {
  readonly claimant: string;
  readonly warrantor: string;
  readonly fee: Money | undefined;
  /** Hold ids by payer. */
  readonly stakes: ReadonlyMap<string, string>;
  readonly isRejected: boolean;
  readonly isReassigned: boolean;
  readonly until: bigint;
  readonly status: string;
}

export class LaterLifeModel {
  shares = new Map<string, readonly ModelShare[]>();
  recycledContent = new Map<string, readonly { readonly class: string; readonly bps: bigint }[]>();
  recycled = new Set<string>();
  grants = new Map<string, ModelGrant>();
  /** The deposit that each unit's latest offer requires. */
  charges = new Map<string, (Money & { readonly term: bigint }) | undefined>();
  deposits = new Map<string, ModelDeposit>();
  /** Keyed by unit and number. */
  warranties = new Map<string, Pick<ModelClaim, "warrantor" | "fee" | "until">>();
  claims = new Map<string, ModelClaim>();

  copy(): LaterLifeModel {
    const copy = new LaterLifeModel();
    copy.shares = new Map(this.shares);
    copy.recycledContent = new Map(this.recycledContent);
    copy.recycled = new Set(this.recycled);
    copy.grants = new Map(this.grants);
    copy.charges = new Map(this.charges);
    copy.deposits = new Map(this.deposits);
    copy.warranties = new Map(this.warranties);
    copy.claims = new Map(this.claims);
    return copy;
  }
}

export function moneyOf(
  price: { readonly currency: string; readonly amount: number } | undefined,
): Money | undefined {
  return price && { currency: price.currency, amount: BigInt(price.amount) };
}
