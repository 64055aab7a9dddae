/** The recall demo. A supplier recalls one lot after splits and merges, and remedies the units. */
import { completionOf, getRecallProgress, listDiversions } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { verifyAuthenticity } from "@touchmark/client/light";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, DAY, equalBytes, type Id } from "@touchmark/core";
import { createLot, mergeLots, splitLot } from "@touchmark/tasks/production";
import { acceptRemedy, createRecall, offerRemedy, requestRefund } from "@touchmark/tasks/recalls";
import {
  acceptUnit,
  assignMarket,
  checkCode,
  createCodes,
  installUnit,
  transferUnit,
} from "@touchmark/tasks/units";
import { type Actors, sampleFile } from "../actors.ts";
import { watchBalances } from "../demos/balances.ts";
import { type Demo, expectEqual, formatCents, itemOf } from "../demos/demo.ts";
import { equipMaker, makeStock, publishProduct } from "../demos/products.ts";
import { sellUnit } from "../demos/steps.ts";
import { CURRENCY } from "../devnet-home.ts";
import { handOverLot, MATERIAL } from "../equipment.ts";
import { fund } from "../faucet.ts";

const REASON = "Damp filament: the part may crack. Stop using it.";
const REFUND = Amount.of(1_250);

type UnitName = "wheel A" | "wheel B" | "wheel C" | "wheel D" | "axle" | "trolley";
type Units = Readonly<Record<UnitName, Id<"unit">>>;

async function supplyLot(actors: Actors, quantity: string): Promise<Id<"lot">> {
  const [sue, mia] = await Promise.all([actors.as("sue"), actors.as("mia")]);
  const input = { material: MATERIAL, quantity: parseMeasurement(quantity), programme: "none" } as const;
  const created = await createLot(sue, input);
  return await handOverLot(sue, mia, created.lot);
}

/** Mia splits both lots and blends one part of each. The units use up the lots, apart from a small remainder. */
async function prepareLots(actors: Actors) {
  const mia = await actors.as("mia");
  const [damp, dry] = await Promise.all([supplyLot(actors, "50g"), supplyLot(actors, "120g")]);
  const split = async (lot: Id<"lot">, ...quantities: readonly string[]) =>
    (await splitLot(mia, { lot, quantities: quantities.map(parseMeasurement) })).lots;
  const [dampParts, dryParts] = await Promise.all([
    split(damp, "25g", "25g"),
    split(dry, "25g", "25g", "25g", "25g"),
  ]);
  const { lot: blend } = await mergeLots(mia, { lots: [itemOf(dampParts, 0), itemOf(dryParts, 0)] });
  return { damp, dampPart: itemOf(dampParts, 1), blend, dryParts: dryParts.slice(1) };
}

async function manufacture({
  actors,
  out,
}: Demo): Promise<{ readonly damp: Id<"lot">; readonly units: Units }> {
  const [{ damp, dampPart, blend, dryParts }, wheel, frame] = await Promise.all([
    prepareLots(actors),
    publishProduct(actors, { title: "Trolley wheel" }),
    publishProduct(actors, { title: "Trolley frame" }),
    equipMaker(actors, "mia"),
    fund(actors, ["sue"], REFUND),
  ]);
  out.note("Sue supplies two lots of PLA. Mia splits both, and blends a part of each.");

  const make = async (design: typeof wheel, lot: Id<"lot">, quantity = 1) =>
    (await makeStock(actors, design, { lots: [lot], quantity })).units;
  const [blended, ...singles] = await Promise.all([
    make(wheel, blend, 2),
    make(wheel, dampPart),
    make(wheel, itemOf(dryParts, 0)),
    make(frame, itemOf(dryParts, 1)),
    make(frame, itemOf(dryParts, 2)),
  ]);
  const made = [...blended, ...singles.flat()];
  const wheels = {
    "wheel A": itemOf(made, 0),
    "wheel B": itemOf(made, 1),
    "wheel C": itemOf(made, 2),
    "wheel D": itemOf(made, 3),
  };

  out.note("She prints wheels A and B from the blend, and wheel C from the first lot.");
  out.note("Wheel D, an axle and a trolley come from the second lot alone.");
  return { damp, units: { ...wheels, axle: itemOf(made, 4), trolley: itemOf(made, 5) } };
}

async function sellTrolley(actors: Actors, units: Units): Promise<void> {
  const mia = await actors.as("mia");
  await installUnit(mia, { unit: units["wheel A"], into: units.axle, slot: "left" });
  await installUnit(mia, { unit: units.axle, into: units.trolley, slot: "rear" });
  await sellUnit(actors, units.trolley, "mia", "cy");
}

