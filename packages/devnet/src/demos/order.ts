/** The manufacturing demo's order. Cy buys, Mia, Max and Moe bid as makers, and Ivo inspects. */

import type { SealChip } from "@touchmark/client";
import { Amount, DAY, Duration, type Id } from "@touchmark/core";
import { TaskClient } from "@touchmark/tasks";
import { finishJob, inspectUnits, startJob } from "@touchmark/tasks/production";
import { createBid, createRfq, receiveOrder, revealBid, shipOrder } from "@touchmark/tasks/trade";
import type { Actors } from "../actors.ts";
import { CURRENCY } from "../devnet-home.ts";
import { addGauge, addPrinter, setUpProgramme, supplyMaterial } from "../equipment.ts";
import { biddingPeriod, mismatchError } from "./demo.ts";
import { license, PASSING_MEASUREMENTS } from "./designs.ts";

const UNITS = 3;
const BIDS = { mia: 4_999, max: 5_150, moe: 4_999 } as const;
type Bidder = keyof typeof BIDS;

const BIDDING_TIME_FACTOR = 6;

/** Cy requests three units and three makers submit sealed bids. Two prices tie, and the earlier bid wins. */
export async function runTender(actors: Actors, version: Id<"vers">, kit: Id<"kit">): Promise<Id<"ordr">> {
  const start = performance.now();
  const licences = new Map<string, Id<"licn">>();
  for (const maker of Object.keys(BIDS)) {
    licences.set(maker, await license(actors, version, maker, { quota: 10 }));
  }
  const closesIn = biddingPeriod(start, BIDDING_TIME_FACTOR);
  const { rfq } = await createRfq(await actors.as("cy"), {
    version,
    quantity: UNITS,
    currency: CURRENCY,
    maxUnitPrice: Amount.of(6_000),
    isSealed: true,
    revealWithin: DAY,
    dueIn: Duration.of(14n * DAY),
    closesIn,
    terms: {
      inspector: actors.account("ivo"),
      inspectionFee: Amount.of(1_200),
      requiresInspection: true,
      requiresSeal: true,
      activation: "inspector",
      bond: Amount.of(1_600),
      arbiter: actors.account("arbiter"),
      arbiterFee: Amount.of(600),
    },
  });
  const bid = async (name: Bidder) =>
    createBid(await actors.as(name), {
      rfq,
      unitPrice: Amount.of(BIDS[name]),
      kit,
      licence: licences.get(name),
    });
  await bid("mia");
  await Promise.all([bid("max"), bid("moe")]);
  const reveal = async (name: Bidder) => revealBid(await actors.as(name), { rfq, shouldWait: true });
  await Promise.all([reveal("moe"), reveal("max")]);
  // The last reveal awards the RFQ, and only the winner learns the order's id from it.
  const { order } = await reveal("mia");
  if (order === undefined) throw mismatchError("the last reveal did not create an order");
  return order;
}

/** Mia's printer makes the units from certified material and Ivo inspects each one. */
export async function produceUnits(
  actors: Actors,
  order: Id<"ordr">,
  standard: Id<"stnd">,
): Promise<{ readonly units: readonly Id<"unit">[]; readonly lot: Id<"lot"> }> {
  // The devnet's setup has run these steps, so they only return the ids. The user may have added other equipment.
  const [mia, machine, lot, instrument] = await Promise.all([
    actors.as("mia"),
    addPrinter(actors, "mia", "DE-BY"),
    setUpProgramme(actors, standard).then((programme) => supplyMaterial(actors, "mia", programme)),
    addGauge(actors, "ivo", standard),
  ]);
  const { job } = await startJob(mia, { target: { order }, machine, lots: [lot] });
  const units = (await finishJob(mia, { job })).units.map((it) => it.unit);
  await inspectUnits(await actors.as("ivo"), { units, instrument, measurements: PASSING_MEASUREMENTS });
  return { units, lot };
}

/** Mia ships the units, and Cy scans each seal and confirms the order. */
export async function handOver(actors: Actors, order: Id<"ordr">, chips: readonly SealChip[]): Promise<void> {
  await shipOrder(await actors.as("mia"), { order });
  const { options } = await actors.as("cy");
  await receiveOrder(new TaskClient({ ...options, chips: async () => chips }), { order });
}
