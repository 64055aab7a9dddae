/** A reference model of the money flows in. It shares no code with the ledger. */
export interface ModelBid {
  readonly by: string;
  readonly price: bigint;
  /** The bid's position in commitment order. */
  readonly position: number;
  readonly isRevealed: boolean;
  /** The bidder lost its maker role before the award. */
  readonly lostRole: boolean;
}

export interface ModelRequest {
  readonly quantity: bigint;
  readonly maxUnitPrice: bigint;
  readonly inspection: bigint;
  readonly arbiter: bigint;
  readonly deposit: bigint;
}

/** Let the best bid win, cancel, or try the named bidders in order. */
export type BuyerAction = "best" | "cancel" | readonly string[];

interface Balance {
  free: bigint;
  held: bigint;
}

export interface Outcome {
  readonly status: string;
  readonly balances: ReadonlyMap<string, Balance>;
}

export function outcomeOf(
  request: ModelRequest,
  before: ReadonlyMap<string, bigint>,
  bids: readonly ModelBid[],
  buyerAction: BuyerAction,
): Outcome {
  const balances = new Map([...before].map(([name, free]) => [name, { free, held: 0n }]));
  const balanceOf = (name: string): Balance => balances.get(name) ?? { free: 0n, held: 0n };
  const move = (from: string, to: string, amount: bigint) => {
    balanceOf(from).free -= amount;
    balanceOf(to).free += amount;
  };
  const hold = (name: string, amount: bigint) => {
    balanceOf(name).free -= amount;
    balanceOf(name).held += amount;
  };
  const ended = (status: string): Outcome => ({ status, balances });
  /** Divides the buyer's deposit equally. The first bidders get one unit each of the remainder. */
  const share = (names: readonly string[]) => {
    const count = BigInt(names.length);
    for (const [i, name] of names.entries()) {
      const more = BigInt(i) < request.deposit % count ? 1n : 0n;
      move("Cy", name, request.deposit / count + more);
    }
    return ended("CANCELLED");
  };
  if (buyerAction === "cancel")
    return bids.length === 0 ? ended("CANCELLED") : share(bids.map((it) => it.by));
  for (const it of bids) if (!it.isRevealed) move(it.by, "Fund", request.deposit);
  const standing = bids.filter((it) => it.isRevealed);
  if (standing.length === 0) return ended("FAILED");
  const ranked = [...standing].sort((a, b) =>
    a.price === b.price ? a.position - b.position : a.price < b.price ? -1 : 1,
  );
  const tried =
    buyerAction === "best" ? ranked : buyerAction.flatMap((name) => standing.filter((it) => it.by === name));
  for (const it of tried) {
    if (it.lostRole) continue;
    hold("Cy", request.quantity * it.price + request.inspection + request.arbiter);
    hold(it.by, request.deposit);
    return ended("AWARDED");
  }
  const left = standing.filter((it) => !tried.includes(it));
  return left.length === 0 ? ended("FAILED") : share(left.map((it) => it.by));
}
