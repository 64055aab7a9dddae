/** FI-4, FI-5, FI-14: the supply-chain finance demo. Alice buys from Otto, whose suppliers are Bob, Carol and Dave. */

import { op } from "@touchmark/client";
import { Amount, DAY, Duration, type Id, SECOND } from "@touchmark/core";
import { invoices, orderOutcomes, receivables } from "@touchmark/state";
import {
  acceptAdvance,
  acceptReceivable,
  createAdvance,
  pledgeReceivable,
  sellReceivable,
  transferReceivable,
} from "@touchmark/tasks/finance";
import { payInvoice } from "@touchmark/tasks/invoices";
import { acceptOrder, createOrder } from "@touchmark/tasks/trade";
import type { Actors } from "../actors.ts";
import { watchBalances } from "../demos/balances.ts";
import {
  type Demo,
  expectEqual,
  expectRefusal,
  formatCents,
  itemOf,
  mismatchError,
  POLL_MS,
  sendUnchecked,
} from "../demos/demo.ts";
import { equipMaker, publishProduct } from "../demos/products.ts";
import { fulfilOrder } from "../demos/steps.ts";
import { CURRENCY } from "../devnet-home.ts";
import { fund } from "../faucet.ts";

const UNIT_PRICE = Amount.of(50_000);
const ROYALTY = Amount.of(500);
const STARTING_BALANCE = 300_000;
const NET_60 = Duration.of(60n * DAY);
const BPS = 10_000;
/** What Otto, Bob and Carol each pass on to their supplier. */
const TIERS = { bob: Amount.of(40_000), carol: Amount.of(15_001), dave: Amount.of(4_550) } as const;
const DISCOUNT = 1_200;
const LOAN = { price: Amount.of(20_000), repayment: Amount.of(20_400) } as const;
const ADVANCE = { amount: Amount.of(30_000), repayment: Amount.of(30_600) } as const;

const PEOPLE = ["alice", "otto", "bob", "carol", "dave", "financier"] as const;
type Person = (typeof PEOPLE)[number];
type Gains = Readonly<Partial<Record<Person, number>>>;

/** Runs a part of the story, and checks that it changed exactly these balances. */
async function chapter<T>(
  { actors, out }: Demo,
  title: string,
  expected: Gains,
  act: () => Promise<T>,
): Promise<T> {
  out.note("", title);
  const watch = await watchBalances(actors, PEOPLE, { withHeld: true });
  const result = await act();
  const changes = await watch.changes();
  for (const name of PEOPLE) {
    const gain = changes[name] ?? 0;
    expectEqual(`the change of ${name}'s balance`, gain, expected[name] ?? 0);
    const text = `${gain < 0 ? "-" : "+"}${formatCents(Math.abs(gain))}`;
    if (gain !== 0) out.note(`    ${name.padEnd(10)}${text.padStart(14)}`);
  }
  return result;
}

async function order(
  actors: Actors,
  version: Id<"vers">,
  quantity: number,
  paymentPeriod?: Duration,
): Promise<Id<"ordr">> {
  const deal = {
    version,
    quantity,
    maker: actors.account("otto"),
    currency: CURRENCY,
    unitPrice: UNIT_PRICE,
  };
  const { order: id } = await createOrder(await actors.as("alice"), { ...deal, terms: { paymentPeriod } });
  await acceptOrder(await actors.as("otto"), { order: id });
  return id;
}

/** Makes and delivers the units. Returns the invoice that the proven outcome names, if any. */
async function fulfil(actors: Actors, id: Id<"ordr">): Promise<Id<"inv"> | undefined> {
  await fulfilOrder(actors, id, "otto", "alice");
  const outcome = await (await actors.as("alice")).get(orderOutcomes, id);
  if (outcome?.kind !== "settled") throw mismatchError("the order did not settle");
  return outcome.invoice;
}

async function pass(
  actors: Actors,
  from: Person,
  to: Person,
  offer: {
    readonly receivable: Id<"rcv">;
    readonly amount?: Amount;
    readonly price?: Amount;
    /** Makes the offer a pledge. */
    readonly repayment?: Amount;
    readonly recourse?: boolean;
  },
): Promise<Id<"rcv">> {
  const seller = await actors.as(from);
  const { price, repayment } = offer;
  const input = { ...offer, to: actors.account(to) };
  const makeOffer = () => {
    if (price === undefined) return transferReceivable(seller, input);
    if (repayment === undefined) return sellReceivable(seller, { ...input, price });
    return pledgeReceivable(seller, { ...input, loan: price, repayment });
  };
  const offered = await makeOffer();
  await acceptReceivable(await actors.as(to), offered);
  return offered.receivable;
}

