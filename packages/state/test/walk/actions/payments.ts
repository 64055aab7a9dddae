import { Amount, type Id } from "@touchmark/core";
import { chainSpace } from "../../../src/engine/genesis.ts";
import type { paymentsModule } from "../../../src/modules/payments/module.ts";
import {
  type Balance,
  balances,
  type Currency,
  currencies,
  type Hold,
  holds,
} from "../../../src/records/payments.ts";
import { SINGLETON_KEY } from "../../../src/store/keyspace.ts";
import { type Deed, type Deeds, type Entry, isSame, type World } from "../world.ts";

interface Money {
  readonly account: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
}

function isRich({ free, frozen }: Balance): boolean {
  return free > 0 && frozen === undefined;
}

/** Some part of what somebody has: mostly little, so that money lasts. */
function money(
  world: World,
  suits: (balance: Balance, account: Id<"acct">) => boolean = isRich,
): Money | undefined {
  const found = world.mostly(balances, (balance, at) => suits(balance, at.account));
  if (found === undefined) return undefined;
  const [{ account, currency }, { free }] = found;
  const amount = world.chance(0.8)
    ? Amount.of(Math.min(free, world.prng.between(1, 60)))
    : world.amountNear(free);
  return { account, currency, amount };
}

function paid(
  world: World,
  op: (money: Omit<Money, "account">, account: Id<"acct">) => Deed["op"],
): Deed | undefined {
  const found = money(world);
  if (found === undefined) return undefined;
  const { account, ...sum } = found;
  return world.by(account, op(sum, account));
}

/** Of a hold between two parties: the deed of one of them. */
function ofHold(
  world: World,
  holdsFor: (hold: Hold) => boolean,
  deed: (id: Id<"hold">, hold: Hold, owner: Extract<Hold["owner"], { kind: "parties" }>) => Deed,
): Deed | undefined {
  const found = world.mostly(holds, (it) => it.owner.kind === "parties" && holdsFor(it));
  if (found === undefined) return undefined;
  const [id, hold] = found;
  // Whatever belongs to somebody else's rules is tried as well.
  const owner =
    hold.owner.kind === "parties"
      ? hold.owner
      : ({ kind: "parties", releaser: hold.payer, payee: hold.payer } as const);
  return deed(id, hold, owner);
}

function someCurrency(world: World): Entry<string, Currency> {
  return world.mostly(currencies, () => true) ?? world.pick(world.all(currencies));
}

function attested(world: World): Deed {
  const [currency, { attestor, supply }] = someCurrency(world);
  const drawn = world.pick([supply + 1_000, supply + 1_000, supply + 50, supply, supply - 1]);
  const amount = world.chance(0.03) ? Amount.max : Math.min(Math.max(drawn, 0), Amount.max);
  const longest = world.parameter("attestationMax");
  const until = world.chance(0.6) ? world.after(longest) : world.deadline(longest);
  return world.by(attestor, {
    kind: "currency.attest",
    currency,
    amount: Amount.of(amount),
    until,
    digest: world.digest(),
  });
}

function minted(world: World): Deed | undefined {
  const isBacked = (it: Currency) => it.attestedUntil >= world.now && it.supply < it.attested;
  const found = world.mostly(currencies, isBacked);
  if (found === undefined) return undefined;
  const [currency, { issuer, supply, attested: reserves }] = found;
  const amount = world.chance(0.6) ? world.amountTo(300) : world.amountNear(Math.max(0, reserves - supply));
  // Whoever makes things must be able to give a bond.
  const to = world.chance(0.4) ? world.withRole("maker") : world.anybody();
  return world.by(issuer, { kind: "currency.mint", currency, to, amount });
}

/** Now and then the fund, which has what it spends from somewhere. */
function receiver(world: World, from: Id<"acct">): Id<"acct"> {
  const fund = world.chance(0.15) ? world.find(chainSpace, SINGLETON_KEY)?.fund : undefined;
  return fund ?? world.otherThan(from);
}

/** Money: attested, minted, burned, moved, held, posted, redeemed, frozen. */
export const paymentsDeeds: Deeds<keyof (typeof paymentsModule)["operations"]> = {
  "currency.attest": [2, attested],
  "currency.mint": [4, minted],
  "currency.burn": [
    1,
    (world) => {
      const isIssuer = (id: Id<"acct">) => world.all(currencies).some(([, it]) => isSame(it.issuer, id));
      const found = money(world, (balance, id) => isRich(balance) && isIssuer(id));
      if (found === undefined) return undefined;
      const { account, ...sum } = found;
      return world.by(account, { kind: "currency.burn", ...sum });
    },
  ],
  "currency.honour": [
    2,
    (world) => {
      const found = world.mostly(holds, (it) => it.owner.kind === "redemption");
      if (found === undefined) return undefined;
      const [hold, { owner, payer }] = found;
      return world.by(owner.kind === "redemption" ? owner.issuer : payer, { kind: "currency.honour", hold });
    },
  ],
  "pay.transfer": [
    4,
    (world) => paid(world, (sum, from) => ({ kind: "pay.transfer", to: receiver(world, from), ...sum })),
  ],
  "pay.hold": [
    5,
    (world) =>
      paid(world, (sum, payer) => ({
        kind: "pay.hold",
        ...sum,
        releaser: world.chance(0.3) ? payer : world.anybody(),
        payee: world.otherThan(payer),
        until: world.deadline(world.parameter("holdMax")),
      })),
  ],
  "pay.post": [
    4,
    (world) => {
      // One that is over, and whose timer has to wait, is tried too.
      const isOver = world.chance(0.25);
      return ofHold(
        world,
        ({ until }) => until !== undefined && world.now > until === isOver,
        (hold, { left }, { releaser }) =>
          world.by(releaser, { kind: "pay.post", hold, amount: world.amountNear(left) }),
      );
    },
  ],
  "pay.void": [
    2,
    (world) =>
      ofHold(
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
    (world) => paid(world, (sum) => ({ kind: "pay.redeem", ...sum, payout: world.digest() })),
  ],
  "pay.freeze": [
    1,
    (world) => {
      const [currency, { issuer }] = someCurrency(world);
      const held = world.mostly(balances, (it) => it.frozen === undefined);
      const account = held !== undefined && world.chance(0.8) ? held[0].account : world.anybody();
      return world.by(issuer, { kind: "pay.freeze", currency, account, order: world.digest() });
    },
  ],
  "pay.unfreeze": [
    2,
    (world) => {
      const found = world.mostly(balances, (it) => it.frozen !== undefined);
      if (found === undefined) return undefined;
      const [{ account, currency }] = found;
      const issuer = world.find(currencies, currency)?.issuer ?? account;
      return world.by(issuer, { kind: "pay.unfreeze", currency, account });
    },
  ],
};