/** Wheel D is meant for the US and has a scratch-off code. Its code is checked twice in France. */
async function divert(actors: Actors, unit: Id<"unit">): Promise<void> {
  const [mia, carl] = await Promise.all([actors.as("mia"), actors.as("carl")]);
  const [codes] = await Promise.all([
    createCodes(mia, { units: [unit] }),
    assignMarket(mia, { units: [unit], market: "US" }),
  ]);

  const input = { ...itemOf(codes, 0), country: "FR" };
  const results = [
    await checkCode(carl, { ...input, code: "00000" }),
    await checkCode(carl, input),
    await checkCode(carl, input),
  ];
  expectEqual(
    "the checks of the code",
    results.map((it) => it.result),
    ["wrong code", "first use", "already used"],
  );

  const { items } = await mia.api.call(listDiversions, { participant: actors.account("mia") });
  const reported = items.filter((it) => equalBytes(it.unit, unit)).map((it) => [it.source, it.country]);
  expectEqual("the diversions of wheel D", reported, [["code", "FR"]]);
}

/** Reads as a participant that has just signed, so that no proof is older than its last step. */
async function expectRecalled(
  { actors, out }: Demo,
  reader: string,
  units: Units,
  expected: readonly UnitName[],
) {
  const { light } = await actors.as(reader);
  const results = await Promise.all(
    Object.entries(units).map(async ([name, unit]) => ({
      name,
      ...(await verifyAuthenticity(light, { unit })),
    })),
  );
  const recalled = results.filter((it) => it.result === "recalled").map((it) => it.name);
  out.note(`  Verified passports that show the recall: ${recalled.join(", ")}`);
  expectEqual("the recalled units", recalled, expected);
}

async function sellRecalled(actors: Actors, unit: Id<"unit">): Promise<void> {
  await transferUnit(await actors.as("mia"), {
    unit,
    to: actors.account("bob"),
    expires: DAY,
    acknowledgeWarnings: true,
  });
  const bob = await actors.as("bob");
  const refusal = await acceptUnit(bob, { unit }).catch((it: unknown) =>
    it instanceof InputError ? it.code : Promise.reject(it),
  );
  expectEqual("a purchase without an acknowledgement", refusal, "WARNING_UNACKNOWLEDGED");
  await acceptUnit(bob, { unit, acknowledgeWarnings: true });
}

async function remedy(demo: Demo, recall: Id<"rcll">, units: Units): Promise<void> {
  const { actors, out } = demo;
  const [sue, cy, alice] = await Promise.all([actors.as("sue"), actors.as("cy"), actors.as("alice")]);
  const balances = await watchBalances(actors, ["sue", "alice"]);

  await requestRefund(alice, { recall });
  // Sue did not make the wheel, so she must name it.
  await offerRemedy(sue, {
    recall,
    units: [units["wheel B"]],
    refund: { amount: REFUND, currency: CURRENCY },
    expires: DAY,
  });
  await acceptRemedy(alice, { unit: units["wheel B"] });
  out.note(`Alice asks for a refund for wheel B. Sue offers ${formatCents(REFUND)}, and Alice accepts.`);

  const repair = sampleFile("repair.txt", "Annealed and load tested");
  await Promise.all([
    offerRemedy(sue, { recall, units: [units["wheel A"]], repair, expires: DAY }),
    sellRecalled(actors, units["wheel C"]),
  ]);
  out.note("Bob cannot buy wheel C until he acknowledges the recall.");

  await acceptRemedy(cy, { unit: units["wheel A"] });
  out.note("Sue repairs wheel A inside the trolley, and Cy accepts the repair.");

  await expectRecalled(demo, "cy", units, ["wheel B", "wheel C"]);
  expectEqual("the changes of the balances", await balances.changes(), { sue: -REFUND, alice: REFUND });
  const mia = await actors.as("mia");
  const progress = await mia.api.call(getRecallProgress, { id: recall });
  expectEqual("the progress", [progress.units, progress.repaired, progress.refunded], [3, 1, 1]);
  out.note(`The recall is ${completionOf(progress)}% complete: 2 of 3 wheels have had a remedy.`);
}

export async function runRecallDemo(demo: Demo): Promise<void> {
  const { actors, out } = demo;
  out.note("", "== Recall ==", "");
  const { damp, units } = await manufacture(demo);

  await Promise.all([
    sellTrolley(actors, units),
    sellUnit(actors, units["wheel B"], "mia", "alice"),
    divert(actors, units["wheel D"]),
  ]);
  out.note(
    "Wheel A goes on the axle, and the axle on the trolley. Cy buys the trolley, and Alice buys wheel B.",
  );
  out.note(
    "Wheel D is meant for the US. Its scratch-off code is used in France, which Mia's diversion report shows.",
  );
  out.note("  The first check of the code succeeds. The second reports that it was already used.");

  const { recall } = await createRecall(await actors.as("sue"), { lot: damp, reason: REASON });
  out.note(
    "",
    "Sue recalls the first lot with one transaction. The ledger spreads it to every holder's inbox.",
  );
  await expectRecalled(demo, "sue", units, ["wheel A", "wheel B", "wheel C", "axle", "trolley"]);
  await remedy(demo, recall, units);
}