async function tryTwice(demo: Demo, sold: Id<"rcv">, pledged: Id<"rcv">): Promise<void> {
  const { actors } = demo;
  const until = (await actors.as("otto")).after(DAY);
  const terms = {
    amount: LOAN.repayment,
    price: LOAN.price,
    repayment: undefined,
    hasRecourse: false,
    until,
  };
  const sale = { ...terms, to: actors.account("dave") };
  const pledge = { ...terms, ...LOAN, to: actors.account("financier") };
  const attempts = [
    ["otto", "Otto sells his part again", { ...sale, receivable: sold }, "NOT_YOURS"],
    ["otto", "Otto pledges the part he sold", { ...pledge, receivable: sold }, "NOT_YOURS"],
    ["bob", "Bob sells the part he pledged", { ...sale, receivable: pledged }, "RECEIVABLE_PLEDGED"],
    ["bob", "Bob pledges it again", { ...pledge, receivable: pledged }, "RECEIVABLE_PLEDGED"],
  ] as const;
  await Promise.all(
    attempts.map(async ([by, attempt, fields, code]) =>
      expectRefusal(
        demo,
        code,
        `    ${attempt}`,
        sendUnchecked(await actors.as(by), op("receivable.offer", fields)),
      ),
    ),
  );
}

/** `face` is what the demo expects the invoice to be worth. */
async function tradeInvoice(demo: Demo, invoice: Id<"inv">, face: number): Promise<void> {
  const { actors } = demo;
  const [alice, otto] = await Promise.all([actors.as("alice"), actors.as("otto")]);
  const receivable = itemOf((await otto.require(invoices, invoice)).receivables);
  expectEqual("Otto's receivable", (await otto.require(receivables, receivable)).amount, face);
  const [bobs, carols, daves] = Object.values(TIERS).map(formatCents);
  const tiers = `Otto pays Bob with ${bobs} of the invoice. Bob passes ${carols} to Carol, and Carol ${daves} to Dave.`;
  const bob = await chapter(demo, tiers, {}, async () => {
    const first = await pass(actors, "otto", "bob", { receivable, amount: TIERS.bob });
    const second = await pass(actors, "bob", "carol", { receivable: first, amount: TIERS.carol });
    await pass(actors, "carol", "dave", { receivable: second, amount: TIERS.dave });
    return first;
  });
  const rest = face - TIERS.bob;
  const price = Amount.of(rest - DISCOUNT);
  const financed = { otto: price, bob: LOAN.price, financier: -price - LOAN.price };
  await chapter(
    demo,
    `Otto sells his remaining ${formatCents(rest)} to the financier, and Bob pledges his part.`,
    financed,
    () =>
      Promise.all([
        pass(actors, "otto", "financier", { receivable, price, recourse: true }),
        pass(actors, "bob", "financier", { receivable: bob, ...LOAN }),
      ]),
  );
  await chapter(demo, "Both try to raise money on the same parts twice.", {}, () =>
    tryTwice(demo, receivable, bob),
  );
  const payouts = {
    alice: -face,
    financier: rest + LOAN.repayment,
    bob: TIERS.bob - TIERS.carol - LOAN.repayment,
    carol: TIERS.carol - TIERS.dave,
    dave: TIERS.dave,
  };
  await chapter(demo, "Alice makes one payment, which reaches every holder.", payouts, () =>
    payInvoice(alice, { invoice }),
  );
}

export async function runChainFinanceDemo(demo: Demo): Promise<void> {
  const { actors, out } = demo;
  out.note(
    "",
    "== Supply-chain finance ==",
    `Alice buys gearbox housings from Otto at ${formatCents(UNIT_PRICE)} each.`,
  );
  const [{ version }, alice] = await Promise.all([
    publishProduct(actors, { title: "Gearbox housing", price: ROYALTY }),
    actors.as("alice"),
    equipMaker(actors, "otto"),
    fund(actors, ["alice", "otto", "financier"], STARTING_BALANCE),
  ]);
  const dues = ROYALTY + (UNIT_PRICE * (await alice.parameter("fundBps"))) / BPS;
  const share = UNIT_PRICE - dues;
  const placing =
    "She orders two on net 60 terms and one through escrow, against which Otto takes an advance.";
  const [onCredit, inEscrow] = await chapter(
    demo,
    placing,
    { otto: ADVANCE.amount, financier: -ADVANCE.amount },
    async () => {
      const ids = await Promise.all([order(actors, version, 2, NET_60), order(actors, version, 1)]);
      const request = { order: ids[1], financier: actors.account("financier"), ...ADVANCE };
      await acceptAdvance(
        await actors.as("financier"),
        await createAdvance(await actors.as("otto"), request),
      );
      return ids;
    },
  );
  const settled = {
    alice: -UNIT_PRICE - 2 * dues,
    otto: share - ADVANCE.repayment,
    financier: ADVANCE.repayment,
  };
  const delivery = `Otto delivers. The escrow repays the advance first, and the other order becomes an invoice of ${formatCents(2 * share)}.`;
  const invoice = await chapter(demo, delivery, settled, async () => {
    await fulfil(actors, inEscrow);
    return await fulfil(actors, onCredit);
  });
  if (invoice === undefined) throw mismatchError("the order with payment terms issued no invoice");
  await tradeInvoice(demo, invoice, 2 * share);
  const debit =
    "Alice orders one more, payable in one second, and does nothing. The ledger debits her at maturity.";
  await chapter(demo, debit, { alice: -UNIT_PRICE, otto: share }, async () => {
    const last = await fulfil(actors, await order(actors, version, 1, SECOND));
    while (last !== undefined && (await alice.require(invoices, last)).status === "OPEN") {
      await alice.sleep(POLL_MS);
    }
  });
  out.note("", "Every balance was read with a proof, and changed by exactly the expected amount.");
}
