/** The series demo. Adhesive passes through three tiers of suppliers, and its raw material is recalled. */
import { op } from "@touchmark/client";
import { newKey } from "@touchmark/client/keys";
import { nativeSignerOf } from "@touchmark/client/native";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, type Id, idToText, must, toId } from "@touchmark/core";
import { LOGGER_DECIMALS, loggerReadingDigest, purchaseOrders, shipments } from "@touchmark/state";
import { releaseLot } from "@touchmark/tasks/production";
import {
  despatchShipment,
  handOverShipment,
  receiveShipment,
  reportBreach,
} from "@touchmark/tasks/purchasing";
import type { Actors } from "../actors.ts";
import { type Demo, expectEqual, expectRefusal, sendUnchecked } from "../demos/demo.ts";
import { nextNumber } from "../demos/numbers.ts";
import { CURRENCY } from "../devnet-home.ts";
import { PREFIXES } from "../gtins.ts";
import {
  agreeSupply,
  despatchLot,
  makeBatch,
  offerPart,
  passportResult,
  randomPiece,
  recallAndWatch,
  receiveLot,
  type Supply,
} from "../series.ts";

const ORDERED = 1_000;
const MADE = 600;
const PER_PALLET = 200;
const DEGREE = 10 ** LOGGER_DECIMALS;
const COLD_CHAIN = { measure: "temperature C", min: 2 * DEGREE, max: 8 * DEGREE };

/** Each company buys from the one before it. Prices are in cents. */
const TIERS = {
  resin: { seller: "sue", buyer: "max", number: "ER-210", name: "Epoxy resin, 25 g sachet", price: 85 },
  adhesive: { seller: "max", buyer: "mia", number: "PA-50", name: "Potting adhesive, 50 ml", price: 340 },
  sensor: { seller: "mia", buyer: "cy", number: "TS-100", name: "Pt100 temperature sensor", price: 1_890 },
} as const;

/** A repeated demo orders the same part again. */
async function orderTier(actors: Actors, tier: keyof typeof TIERS, madeFrom?: Supply): Promise<Supply> {
  const { seller, buyer, number, name, price } = TIERS[tier];
  const part = { number, name, madeFrom: madeFrom?.version };
  const version = await offerPart(await actors.once(seller, `part ${number}`), actors.account(buyer), part);

  return await agreeSupply(await actors.as(seller), await actors.as(buyer), {
    version,
    reference: nextNumber(actors, "PO"),
    currency: CURRENCY,
    quantity: ORDERED,
    price: Amount.of(price),
  });
}

/** Returns the buyer's lot. */
async function deliverBatch(actors: Actors, tier: keyof typeof TIERS, supply: Supply, batch: Id<"lot">) {
  const { seller, buyer } = TIERS[tier];
  const reference = nextNumber(actors, "DN");
  const { id: shipment } = await despatchLot(await actors.as(seller), supply, batch, { reference });
  return await receiveLot(await actors.as(buyer), { shipment });
}

async function breakColdChain(demo: Demo, adhesive: Supply, batch: Id<"lot">): Promise<void> {
  const { actors, out } = demo;
  const [max, mia, carl] = await Promise.all([actors.as("max"), actors.as("mia"), actors.as("carl")]);

  const logger = nativeSignerOf(newKey());
  const { id: shipment } = await despatchLot(max, adhesive, batch, {
    reference: nextNumber(actors, "DN"),
    logger: logger.publicKey,
    limits: [COLD_CHAIN],
  });
  await handOverShipment(max, { shipment, carrier: actors.account("carl") });

  const { despatchedAt: at } = await max.require(shipments, shipment);
  const reading = { measure: COLD_CHAIN.measure, value: 14 * DEGREE, at };
  const signature = logger.sign(loggerReadingDigest(carl, { ...reading, shipment }));
  await reportBreach(carl, { shipment, reading: { ...reading, signature } });
  out.note("Max makes the adhesive, which must stay at 2 to 8 °C. In Carl's lorry, the logger signs 14 °C.");

  await receiveShipment(mia, { shipment, rejected: ["1=all"] });
  const { goods } = must((await max.require(shipments, shipment)).items[0], "the shipped item");
  const lot = toId("lot", goods.id);
  await releaseLot(max, { lot });
  const resale = await despatchShipment(max, {
    reference: nextNumber(actors, "DN"),
    lots: [{ id: lot }],
    to: actors.account("cy"),
    acknowledgeWarnings: true,
  });
  out.note("Mia rejects it. Max releases it from quarantine, and sends it to Cy.");

  const attempt = sendUnchecked(
    await actors.as("cy"),
    op("shipment.receive", { shipment: must(resale.id, "the shipment"), differences: [] }),
  );
  await expectRefusal(
    demo,
    "WARNING_UNACKNOWLEDGED",
    "Cy tries to accept it without reading its warning",
    attempt,
  );
}

