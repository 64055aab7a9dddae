/**
 * once more, for money alone: what a request for quotes comes to, whoever bids, reveals, drops out or is silent.
 * Plain Maps and bigint, and no code of the ledger's.
 */
export interface ModelBid {
  readonly by: string;
  readonly price: bigint;
  /** Its place in the order in which prices were committed to, or last bettered. */
  readonly place: number;
  readonly isRevealed: boolean;
  /** It is no maker any more: its registrar took the role away. */
  readonly isOut: boolean;
}

export interface ModelRequest {
  readonly qty: bigint;
  readonly most: bigint;
  readonly inspection: bigint;
  readonly arbiter: bigint;
  readonly deposit: bigint;
}

/** What the buyer does: nothing, so that the best one wins; or it chooses, one after the other; or calls it off. */
export type Will = "best" | "cancel" | readonly string[];

interface Purse {
  free: bigint;
  held: bigint;
}

export interface Outcome {
  readonly status: string;
  readonly purses: ReadonlyMap<string, Purse>;
}

export function outcomeOf(
  request: ModelRequest,
  before: ReadonlyMap<string, bigint>,
  bids: readonly ModelBid[],
  will: Will,
): Outcome {
  const purses = new Map([...before].map(([name, free]) => [name, { free, held: 0n }]));
  const purse = (name: string): Purse => purses.get(name) ?? { free: 0n, held: 0n };
  const move = (from: string, to: string, amount: bigint) => {
    purse(from).free -= amount;
    purse(to).free += amount;
  };
  const hold = (name: string, amount: bigint) => {
    purse(name).free -= amount;
    purse(name).held += amount;
  };
  const ended = (status: string): Outcome => ({ status, purses });
  /** The buyer's deposit, in equal parts; what is left over one each to the first. */
  const share = (names: readonly string[]) => {
    const count = BigInt(names.length);
    for (const [i, name] of names.entries()) {
      const more = BigInt(i) < request.deposit % count ? 1n : 0n;
      move("Cy", name, request.deposit / count + more);
    }
    return ended("CANCELLED");
  };
  if (will === "cancel") return bids.length === 0 ? ended("CANCELLED") : share(bids.map((it) => it.by));
  for (const it of bids) if (!it.isRevealed) move(it.by, "Fund", request.deposit);
  const standing = bids.filter((it) => it.isRevealed);
  if (standing.length === 0) return ended("FAILED");
  const ranked = [...standing].sort((a, b) =>
    a.price === b.price ? a.place - b.place : a.price < b.price ? -1 : 1,
  );
  const tried = will === "best" ? ranked : will.flatMap((name) => standing.filter((it) => it.by === name));
  for (const it of tried) {
    if (it.isOut) continue;
    hold("Cy", request.qty * it.price + request.inspection + request.arbiter);
    hold(it.by, request.deposit);
    return ended("AWARDED");
  }
  const left = standing.filter((it) => !tried.includes(it));
  return left.length === 0 ? ended("FAILED") : share(left.map((it) => it.by));
}
