/** A manufacturer and two suppliers trade in a private channel, and disclose one finished unit. */

import { randomBytes } from "node:crypto";
import { NodePassportSource, readDisclosure, reportOf } from "@touchmark/client/light";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, DAY, Duration, type Id } from "@touchmark/core";
import { balances, channelPools } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { createCertificate } from "@touchmark/tasks/certification";
import { depositToChannel, disclose, linkClients, withdrawFromChannel } from "@touchmark/tasks/channels";
import { hashFile } from "@touchmark/tasks/files";
import {
  acceptLot,
  createLot,
  finishJob,
  inspectUnits,
  startJob,
  transferLot,
} from "@touchmark/tasks/production";
import { acceptOrder, createOrder, receiveOrder, shipOrder } from "@touchmark/tasks/trade";
import { activateSeals, attachSeals, createSeals, installUnit } from "@touchmark/tasks/units";
import { type Actors, sampleFile } from "../actors.ts";
import { CHANNEL_NAME } from "../channel.ts";
import { CURRENCY } from "../devnet-home.ts";
import { chipsNamed, MATERIAL, setUpProgramme } from "../equipment.ts";
import { giveMoney } from "../faucet.ts";
import { type Demo, formatCents, mismatchError } from "./demo.ts";
import { equipMaker, makeStock, PRODUCT_MEASUREMENTS, publishProduct } from "./products.ts";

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

async function clientOf({ main, channel }: Chains, name: string): Promise<TaskClient> {
  return linkClients({ main: await main.as(name), channel: await channel.as(name) });
}

export async function runChannelDemo(demo: Demo): Promise<void> {
  const { actors: main, out } = demo;
  out.note(
    "",
    "== Private channel ==",
    `Mia, a manufacturer, and her suppliers Max and Sue run the channel "${CHANNEL_NAME}", with one node each.`,
  );
  const payers = Object.keys(DEPOSITS).map((it) => main.account(it));
  const [channel] = await Promise.all([
    demo.channel.start(),
    giveMoney(main, payers, Amount.of(DEPOSITS.mia)),
  ]);
  const chains = { id: demo.channel.id, main, channel };
  const before = await readBalances(chains);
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
  await checkBalances(demo, chains, before);
  await discloseWinch(demo, chains, unit);
}

async function moveMoney(
  chains: Chains,
  send: typeof depositToChannel,
  amounts: Partial<Record<Member, number>>,
): Promise<void> {
  const transfers = Object.entries(amounts).map(async ([name, amount]) => {
    const { status } = await send(await clientOf(chains, name), {
      channel: chains.id,
      amount: Amount.of(amount),
      currency: CURRENCY,
    });
    if (status !== "DELIVERED")
      throw mismatchError(`the transfer of ${name} is ${status}, expected DELIVERED`);
  });
  await Promise.all(transfers);
}

/** Returns one of the gearboxes. */
async function buyGearboxes(actors: Actors): Promise<Id<"unit">> {
  const [mia, max, { machine, lot }, { version }] = await Promise.all([
    actors.as("mia"),
    actors.as("max"),
    equipMaker(actors, "max"),
    publishProduct(actors, { title: "Planetary gearbox", designer: "mia" }),
  ]);
  const text = `Confidential supply agreement ${randomBytes(8).toString("hex")}`;
  const { order } = await createOrder(mia, {
    ...{
      version,
      maker: actors.account("max"),
      qty: GEARBOXES,
      currency: CURRENCY,
      unitPrice: GEARBOX_PRICE,
    },
    contract: await hashFile(sampleFile("agreement.txt", text)),
  });
  await acceptOrder(max, { order });
  const { job } = await startJob(max, {
    target: { order },
    machine,
    lots: [lot],
  });
  const [first] = (await finishJob(max, { job })).units;
  await shipOrder(max, { order });
  await receiveOrder(mia, { order });
  if (first === undefined) throw mismatchError("no gearbox was produced");
  return first.unit;
}

async function buyMaterial(actors: Actors): Promise<Id<"lot">> {
  const [sue, { standard }] = await Promise.all([actors.as("sue"), equipMaker(actors, "max")]);
  const programme = await setUpProgramme(actors, standard);
  const { lot } = await createLot(sue, {
    material: MATERIAL,
    quantity: parseMeasurement("40kg"),
    programme,
  });
  const price = { amount: MATERIAL_PRICE, currency: CURRENCY };
  await transferLot(sue, { lot, to: actors.account("mia"), price, expires: Duration.of(DAY) });
  await acceptLot(await actors.as("mia"), { lot });
  return lot;
}

async function buildWinch(actors: Actors, gearbox: Id<"unit">, lot: Id<"lot">): Promise<Id<"unit">> {
  const [mia, design, { standard, gauge }] = await Promise.all([
    actors.as("mia"),
    publishProduct(actors, { title: "Winch", designer: "mia" }),
    equipMaker(actors, "mia"),
  ]);
  const { units, serials } = await makeStock(actors, design, { lots: [lot] });
  const [unit] = units;
  if (unit === undefined) throw mismatchError("no winch was produced");
  await installUnit(mia, { unit: gearbox, into: unit, slot: "gearbox" });
  // A new part voids the earlier inspection.
  await inspectUnits(mia, { units, instrument: gauge, measurements: PRODUCT_MEASUREMENTS });
  await createCertificate(await actors.as("certifier"), {
    kind: "unit",
    subject: unit,
    standard,
    verdict: "pass",
  });
  const chips = await chipsNamed(actors, serials.join(), 1);
  await createSeals(await actors.as("sealer"), { chips });
  await attachSeals(mia, { units, chips, slot: "body" });
  await activateSeals(await actors.as("ivo"), { units, chips });
  return unit;
}

type Balances = Readonly<Record<string, readonly number[]>>;

/** Each member's proven balance on the main chain and in the channel. */
async function readBalances({ main, channel }: Chains): Promise<Balances> {
  const read = async (actors: Actors, name: string) =>
    (await (await actors.as(name)).get(balances, { account: actors.account(name), currency: CURRENCY }))
      ?.free ?? 0;
  const rows = MEMBERS.map(
    async (name) => [name, await Promise.all([read(main, name), read(channel, name)])] as const,
  );
  return Object.fromEntries(await Promise.all(rows));
}

async function checkBalances({ out, channel }: Demo, chains: Chains, before: Balances): Promise<void> {
  const after = await readBalances(chains);
  const change = (name: Member, chain: number) => (after[name]?.[chain] ?? 0) - (before[name]?.[chain] ?? 0);
  const rows = MEMBERS.map((name) => ({
    member: name,
    "main chain": formatCents(change(name, 0)),
    channel: formatCents(change(name, 1)),
  }));
  out.list(["member", "main chain", "channel"], rows, "No members.");
  if (MEMBERS.some((name) => EXPECTED[name].some((amount, chain) => change(name, chain) !== amount)))
    throw mismatchError("the balances differ from the expected amounts");
  const pool = await (await chains.main.as("sue")).get(channelPools, {
    channel: channel.id,
    currency: CURRENCY,
  });
  out.note("", `The main chain holds ${formatCents(pool?.amount ?? 0)} for the channel.`);
}

async function discloseWinch({ out }: Demo, chains: Chains, unit: Id<"unit">): Promise<void> {
  const subject = { kind: "unit", id: unit } as const;
  const { id, url } = await disclose(await clientOf(chains, "mia"), {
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