/** Mia ships a batch, and Cy receives all but one pallet of it. Returns Cy's lot. */
async function deliverInPart({ actors, out }: Demo, sensors: Supply, from: Id<"lot">): Promise<Id<"lot">> {
  const [mia, cy] = await Promise.all([actors.as("mia"), actors.as("cy")]);
  const number = nextNumber(actors, "B");
  const batch = await makeBatch(mia, sensors, { number, pieces: MADE, from, isSerialised: true });

  const packing = { perPallet: parseMeasurement(`${PER_PALLET}`), prefix: PREFIXES.mia };
  const reference = nextNumber(actors, "DN");
  const { id: shipment, ssccs } = await despatchLot(mia, sensors, batch, { ...packing, reference });
  out.note("", `Mia makes ${MADE} serialised sensors, and ships them on ${ssccs.length} pallets.`);

  const lot = await receiveLot(cy, { shipment, scans: ssccs.slice(1) });
  const { status, lines } = await cy.require(purchaseOrders, sensors.purchase);
  const received = MADE - PER_PALLET;
  expectEqual("Cy's order", [status, lines[0]?.received], ["CONFIRMED", received]);
  out.note(
    `Cy scans them, and one is missing. The order stays open, with ${received} of ${ORDERED} received.`,
  );
  return lot;
}

export async function runSeriesDemo(demo: Demo): Promise<void> {
  const { actors, out } = demo;
  const [sue, max] = await Promise.all([actors.as("sue"), actors.as("max")]);
  const [cy, bob] = await Promise.all([actors.as("cy"), actors.as("bob")]);
  out.note("", "== Series production ==", "");
  const resin = await orderTier(actors, "resin");
  const adhesive = await orderTier(actors, "adhesive", resin);
  const sensors = await orderTier(actors, "sensor", adhesive);
  out.note(`Cy orders ${ORDERED} sensors from Mia. Mia buys adhesive from Max, and Max buys resin from Sue.`);

  const resinBatch = await makeBatch(sue, resin, { number: nextNumber(actors, "B"), pieces: ORDERED });
  const resinStock = await deliverBatch(actors, "resin", resin, resinBatch);
  const makeAdhesive = (pieces: number) =>
    makeBatch(max, adhesive, { number: nextNumber(actors, "B"), pieces, from: resinStock });
  await breakColdChain(demo, adhesive, await makeAdhesive(ORDERED - MADE));
  const adhesiveStock = await deliverBatch(actors, "adhesive", adhesive, await makeAdhesive(MADE));
  out.note("Max sends Mia another batch.");
  const lot = await deliverInPart(demo, sensors, adhesiveStock);

  const { serial, token, url } = await randomPiece(cy, lot);
  expectEqual("the sensor's passport", await passportResult(bob, token), "verified");
  out.note("", `Bob scans the label of sensor ${serial}, and verifies its passport.`);
  expectEqual("the passport after the recall", await recallAndWatch(sue, resinBatch, bob, token), "recalled");
  out.note(
    "Sue recalls the resin. The recall crosses all three tiers, and the sensor's passport shows it:",
    `  ${url}`,
    "Mia can trace where the adhesive went:",
    `  touchmark production trace ${idToText("lot", adhesiveStock)} --as mia`,
  );
}
