/** The remanufacture demo follows one pump impeller from its first sale into the material of a new one. */

import { op, TransactionError } from "@touchmark/client";
import { readAllBytes } from "@touchmark/client/files";
import { recycledShareText } from "@touchmark/client/light";
import { formatMeasurement, parseMeasurement } from "@touchmark/client/text";
import { Amount, DAY, Duration, type Id, idToText, Quantity } from "@touchmark/core";
import { type CoreCharge, lots, unhonouredWarranties } from "@touchmark/state";
import { grantRemanufacture, type PublishedDesign } from "@touchmark/tasks/designs";
import { documentDigest, fetchFile } from "@touchmark/tasks/files";
import { readBalances } from "@touchmark/tasks/payments";
import { acceptLot, createLot, mergeLots, transferLot } from "@touchmark/tasks/production";
import {
  answerWarrantyClaim,
  createWarrantyClaim,
  declareServicePlan,
  disputeWarrantyAnswer,
  laterLifeOf,
  recycleUnit,
  refundCoreDeposit,
  remanufactureUnit,
  resolveCoreDeposit,
  returnCore,
  ruleOnWarrantyClaim,
} from "@touchmark/tasks/service";
import { acceptUnit, transferUnit } from "@touchmark/tasks/units";
import { apiUrl, CURRENCY } from "../devnet-home.ts";
import { MATERIAL } from "../equipment.ts";
import { giveMoney } from "../faucet.ts";
import { type Demo, formatCents, mismatchError } from "./demo.ts";
import { equipMaker, makeStock, PRODUCT_MEASUREMENTS, publishProduct } from "./products.ts";

const PRICES = {
  new: 4_000,
  core: 500,
  remanufactured: 2_500,
  deposit: 1_000,
  royalty: 150,
  arbiterFee: 200,
};
const PARTIES = ["noor", "mia", "otto", "carol", "arbiter"] as const;
const WARRANTY = Duration.of(730n * DAY);
const OFFER_TERM = Duration.of(DAY);
const BATCH = 3;

function euros(cents: number) {
  return { currency: CURRENCY, amount: Amount.of(cents) };
}

function expectEqual(label: string, actual: unknown, expected: unknown): void {
  if (actual !== expected) throw mismatchError(`${label} is ${actual}, expected ${expected}`);
}

/** Proven balances, with held money left out. */
function balancesOf({ actors }: Demo): Promise<readonly number[]> {
  const freeOf = async (name: string) =>
    (await readBalances(await actors.as(name))).find((it) => it.currency === CURRENCY)?.free ?? 0;
  return Promise.all(PARTIES.map(freeOf));
}

async function sell(
  { actors }: Demo,
  unit: Id<"unit">,
  from: string,
  to: string,
  cents: number,
  coreCharge?: CoreCharge,
): Promise<void> {
  const price = cents === 0 ? undefined : euros(cents);
  await transferUnit(await actors.as(from), {
    unit,
    to: actors.account(to),
    price,
    coreDeposit: coreCharge && { amount: coreCharge.amount, currency: coreCharge.currency },
    coreTerm: coreCharge?.term,
    expires: OFFER_TERM,
  });
  await acceptUnit(await actors.as(to), { unit });
}

