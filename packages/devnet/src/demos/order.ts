/** The manufacturing demo's order. Cy buys, Mia, Max and Moe bid as makers, and Ivo inspects. */

import type { SealChip } from "@touchmark/client";
import { readAllBytes } from "@touchmark/client/files";
import { Amount, DAY, Duration, type Id, MILLISECOND } from "@touchmark/core";
import { TaskClient } from "@touchmark/tasks";
import { createCertificate } from "@touchmark/tasks/certification";
import { fetchFile } from "@touchmark/tasks/files";
import { finishJob, inspectUnits, startJob } from "@touchmark/tasks/production";
import { createBid, createRfq, receiveOrder, revealBid, shipOrder } from "@touchmark/tasks/trade";
import { activateSeals, attachSeals, createSeals } from "@touchmark/tasks/units";
import type { Actors } from "../actors.ts";
import { CURRENCY } from "../devnet-home.ts";
import { chipsNamed } from "../equipment.ts";
import { mismatchError } from "./demo.ts";
import { license, PASSING_MEASUREMENTS } from "./designs.ts";
import type { Workshop } from "./workshop.ts";

const UNITS = 3;
const BIDS = { mia: 4_999, max: 5_150, moe: 4_999 } as const;
type Bidder = keyof typeof BIDS;

/** Bidding lasts this many times as long as granting the three licences took, so that a slow host has time. */
const BIDDING_TIME_FACTOR = 6;
const BIDDING_MS_MIN = 3_000;

/** Cy requests three units and three makers submit sealed bids. Two prices tie, and the earlier bid wins. */
export async function runTender(actors: Actors, version: Id<"vers">, kit: Id<"kit">): Promise<Id<"ordr">> {
  const start = performance.now();
  const licences = new Map<string, Id<"licn">>();
  for (const maker of Object.keys(BIDS))
    licences.set(maker, await license(actors, version, maker, { quota: 10 }));
  const biddingMs = Math.max(BIDDING_MS_MIN, Math.ceil(BIDDING_TIME_FACTOR * (performance.now() - start)));
  const { rfq } = await createRfq(await actors.as("cy"), {
    ...{
      version,
      qty: UNITS,
      currency: CURRENCY,
      maxUnitPrice: Amount.of(6_000),
      isSealed: true,
      revealWithin: DAY,
    },
    dueIn: Duration.of(14n * DAY),
    closesIn: Duration.of(BigInt(biddingMs) * MILLISECOND),
    terms: {
      inspector: actors.account("ivo"),
      inspectionFee: Amount.of(1_200),
      releaseInspection: true,
      releaseSeal: true,
      activation: "inspector",
      bond: Amount.of(1_000),
      arbiter: actors.account("arbiter"),
      backupArbiter: actors.account("backup"),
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

/** The custodians release the key to Mia. The task checks the plaintext against the version's digest. */
export async function downloadModel(actors: Actors, file: Id<"file">): Promise<void> {
  await fetchFile(await actors.as("mia"), {
    file,
    save: async (plaintext) => void (await readAllBytes(plaintext)),
  });
}

/** Mia's printer makes the units from certified material and Ivo inspects each one. */
export async function produceUnits(
  actors: Actors,
  order: Id<"ordr">,
  workshop: Workshop,
): Promise<readonly Id<"unit">[]> {
  const mia = await actors.as("mia");
  const { job } = await startJob(mia, {
    ...workshop.mia,
    target: { order },
  });
  const units = (await finishJob(mia, { job })).units.map((it) => it.unit);
  await inspectUnits(await actors.as("ivo"), {
    units,
    instrument: workshop.ivosGauge,
    measurements: PASSING_MEASUREMENTS,
  });
  return units;
}

export async function certifyUnits(
  actors: Actors,
  units: readonly Id<"unit">[],
  { standard }: Workshop,
): Promise<void> {
  const certifier = await actors.as("certifier");
  await Promise.all(
    units.map((id) => createCertificate(certifier, { kind: "unit", subject: id, standard, verdict: "pass" })),
  );
}

/** Mia attaches a new seal to each unit, and Ivo scans it to activate it. The devnet's stock of seals is left alone. */
export async function sealUnits(
  actors: Actors,
  units: readonly Id<"unit">[],
  run: string,
): Promise<readonly SealChip[]> {
  const chips = await chipsNamed(actors, `demo-${run}`, units.length);
  await createSeals(await actors.as("sealer"), { chips });
  await attachSeals(await actors.as("mia"), { units, chips, slot: "body" });
  await activateSeals(await actors.as("ivo"), { units, chips });
  return chips;
}

/** Mia ships the units, and Cy scans each seal to prove receipt. The last scan releases the payment. */
export async function handOver(actors: Actors, order: Id<"ordr">, chips: readonly SealChip[]): Promise<void> {
  await shipOrder(await actors.as("mia"), { order });
  const { options } = await actors.as("cy");
  await receiveOrder(new TaskClient({ ...options, chips: async () => chips }), { order });
}
