import { Amount, type Id, ZERO_DIGEST } from "@touchmark/core";
import {
  type Balance,
  balances,
  type Currency,
  chainSpace,
  currencies,
  type Hold,
  holds,
  SINGLETON_KEY,
  supplies,
} from "@touchmark/engine";
import type { paymentsModule } from "@touchmark/engine/testing";
import type { Op } from "../../../src/ledger/ledger.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";

interface Money {
  readonly account: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
}

function canSpend({ free, frozen }: Balance): boolean {
  return free > 0 && frozen === undefined;
}

/** Picks an account and an amount from its balance. Most amounts are small, so that money lasts. */
function drawMoney(
  world: World,
  matches: (balance: Balance, account: Id<"acct">) => boolean = canSpend,
): Money | undefined {
  const found = world.pickLikely(balances, (balance, at) => matches(balance, at.account));
  if (found === undefined) return undefined;
  const [{ account, currency }, { free }] = found;
  const amount = world.chance(0.8)
    ? Amount.of(Math.min(free, world.prng.between(1, 60)))
    : world.amountNear(free);
  return { account, currency, amount };
}

function byPayer(
  world: World,
  op: (drawMoney: Omit<Money, "account">, account: Id<"acct">) => WalkAction["op"],
): WalkAction | undefined {
  const found = drawMoney(world);
  if (found === undefined) return undefined;
  const { account, ...sum } = found;
  return world.by(account, op(sum, account));
}

/** Builds an action on a two-party hold. */
function holdAction(
  world: World,
  matches: (hold: Hold) => boolean,
  build: (id: Id<"hold">, hold: Hold, owner: Extract<Hold["owner"], { kind: "parties" }>) => WalkAction,
): WalkAction | undefined {
  const found = world.pickLikely(holds, (it) => it.owner.kind === "parties" && matches(it));
  if (found === undefined) return undefined;
  const [id, hold] = found;
  // Sometimes the pick is another kind of hold, and the operation must be refused.
  const owner =
    hold.owner.kind === "parties"
      ? hold.owner
      : ({ kind: "parties", releaser: hold.payer, payee: hold.payer } as const);
  return build(id, hold, owner);
}

function someCurrency(world: World): Entry<string, Currency> {
  return world.pickLikely(currencies, () => true) ?? world.pick(world.all(currencies));
}

function supplyOf(world: World, currency: string): number {
  return world.find(supplies, currency)?.supply ?? 0;
}

function attest(world: World): WalkAction {
  const [currency, { attestor }] = someCurrency(world);
  const supply = supplyOf(world, currency);
  const drawn = world.pick([supply + 1_000, supply + 1_000, supply + 50, supply, supply - 1]);
  const amount = world.chance(0.03) ? Amount.max : Math.min(Math.max(drawn, 0), Amount.max);
  const maxTerm = world.parameter("attestationMax");
  const until = world.chance(0.6) ? world.after(maxTerm) : world.deadline(maxTerm);
  return world.by(attestor, {
    kind: "currency.attest",
    currency,
    amount: Amount.of(amount),
    until,
    digest: world.digest(),
    ...(world.chance(0.3) && { dailyLimit: world.amountUpTo(600) }),
  });
}

function mint(world: World): WalkAction | undefined {
  const isBacked = (it: Currency, code: string) =>
    it.attestedUntil >= world.now && supplyOf(world, code) < it.attested;
  const found = world.pickLikely(currencies, isBacked);
  if (found === undefined) return undefined;
  const [currency, { issuer, attested: reserves }] = found;
  const supply = supplyOf(world, currency);
  const amount = world.chance(0.6) ? world.amountUpTo(300) : world.amountNear(Math.max(0, reserves - supply));
  // Makers need money for bonds.
  const to = world.chance(0.4) ? world.withRole("maker") : world.anyParticipant();
  if (world.chance(0.8)) return world.by(issuer, { kind: "currency.mint", currency, to, amount });
  const id = world.chance(0.3) ? ZERO_DIGEST : world.digest();
  return world.by(issuer, {
    kind: "currency.mint",
    currency,
    to,
    amount,
    credit: { id, payer: world.digest() },
  });
}

const LOCK = ZERO_DIGEST;

/** Acts on a hold that is usually a redemption, and usually locked or unlocked as asked. */
function byIssuer(world: World, isLocked: boolean, build: (hold: Id<"hold">) => Op): WalkAction | undefined {
  const found = world.pickLikely(
    holds,
    (it) => it.owner.kind === "redemption" && (it.owner.lock !== undefined) === isLocked,
  );
  if (found === undefined) return undefined;
  const [hold, { owner, payer }] = found;
  return world.by(owner.kind === "redemption" ? owner.issuer : payer, build(hold));
}