export async function runRemanufactureDemo(demo: Demo): Promise<void> {
  const { actors, out } = demo;
  out.note(
    "",
    "== Remanufacture ==",
    "Noor publishes a pump impeller with a two-year warranty, and Mia makes three from 60g of PLA.",
  );
  const [design] = await Promise.all([
    publishProduct(actors, { title: "Pump impeller", designer: "noor", policy: "licensed" }),
    giveMoney(actors, [actors.account("otto"), actors.account("carol")], Amount.of(10_000)),
    equipMaker(actors, "otto"),
  ]);
  const [before] = await Promise.all([
    balancesOf(demo),
    declareServicePlan(await actors.as("noor"), { version: design.version, warranty: WARRANTY }),
  ]);
  const [worn, spare] = (await makeStock(actors, design, { qty: BATCH })).units;
  if (worn === undefined || spare === undefined) throw mismatchError("the job made too few units");
  await Promise.all([
    sell(demo, worn, "mia", "carol", PRICES.new),
    sell(demo, spare, "mia", "otto", PRICES.core),
  ]);
  out.note(
    `Carol buys one for ${formatCents(PRICES.new)}, which starts Mia's warranty. Otto buys another for ${formatCents(PRICES.core)}.`,
  );
  await remanufacture(demo, design, spare);
  await exchange(demo, spare, worn);
  const [, made] = await Promise.all([claim(demo, spare), recycle(demo, design, worn)]);
  await checkBalances(demo, before);
  out.note(
    "",
    "Passports:",
    ...[spare, made].map((it) => `  ${apiUrl(actors.devnet, 0)}/p/${idToText("unit", it)}`),
  );
}

async function remanufacture(
  { actors, out }: Demo,
  { version, file }: PublishedDesign,
  unit: Id<"unit">,
): Promise<void> {
  const [noor, otto, { gauge }] = await Promise.all([
    actors.as("noor"),
    actors.as("otto"),
    equipMaker(actors, "otto"),
  ]);
  const terms = {
    quota: 1,
    period: Duration.of(30n * DAY),
    royalty: Amount.of(PRICES.royalty),
    validFor: WARRANTY,
  };
  await grantRemanufacture(noor, { version, grantee: actors.account("otto"), ...terms });
  const work = {
    unit,
    instrument: gauge,
    measurements: PRODUCT_MEASUREMENTS,
    arbiterFee: euros(PRICES.arbiterFee),
  };
  await Promise.all([
    fetchFile(otto, { file, save: async (plaintext) => void (await readAllBytes(plaintext)) }),
    remanufactureUnit(otto, work),
  ]);
  const { label, warranties } = await laterLifeOf(otto, unit);
  expectEqual("the label", label, "remanufactured");
  expectEqual(
    "the warranties",
    warranties.map((it) => `${it.warrantor} ${it.until - it.from}`).join(),
    `otto ${WARRANTY}`,
  );
  out.note(
    "",
    "Noor licenses Otto to remanufacture one impeller a month, and Otto decrypts its design file.",
    `Otto's impeller passes the original tolerances. Otto pays ${formatCents(PRICES.royalty)}, and owes a new warranty in place of Mia's.`,
  );
}

async function exchange(demo: Demo, sold: Id<"unit">, core: Id<"unit">): Promise<void> {
  const { actors, out } = demo;
  const [carol, otto] = await Promise.all([actors.as("carol"), actors.as("otto")]);
  await sell(demo, sold, "otto", "carol", PRICES.remanufactured, {
    ...euros(PRICES.deposit),
    term: Duration.of(90n * DAY),
  });
  const { id: deposit, record } = await resolveCoreDeposit(carol, idToText("unit", sold));
  expectEqual("the deposit", `${record.status} ${record.amount}`, `HELD ${PRICES.deposit}`);
  await returnCore(carol, { deposit, core });
  await refundCoreDeposit(otto, { deposit });
  out.note(
    "",
    `Carol buys it for ${formatCents(PRICES.remanufactured)} and a core deposit of ${formatCents(PRICES.deposit)}.`,
    "She returns her worn impeller as the core, and Otto refunds the deposit.",
  );
}

