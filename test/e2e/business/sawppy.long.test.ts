/**
 * Three `touchmark production agent` processes compete for a wheel drive of the Sawppy rover, whose files are not in this repository.
 * `agent-restart.test.ts` is the small size of this case.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesSource, inMillimetres, measureModel, parseMaterial, readModel } from "@touchmark/client/files";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, DAY, Duration, idToText, must, SECOND } from "@touchmark/core";
import { type Actors, equipMaker, giveMoney, handOverLot } from "@touchmark/devnet";
import { jobs, lots, orderOutcomes, orders, rfqs } from "@touchmark/state";
import { createDesign } from "@touchmark/tasks/designs";
import { participantName, type TaskClient } from "@touchmark/tasks/internal";
import {
  awardedOrder,
  createRfq,
  readBids,
  readOrderParts,
  receiveOrder,
} from "@touchmark/tasks/internal/trade";
import { createLot } from "@touchmark/tasks/production";
import { describe, expect, onTestFinished, test } from "vitest";
import { inProcessDevnet, type TestDevnet } from "../../support/devnet.ts";
import { hasOutsideData, outsideData } from "../../support/outside-data.ts";
import { provenBalance, statusesSince, waitFor, waitForStatus } from "./support/agent.ts";
import { AgentProcess } from "./support/agent-process.ts";

const DATA = outsideData("bom/sawppy-rover");
const isAbsent = !hasOutsideData(DATA, "the Sawppy wheel drive");

/** The printed parts of one drive. */
const PARTS = { "Wheel Hub": 1, "LX-16A - Coupler": 1, "LX-16A - Bracket": 1, Clip3n20: 2, Clip2n125: 4 };
const DRIVES = 2;
const PLA_MG_PER_CUBIC_MM = 1.24;
/** Mia has the lowest price for the drive. Otto has it for the heavier parts, and Max for the clips. */
const RATES = { mia: ["0.50", "25.00"], max: ["0.70", "40.00"], otto: ["0.80", "20.00"] } as const;
type Maker = keyof typeof RATES;
const MAKERS = ["mia", "max", "otto"] as const;
const BIDDING_SECONDS = 30n;

function agentOf(devnet: TestDevnet, maker: Maker): AgentProcess {
  const [perUnit, pla] = RATES[maker];
  const policy = `
currency: EUR
machines: [${maker}-printer]
simulate: true
lead-time: 1d
pricing: { per-unit: ${perUnit}, margin: 20%, materials: { PLA: ${pla}/kg, LX-16A: 15.00/pcs } }
sourcing: { suppliers: [${MAKERS.filter((it) => it !== maker)}], premium: 80%, bidding: ${BIDDING_SECONDS}s, delivery: 3d }
limits: { per-order: 200.00, per-day: 400.00, open-orders: 8 }`;
  return new AgentProcess(devnet, maker, policy);
}

function fileOf(name: string) {
  return { name, source: bytesSource(readFileSync(join(DATA, name))) };
}

async function publishDrive(ada: TaskClient) {
  const terms = { currency: "EUR", policy: "open", licence: "MIT", price: Amount.of(5) } as const;
  const parts = await Promise.all(
    Object.entries(PARTS).map(async ([title, quantity]) => {
      const file = fileOf(`${title}.stl`);
      const { volume } = inMillimetres(await measureModel(file, readModel));
      const mg = Math.ceil(volume * PLA_MG_PER_CUBIC_MM);
      const { version } = await createDesign(ada, {
        ...terms,
        title,
        file,
        materials: [parseMaterial(`PLA=${mg}mg`)],
      });
      return { version, quantity };
    }),
  );
  const drive = { title: "Sawppy wheel drive", file: fileOf("Parts List.md"), parts };
  return (await createDesign(ada, { ...terms, ...drive, materials: [parseMaterial("LX-16A=1pcs")] })).version;
}

async function equip(actors: Actors, maker: Maker) {
  const sue = await actors.once("sue", `servos for ${maker}`);
  const { lot } = await createLot(sue, { material: "LX-16A", quantity: parseMeasurement("10pcs") });
  await equipMaker(actors, maker);
  return await handOverLot(sue, await actors.as(maker), lot);
}

describe.skipIf(isAbsent)("the Sawppy rover", () => {
  test("the cheapest of three agents sources and delivers an assembly, although it is killed after every transaction", async () => {
    const devnet = await inProcessDevnet();
    onTestFinished(() => devnet.stop());
    const { actors } = devnet;
    const [cy, mia] = [await actors.as("cy"), await actors.as("mia")];
    await giveMoney(actors, [actors.account("otto")], Amount.of(30_000));
    const [version, servos] = await Promise.all([
      publishDrive(await actors.as("ada")),
      ...MAKERS.map((it) => equip(actors, it)),
    ]);
    const before = await provenBalance(actors, "mia");
    const { height } = (await cy.light.readHead()).header;
    const [winner, ...rivals] = [
      agentOf(devnet, "mia"),
      agentOf(devnet, "max"),
      agentOf(devnet, "otto"),
    ] as const;
    for (const it of rivals) it.start();
    const killing = winner.runWithKills();
    const { rfq } = await createRfq(cy, {
      ...{ version, quantity: DRIVES, currency: "EUR", maxUnitPrice: Amount.of(9_000) },
      ...{ dueIn: Duration.of(14n * DAY), closesIn: Duration.of(BIDDING_SECONDS * SECOND) },
    });
    await waitFor(async () => (await cy.require(rfqs, rfq)).until === undefined);
    expect((await cy.require(rfqs, rfq)).status).toBe("AWARDED");
    // The index can be behind the state.
    const id = await waitFor(() => awardedOrder(cy, rfq));
    const bids = await readBids(cy, await cy.require(rfqs, rfq));
    expect(await Promise.all(bids.map((it) => participantName(cy, it.record.bidder)))).toEqual([
      "mia",
      expect.any(String),
      expect.any(String),
    ]);
    await Promise.race([killing, waitForStatus(cy, id, "SHIPPED")]);
    await receiveOrder(cy, { order: id });
    await winner.stop();
    const kills = await killing;

    const parts = await readOrderParts(mia, { id, record: await mia.require(orders, id) });
    expect(
      parts.map((it) => [it.title, it.installed, it.subOrders.map(({ details }) => details?.status)]),
    ).toEqual(Object.entries(PARTS).map(([title, quantity]) => [title, quantity * DRIVES, ["SETTLED"]]));
    const bought = parts.flatMap((it) => it.subOrders.flatMap(({ details }) => details ?? []));
    const spent = bought.reduce((sum, it) => sum + it.quantity * it.unitPrice, 0);
    const outcome = await mia.get(orderOutcomes, id);
    const earned = outcome?.kind === "settled" ? outcome.earned : 0;
    expect(await provenBalance(actors, "mia")).toEqual({ free: before.free + earned - spent, held: 0 });
    expect(earned).toBeGreaterThan(spent);
    expect((await mia.api.list(jobs, { of: idToText("acct", actors.account("mia")) })).items).toHaveLength(1);
    expect((await mia.require(lots, must(servos, "a lot"))).consumed).toBe(DRIVES);
    // The buyer sends 3. Mia bids, books, starts, finishes, assembles and ships (6). For each part she publishes,
    // accepts and confirms (3), both rivals bid (2), and one books, starts, finishes and ships (4). They also bid for the drive (2).
    const statuses = await statusesSince(cy, height);
    expect(statuses).toEqual(new Array(3 + 6 + parts.length * 9 + 2).fill("ok"));
    expect(kills).toBeGreaterThanOrEqual(15);
  });
});