/** Sometimes pays the community fund, so that it has money to spend. */
function receiver(world: World, from: Id<"acct">): Id<"acct"> {
  const fund = world.chance(0.15) ? world.find(chainSpace, SINGLETON_KEY)?.fund : undefined;
  return fund ?? world.otherThan(from);
}

export const paymentActions: ActionTable<keyof (typeof paymentsModule)["operations"]> = {
  "currency.attest": [2, attest],
  "currency.mint": [4, mint],
  "currency.approve": [
    1,
    (world) => {
      const [currency, { attestor }] = someCurrency(world);
      const payment = { currency, to: world.anyParticipant(), amount: world.amountUpTo(300) };
      return world.by(attestor, { kind: "currency.approve", ...payment, credit: ZERO_DIGEST });
    },
  ],
  "currency.setMinimum": [
    2,
    (world) => {
      const [currency, { issuer }] = someCurrency(world);
      return world.by(issuer, { kind: "currency.setMinimum", currency, amount: world.amountUpTo(10) });
    },
  ],
  "currency.burn": [
    1,
    (world) => {
      const isIssuer = (id: Id<"acct">) => world.all(currencies).some(([, it]) => isSame(it.issuer, id));
      const found = drawMoney(world, (balance, id) => canSpend(balance) && isIssuer(id));
      if (found === undefined) return undefined;
      const { account, ...sum } = found;
      return world.by(account, { kind: "currency.burn", ...sum });
    },
  ],
  "currency.lock": [
    2,
    (world) => byIssuer(world, false, (hold) => ({ kind: "currency.lock", hold, lock: LOCK })),
  ],
  "currency.honour": [2, (world) => byIssuer(world, true, (hold) => ({ kind: "currency.honour", hold }))],
  "currency.refund": [
    1,
    (world) => {
      const isLocked = world.chance(0.5);
      const lock = isLocked ? LOCK : undefined;
      return byIssuer(world, isLocked, (hold) => ({ kind: "currency.refund", hold, lock }));
    },
  ],
  "pay.transfer": [
    4,
    (world) => byPayer(world, (sum, from) => ({ kind: "pay.transfer", to: receiver(world, from), ...sum })),
  ],
  "pay.hold": [
    5,
    (world) =>
      byPayer(world, (sum, payer) => ({
        kind: "pay.hold",
        ...sum,
        releaser: world.chance(0.3) ? payer : world.anyParticipant(),
        payee: world.otherThan(payer),
        until: world.deadline(world.parameter("holdMax")),
      })),
  ],
  "pay.post": [
    4,
    (world) => {
      // Sometimes try an expired hold whose timer has not run yet.
      const isExpired = world.chance(0.25);
      return holdAction(
        world,
        ({ until }) => until !== undefined && world.now > until === isExpired,
        (hold, { left }, { releaser }) =>
          world.by(releaser, { kind: "pay.post", hold, amount: world.amountNear(left) }),
      );
    },
  ],
  "pay.cap": [0.1, (world) => world.by(world.anyParticipant(), { kind: "pay.cap", cost: undefined })],
  "pay.void": [
    2,
    (world) =>
      holdAction(
        world,
        () => true,
        (hold, { payer, until }, { releaser, payee }) => {
          const isDue = until !== undefined && world.now > until;
          return world.by(isDue || world.chance(0.1) ? payer : world.pick([releaser, payee]), {
            kind: "pay.void",
            hold,
          });
        },
      ),
  ],
  "pay.redeem": [
    2,
    (world) => byPayer(world, (sum) => ({ kind: "pay.redeem", ...sum, payout: world.digest() })),
  ],
  "pay.freeze": [
    1,
    (world) => {
      const [currency, { issuer }] = someCurrency(world);
      const unfrozen = world.pickLikely(balances, (it) => it.frozen === undefined);
      const account =
        unfrozen !== undefined && world.chance(0.8) ? unfrozen[0].account : world.anyParticipant();
      return world.by(issuer, { kind: "pay.freeze", currency, account, order: world.digest() });
    },
  ],
  "pay.unfreeze": [
    2,
    (world) => {
      const found = world.pickLikely(balances, (it) => it.frozen !== undefined);
      if (found === undefined) return undefined;
      const [{ account, currency }] = found;
      const issuer = world.find(currencies, currency)?.issuer ?? account;
      return world.by(issuer, { kind: "pay.unfreeze", currency, account });
    },
  ],
};
