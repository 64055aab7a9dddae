/** A manufacturer and two suppliers trade in a private channel, and disclose one finished unit. */

import { randomBytes } from "node:crypto";
import { NodePassportSource, readDisclosure, reportOf } from "@touchmark/client/light";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, type Id } from "@touchmark/core";
import { channelPools } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { depositToChannel, disclose, linkClients, withdrawFromChannel } from "@touchmark/tasks/channels";
import { hashFile } from "@touchmark/tasks/internal/files";
import { createLot, inspectUnits } from "@touchmark/tasks/production";
import { acceptOrder, createOrder } from "@touchmark/tasks/trade";
import { installUnit, setNamingConsent } from "@touchmark/tasks/units";
import { type Actors, sampleFile } from "../actors.ts";
import { type BalanceWatch, watchBalances } from "../demos/balances.ts";
import { type Demo, formatCents, itemOf, mismatchError } from "../demos/demo.ts";
import { equipMaker, makeStock, PRODUCT_MEASUREMENTS, publishProduct } from "../demos/products.ts";
import { certifyUnits, fulfilOrder, sealUnits } from "../demos/steps.ts";
import { CHANNEL_NAME, CURRENCY } from "../devnet-home.ts";
import { appointAssessors, handOverLot, MATERIAL, setUpProgramme } from "../equipment.ts";
import { fund } from "../faucet.ts";

const MEMBERS = ["mia", "max", "sue"] as const;
type Member = (typeof MEMBERS)[number];

const GEARBOXES = 2;
const GEARBOX_PRICE = Amount.of(73_219);
const MATERIAL_PRICE = Amount.of(81_437);
/** Max's deposit covers the bond for his order. */
const DEPOSITS = { mia: 300_000, max: 50_000 } as const;
/** Round amounts, because main-chain validators see withdrawals and could infer the prices from exact ones. */
const WITHDRAWALS = { max: 100_000, sue: 50_000 } as const;
/** The expected changes of each member's balances, in cents, calculated by hand. */
const EXPECTED: Readonly<Record<Member, readonly [main: number, channel: number]>> = {
  mia: [-300_000, 72_125],
  max: [50_000, 96_438],
  sue: [50_000, 31_437],
};

/** The participants' clients on both chains. */
interface Chains {
  readonly id: Id<"chan">;
  readonly main: Actors;
  readonly channel: Actors;
}

async function openLinkedClient({ main, channel }: Chains, name: string): Promise<TaskClient> {
  return linkClients({ main: await main.as(name), channel: await channel.as(name) });
}

export async function runChannelDemo(demo: Demo): Promise<void> {
  const { actors: main, out } = demo;
  out.note(
    "",
    "== Private channel ==",
    `Mia, a manufacturer, and her suppliers Max and Sue run the channel "${CHANNEL_NAME}", with one node each.`,
  );

  const [channel] = await Promise.all([
    demo.channel.start(),
    fund(main, Object.keys(DEPOSITS), DEPOSITS.mia),
  ]);
  const chains = { id: demo.channel.id, main, channel };
  const watches = await Promise.all([main, channel].map((it) => watchBalances(it, MEMBERS)));

  await moveMoney(chains, depositToChannel, DEPOSITS);
  out.note(
    `Mia deposits ${formatCents(DEPOSITS.mia)} from the main chain, and Max ${formatCents(DEPOSITS.max)}.`,
  );

  const [gearbox, lot] = await Promise.all([buyGearboxes(channel), buyMaterial(channel)]);
  out.note(
    `In the channel, Mia buys ${GEARBOXES} gearboxes from Max at ${formatCents(GEARBOX_PRICE)} each,`,
    `and ${MATERIAL} from Sue for ${formatCents(MATERIAL_PRICE)}. The main chain sees neither purchase.`,
  );

  const unit = await buildWinch(channel, gearbox, lot);
  out.note("Mia builds a winch from them. It is inspected, certified and sealed.");

  await moveMoney(chains, withdrawFromChannel, WITHDRAWALS);
  out.note(
    `Max withdraws ${formatCents(WITHDRAWALS.max)} to the main chain, and Sue ${formatCents(WITHDRAWALS.sue)}.`,
    "",
  );

  await checkBalances(demo, chains, watches);
  await discloseWinch(demo, chains, unit);
}

