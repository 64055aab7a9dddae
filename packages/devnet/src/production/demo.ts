/** The series demo. Adhesive passes through three tiers of suppliers, and its raw material is recalled. */
import { op } from "@touchmark/client";
import { newKey } from "@touchmark/client/keys";
import { nativeSignerOf } from "@touchmark/client/native";
import { parseMeasurement, shortId } from "@touchmark/client/text";
import { type Id, idToText, must, toId } from "@touchmark/core";
import { LOGGER_DECIMALS, loggerReadingDigest, purchaseOrders, shipments } from "@touchmark/state";
import { releaseLot } from "@touchmark/tasks/production";
import {
  despatchShipment,
  handOverShipment,
  receiveShipment,
  reportBreach,
} from "@touchmark/tasks/purchasing";
import { type Demo, expectEqual, expectRefusal, sendUnchecked } from "../demos/demo.ts";
import { CURRENCY } from "../devnet-home.ts";
import { PREFIXES } from "../gtins.ts";
import {
  agreeSupply,
  despatchLot,
  makeBatch,
  passportResult,
  randomPiece,
  recallAndWatch,
  receiveLot,
  type Supply,
} from "../series.ts";

const [ORDERED, MADE, PER_PALLET] = [1_000, 600, 200];
const DEGREE = 10 ** LOGGER_DECIMALS;
const COLD_CHAIN = { measure: "temperature C", min: 2 * DEGREE, max: 8 * DEGREE };

async function breakColdChain(demo: Demo, adhesive: Supply, batch: Id<"lot">): Promise<void> {
  const { actors, out } = demo;
  const [max, mia, carl] = await Promise.all([actors.as("max"), actors.as("mia"), actors.as("carl")]);
  const logger = nativeSignerOf(newKey());
  const { id: shipment } = await despatchLot(max, adhesive, batch, {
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
    reference: `Resale of ${shortId("lot", lot)}`,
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

/** Returns Cy's lot. */
async function deliverInPart({ actors, out }: Demo, sensors: Supply, from: Id<"lot">): Promise<Id<"lot">> {
  const [mia, cy] = await Promise.all([actors.as("mia"), actors.as("cy")]);
  const batch = await makeBatch(mia, sensors, { pieces: MADE, from, isSerialised: true });
  const packing = { perPallet: parseMeasurement(`${PER_PALLET}`), prefix: PREFIXES.mia };
  const { id: shipment, ssccs } = await despatchLot(mia, sensors, batch, packing);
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
  const [mia, cy, bob] = await Promise.all([actors.as("mia"), actors.as("cy"), actors.as("bob")]);
  out.note("", "== Series production ==", "");
  const terms = { currency: CURRENCY, quantity: ORDERED };
  const resin = await agreeSupply(sue, max, { ...terms, name: "Resin sachet" });
  const adhesive = await agreeSupply(max, mia, { ...terms, name: "Adhesive cartridge", madeFrom: resin });
  const sensors = await agreeSupply(mia, cy, { ...terms, name: "Sensor", madeFrom: adhesive });
  out.note(`Cy orders ${ORDERED} sensors from Mia. Mia buys adhesive from Max, and Max buys resin from Sue.`);

  const resinBatch = await makeBatch(sue, resin, { pieces: ORDERED });
  const resinStock = await receiveLot(max, { shipment: (await despatchLot(sue, resin, resinBatch)).id });
  await breakColdChain(
    demo,
    adhesive,
    await makeBatch(max, adhesive, { pieces: ORDERED - MADE, from: resinStock }),
  );
  const replacement = await makeBatch(max, adhesive, { pieces: MADE, from: resinStock });
  const adhesiveStock = await receiveLot(mia, {
    shipment: (await despatchLot(max, adhesive, replacement)).id,
  });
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
