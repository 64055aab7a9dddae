/** The remanufacture demo follows one pump impeller from its first sale into the material of a new one. */

import { op } from "@touchmark/client";
import { recycledShareText } from "@touchmark/client/light";
import { formatMeasurement, parseMeasurement } from "@touchmark/client/text";
import { Amount, DAY, Duration, type Id, idToText, Quantity } from "@touchmark/core";
import { lots, unhonouredWarranties } from "@touchmark/state";
import type { PublishedDesign } from "@touchmark/tasks/designs";
import { participantName } from "@touchmark/tasks/internal";
import { documentDigest } from "@touchmark/tasks/internal/files";
import {
  grantRemanufacture,
  recycleUnit,
  refundCoreDeposit,
  remanufactureUnit,
  resolveCoreDeposit,
  returnCore,
} from "@touchmark/tasks/internal/remanufacture";
import {
  answerWarrantyClaim,
  createWarrantyClaim,
  declareServicePlan,
  disputeWarrantyAnswer,
  laterLifeOf,
  ruleOnWarrantyClaim,
} from "@touchmark/tasks/internal/service";
import { createLot, mergeLots } from "@touchmark/tasks/production";
import { watchBalances } from "../demos/balances.ts";
import { type Demo, expectEqual, expectRefusal, formatCents, itemOf, sendUnchecked } from "../demos/demo.ts";
import { equipMaker, makeStock, PRODUCT_MEASUREMENTS, publishProduct } from "../demos/products.ts";
import { decryptFile, sellUnit } from "../demos/steps.ts";
import { CURRENCY, webUrl } from "../devnet-home.ts";
import { handOverLot, MATERIAL } from "../equipment.ts";
import { fund } from "../faucet.ts";

const PRICES = {
  new: 4_000,
  core: 500,
  remanufactured: 2_500,
  deposit: 1_000,
  royalty: 150,
  arbiterFee: 500,
};
const EXPECTED = {
  noor: [PRICES.royalty, "royalty"],
  mia: [PRICES.new + PRICES.core, "two sales"],
  otto: [
    PRICES.remanufactured - PRICES.core - PRICES.royalty - PRICES.arbiterFee,
    "one sale, less its costs",
  ],
  carol: [-PRICES.new - PRICES.remanufactured, "two purchases"],
  arbiter: [PRICES.arbiterFee, "fee"],
} as const;
const WARRANTY = Duration.of(730n * DAY);
const BATCH = 3;

function euros(cents: number) {
  return { currency: CURRENCY, amount: Amount.of(cents) };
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
    fund(actors, ["otto", "carol"], 10_000),
    equipMaker(actors, "otto"),
  ]);
  const [balances] = await Promise.all([
    watchBalances(actors, Object.keys(EXPECTED)),
    declareServicePlan(await actors.as("noor"), { version: design.version, warranty: WARRANTY }),
  ]);

  const { units } = await makeStock(actors, design, { quantity: BATCH });
  const worn = itemOf(units, 0);
  const spare = itemOf(units, 1);
  await Promise.all([
    sellUnit(actors, worn, "mia", "carol", { price: euros(PRICES.new) }),
    sellUnit(actors, spare, "mia", "otto", { price: euros(PRICES.core) }),
  ]);
  out.note(
    `Carol buys one for ${formatCents(PRICES.new)}, which starts Mia's warranty. Otto buys another for ${formatCents(PRICES.core)}.`,
  );

  await remanufacture(demo, design, spare);
  await exchange(demo, spare, worn);
  const [, made] = await Promise.all([claim(demo, spare), recycle(demo, design, worn)]);

  await balances.check(out, EXPECTED);
  out.note(
    "",
    "Passports:",
    ...[spare, made].map((it) => `  ${webUrl(actors.devnet, 0)}/p/${idToText("unit", it)}`),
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
  await Promise.all([decryptFile(otto, file), remanufactureUnit(otto, work)]);

  const { label, warranties } = await laterLifeOf(otto, unit);
  expectEqual("the label", label, "remanufactured");
  expectEqual(
    "the warranties",
    warranties.map((it) => `${it.warrantor} ${it.until - it.from}`).join(),
    `${await participantName(otto, await otto.me())} ${WARRANTY}`,
  );

  out.note(
    "",
    "Noor licenses Otto to remanufacture one impeller a month, and Otto decrypts its design file.",
    `Otto's impeller passes the original tolerances. Otto pays ${formatCents(PRICES.royalty)}, and owes a new warranty in place of Mia's.`,
  );
}

async function exchange({ actors, out }: Demo, sold: Id<"unit">, core: Id<"unit">): Promise<void> {
  const [carol, otto] = await Promise.all([actors.as("carol"), actors.as("otto")]);
  await sellUnit(actors, sold, "otto", "carol", {
    price: euros(PRICES.remanufactured),
    coreDeposit: euros(PRICES.deposit),
    coreTerm: Duration.of(90n * DAY),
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

  const { claim: id } = await createWarrantyClaim(carol, { unit, note: "A vane broke after a week." });
  await answerWarrantyClaim(otto, { claim: id, answer: "reject", note: "The pump ran dry." });
  await disputeWarrantyAnswer(carol, { claim: id });
  await ruleOnWarrantyClaim(arbiter, { claim: id, decision: "uphold", reason: "The vane had an old crack." });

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
    sellUnit(actors, unit, "otto", "sue"),
  ]);

  const wholeBatch = { class: MATERIAL, in: "mg", quantity: Quantity.of(BATCH * 20_000) };
  const cheat = op("unit.recycle", { unit, yields: [wholeBatch], digest: await documentDigest(undefined) });
  const text =
    "The core is too worn, so Otto gives it to Sue. She claims the batch's 60g, but its share is 20g";
  await expectRefusal(demo, "YIELD_EXCEEDS_SHARE", text, sendUnchecked(sue, cheat));

  const recycled = await recycleUnit(sue, {
    unit,
    yields: [{ name: MATERIAL, measurement: parseMeasurement("19g") }],
  });
  const blend = await mergeLots(sue, { lots: [...recycled.lots, virgin] });
  const lot = await handOverLot(sue, mia, blend.lot);
  const { left, unit: measure } = await mia.require(lots, lot);

  const stock = await makeStock(actors, design, { lots: [lot] });
  const made = itemOf(stock.units);
  const { recycledContent } = await laterLifeOf(mia, made);
  const content = recycledContent.map(recycledShareText).join();
  // 19g of 49g is 38.7755%.
  expectEqual("the recycled content", content, `38.77% recycled ${MATERIAL}`);
  out.note(
    `Sue recovers 19g, and adds new PLA to make ${formatMeasurement(left, measure)}. Mia's next impeller is ${content}.`,
  );
  return made;
}