async function claim({ actors, out }: Demo, unit: Id<"unit">): Promise<void> {
  const [carol, otto, arbiter] = await Promise.all([
    actors.as("carol"),
    actors.as("otto"),
    actors.as("arbiter"),
  ]);
  const before = (await carol.get(unhonouredWarranties, actors.account("otto"))) ?? 0;
  const { claim: id } = await createWarrantyClaim(carol, {
    unit,
    note: "A vane broke after a week.",
  });
  await answerWarrantyClaim(otto, { claim: id, answer: "reject", note: "The pump ran dry." });
  await disputeWarrantyAnswer(carol, { claim: id });
  await ruleOnWarrantyClaim(arbiter, {
    claim: id,
    decision: "uphold",
    note: "The vane had an old crack.",
  });
  const [warranty] = (await laterLifeOf(arbiter, unit)).warranties;
  expectEqual("Otto's count of unhonoured warranties", warranty?.warrantorUnhonoured, before + 1);
  out.note(
    "",
    `A vane breaks. Otto rejects Carol's claim, and the arbiter upholds it. Otto pays the fee of ${formatCents(PRICES.arbiterFee)}, and the passport shows the unhonoured warranty.`,
  );
}

/** Returns a new unit that contains the recycled material. */
async function recycle(demo: Demo, design: PublishedDesign, unit: Id<"unit">): Promise<Id<"unit">> {
  const { actors, out } = demo;
  const [sue, mia] = await Promise.all([actors.as("sue"), actors.as("mia")]);
  const [{ lot: virgin }] = await Promise.all([
    createLot(sue, { material: MATERIAL, quantity: parseMeasurement("30g"), programme: "none" }),
    sell(demo, unit, "otto", "sue", 0),
  ]);
  // The task would refuse this before signing, so the demo sends the operation itself.
  const wholeBatch = { class: MATERIAL, in: "mg", quantity: Quantity.of(BATCH * 20_000) };
  const cheat = op("unit.recycle", { unit, yields: [wholeBatch], digest: await documentDigest(undefined) });
  const outcome = await sue
    .submit("demo.recycle", cheat, () => cheat)
    .then(
      () => "ok",
      (error: unknown) => (error instanceof TransactionError ? error.outcome.code : Promise.reject(error)),
    );
  expectEqual("the outcome of recycling one unit into the whole batch", outcome, "YIELD_EXCEEDS_SHARE");
  const recycled = await recycleUnit(sue, {
    unit,
    yields: [{ name: MATERIAL, measurement: parseMeasurement("19g") }],
  });
  const { lot } = await mergeLots(sue, { lots: [...recycled.lots, virgin] });
  await transferLot(sue, { lot, to: actors.account("mia"), expires: OFFER_TERM });
  await acceptLot(mia, { lot });
  const { left, unit: measure } = await mia.require(lots, lot);
  const [made] = (await makeStock(actors, design, { lots: [lot] })).units;
  if (made === undefined) throw mismatchError("the job made no unit");
  const content = (await laterLifeOf(mia, made)).recycledContent.map(recycledShareText).join();
  // 19g of 49g is 38.7755%.
  expectEqual("the recycled content", content, `38.77% recycled ${MATERIAL}`);
  out.note(
    "",
    "The core is too worn, so Otto gives it to Sue. The ledger refuses her claim to the batch's 60g: the unit's share is 20g.",
    `Sue recovers 19g, and adds new PLA to make ${formatMeasurement(left, measure)}. Mia's next impeller is ${content}.`,
  );
  return made;
}

async function checkBalances(demo: Demo, before: readonly number[]): Promise<void> {
  const { core, remanufactured, royalty, arbiterFee } = PRICES;
  const expected = {
    noor: royalty,
    mia: PRICES.new + core,
    otto: remanufactured - core - royalty - arbiterFee,
    carol: -PRICES.new - remanufactured,
    arbiter: arbiterFee,
  };
  const after = await balancesOf(demo);
  const rows = PARTIES.map((name, at) => {
    const change = (after[at] ?? 0) - (before[at] ?? 0);
    expectEqual(`the change in ${name}'s balance`, change, expected[name]);
    return { participant: name, change: `${change < 0 ? "-" : "+"}${formatCents(Math.abs(change))}` };
  });
  demo.out.note("", "The proven balances changed as calculated, and the changes sum to zero:", "");
  demo.out.list(["participant", "change"], rows, "");
}