async function moveMoney(
  chains: Chains,
  send: typeof depositToChannel,
  amounts: Partial<Record<Member, number>>,
): Promise<void> {
  const transfers = Object.entries(amounts).map(async ([name, amount]) => {
    const { status } = await send(await openLinkedClient(chains, name), {
      channel: chains.id,
      amount: Amount.of(amount),
      currency: CURRENCY,
    });
    if (status !== "DELIVERED") {
      throw mismatchError(`the transfer of ${name} is ${status}, expected DELIVERED`);
    }
  });
  await Promise.all(transfers);
}

/** Returns one of the gearboxes. */
async function buyGearboxes(actors: Actors): Promise<Id<"unit">> {
  const [mia, max, { version }] = await Promise.all([
    actors.as("mia"),
    actors.as("max"),
    publishProduct(actors, { title: "Planetary gearbox", designer: "mia" }),
    equipMaker(actors, "max"),
  ]);
  const text = `Confidential supply agreement ${randomBytes(8).toHex()}`;
  const { order } = await createOrder(mia, {
    version,
    maker: actors.account("max"),
    quantity: GEARBOXES,
    currency: CURRENCY,
    unitPrice: GEARBOX_PRICE,
    contract: await hashFile(sampleFile("agreement.txt", text)),
  });
  await acceptOrder(max, { order });
  return itemOf(await fulfilOrder(actors, order, "max", "mia"));
}

async function buyMaterial(actors: Actors): Promise<Id<"lot">> {
  const [sue, { standard }] = await Promise.all([actors.as("sue"), equipMaker(actors, "max")]);
  const programme = await setUpProgramme(actors, standard);
  await setNamingConsent(sue, {});
  const { lot } = await createLot(sue, { material: MATERIAL, quantity: parseMeasurement("40kg"), programme });
  return await handOverLot(sue, await actors.as("mia"), lot, { amount: MATERIAL_PRICE, currency: CURRENCY });
}

async function buildWinch(actors: Actors, gearbox: Id<"unit">, lot: Id<"lot">): Promise<Id<"unit">> {
  const [mia, design, { standard, gauge }] = await Promise.all([
    actors.as("mia"),
    publishProduct(actors, { title: "Winch", designer: "mia" }),
    equipMaker(actors, "mia"),
  ]);

  const { units, serials } = await makeStock(actors, design, { lots: [lot] });
  const unit = itemOf(units);
  await installUnit(mia, { unit: gearbox, into: unit, slot: "gearbox" });

  // A new part voids the earlier inspection.
  await inspectUnits(mia, { units, instrument: gauge, measurements: PRODUCT_MEASUREMENTS });
  await appointAssessors(actors, "mia", "certifier");
  await certifyUnits(actors, units, standard);
  await sealUnits(actors, units, serials.join());
  return unit;
}

async function checkBalances({ out, channel }: Demo, chains: Chains, watches: readonly BalanceWatch[]) {
  const changes = await Promise.all(watches.map((it) => it.changes()));
  const change = (name: Member, chain: number) => changes[chain]?.[name] ?? 0;
  const rows = MEMBERS.map((name) => ({
    member: name,
    "main chain": formatCents(change(name, 0)),
    channel: formatCents(change(name, 1)),
  }));
  out.list(["member", "main chain", "channel"], rows, "No members.");
  if (MEMBERS.some((name) => EXPECTED[name].some((amount, chain) => change(name, chain) !== amount))) {
    throw mismatchError("the balances differ from the expected amounts");
  }

  const sue = await chains.main.as("sue");
  const pool = await sue.get(channelPools, {
    channel: channel.id,
    currency: CURRENCY,
  });
  out.note("", `The main chain holds ${formatCents(pool?.amount ?? 0)} for the channel.`);
}

async function discloseWinch({ out }: Demo, chains: Chains, unit: Id<"unit">): Promise<void> {
  const subject = { kind: "unit", id: unit } as const;
  const { id, url } = await disclose(await openLinkedClient(chains, "mia"), {
    channel: chains.id,
    subject,
    title: "Winch",
  });
  const { api, light } = await chains.main.as("cy");
  const { name, result, vouchers, reasons } = reportOf(
    await readDisclosure(new NodePassportSource(api, light), id),
  );
  if (result !== "vouched") throw mismatchError(`the disclosed winch is ${result}: ${reasons.join(" ")}`);
  out.note(
    "Mia discloses the winch. Cy, a customer outside the channel, verifies it from the main chain's genesis:",
    `  ${name}, vouched for by ${vouchers}`,
    `  Passport: ${url}`,
    "",
    "To look inside the channel, try:",
    `  touchmark channel show ${CHANNEL_NAME} --as mia`,
    `  touchmark order list --channel ${CHANNEL_NAME} --as mia`,
  );
}
