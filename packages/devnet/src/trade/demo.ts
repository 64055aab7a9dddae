/** Three unattended makers compete for an assembly. The winner buys its parts from the other two. */

import { parseMaterial, parseTolerances } from "@touchmark/client/files";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, DAY, Duration, type Id, idToText, MILLISECOND } from "@touchmark/core";
import { orders, rfqs } from "@touchmark/state";
import { awardedOrder, createRfq, readOrderParts, receiveOrder } from "@touchmark/tasks/internal/trade";
import { createLot } from "@touchmark/tasks/production";
import type { Actors } from "../actors.ts";
import { watchBalances } from "../demos/balances.ts";
import { biddingPeriod, type Demo, formatCents, mismatchError } from "../demos/demo.ts";
import { cornerBracket, spurGear } from "../demos/models.ts";
import { equipMaker, publishProduct } from "../demos/products.ts";
import { CURRENCY } from "../devnet-home.ts";
import { readDomains } from "../enabled-domains.ts";
import { handOverLot } from "../equipment.ts";
import { fund } from "../faucet.ts";
import { waitFor, withAgents } from "./agents.ts";
import { runSealedOrder } from "./sealed-order.ts";

const BUYER = "dave";
const QUANTITY = 2;
const RATES = {
  mia: { perUnit: "1.00", pla: "25.00" },
  max: { perUnit: "1.20", pla: "25.00" },
  otto: { perUnit: "1.50", pla: "20.00" },
} as const;
const MAKERS = ["mia", "max", "otto"] as const;
type Maker = (typeof MAKERS)[number];

/** The change of each balance in cents, calculated by hand from the policies. The community fund gets 1.08. */
const EXPECTED = {
  dave: [-4_910, "2 wheel modules at 24.55"],
  mia: [2_398, "46.36 for the modules, less 22.38 for their parts"],
  otto: [1_321, "2 hubs at 6.91, less royalties and the fund's 1.5%"],
  max: [843, "4 brackets at 2.14, less the fund's 1.5%"],
  ada: [240, "royalties (2 × 1.00 and 2 × 0.20)"],
} as const;

const STARTING_BALANCE = 20_000;
const BIDDING_TIME_FACTOR = 1.5;
/** The whole run takes about four bidding periods. */
const BIDDING_PERIODS_MAX = 30;

async function supplyBearings(actors: Actors, maker: Maker): Promise<void> {
  const step = `${maker} bearings`;
  const sue = await actors.once("sue", step);
  const { lot } = await createLot(sue, { material: "bearing-608", quantity: parseMeasurement("10000pcs") });
  await handOverLot(sue, await actors.once(maker, step), lot);
}

async function publishDesigns(actors: Actors) {
  const [hub, bracket] = await Promise.all([
    publishProduct(actors, {
      title: "Rover hub",
      shape: spurGear(),
      price: Amount.of(20),
      materials: [parseMaterial("PLA=180g..200g")],
      tolerances: parseTolerances("mass=180g..200g"),
    }),
    publishProduct(actors, { title: "Rover bracket", shape: cornerBracket() }),
  ]);
  const start = performance.now();
  const { version } = await publishProduct(actors, {
    title: "Rover wheel module",
    price: Amount.of(100),
    materials: ["PLA=18g..22g", "bearing-608=2pcs"].map(parseMaterial),
    parts: [
      { version: hub.version, quantity: 1 },
      { version: bracket.version, quantity: 2 },
    ],
  });
  const biddingMs = Number(biddingPeriod(start, BIDDING_TIME_FACTOR) / MILLISECOND);
  return { version, all: [version, hub.version, bracket.version], biddingMs };
}

type Designs = Awaited<ReturnType<typeof publishDesigns>>;

/** It names the designs, so that the agents leave the devnet's other RFQs and orders alone. */
function policyText({ actors }: Demo, maker: Maker, { all, biddingMs }: Designs): string {
  const { perUnit, pla } = RATES[maker];
  const suppliers = MAKERS.filter((it) => it !== maker).map((it) => idToText("acct", actors.account(it)));
  return `
currency: ${CURRENCY}
machines: [${maker}-printer]
simulate: true
lead-time: 1d
designs: [${all.map((it) => idToText("vers", it)).join(", ")}]
pricing: { per-unit: ${perUnit}, margin: 20%, materials: { PLA: ${pla}/kg, bearing-608: 0.40/pcs } }
sourcing: { suppliers: [${suppliers.join(", ")}], premium: 50%, bidding: ${biddingMs}ms, delivery: 3d }
limits: { per-order: 90.00, per-day: 150.00, open-orders: 3 }`;
}

/** The buyer's only two actions are to ask for quotes and to receive the order. */
async function buy({ actors, out }: Demo, { version, biddingMs }: Designs, isPaid: () => boolean) {
  const client = await actors.as(BUYER);
  const deadline = performance.now() + BIDDING_PERIODS_MAX * biddingMs;
  const { rfq } = await createRfq(client, {
    version,
    quantity: QUANTITY,
    currency: CURRENCY,
    maxUnitPrice: Amount.of(3_000),
    dueIn: Duration.of(14n * DAY),
    closesIn: Duration.of(BigInt(biddingMs) * MILLISECOND),
  });
  out.note(
    `  ${BUYER}  Requested quotes for ${QUANTITY} × Rover wheel module at up to ${formatCents(3_000)} each`,
  );

  const order = await waitFor(client, { deadline, goal: "win the RFQ" }, async () => {
    return (await client.require(rfqs, rfq)).status === "AWARDED" && (await awardedOrder(client, rfq));
  });
  await waitFor(client, { deadline, goal: "ship" }, async () => {
    return (await client.require(orders, order)).status === "SHIPPED";
  });

  await receiveOrder(client, { order });
  out.note(`  ${BUYER}  Received the modules, which released the payment`);
  await waitFor(client, { deadline, goal: "see the payment" }, () => Promise.resolve(isPaid()));
  return order;
}

async function trade(demo: Demo, designs: Designs): Promise<Id<"ordr">> {
  const agents = await Promise.all(
    MAKERS.map(async (maker, node) => ({
      maker,
      client: await demo.actors.as(maker, node),
      policy: policyText(demo, maker, designs),
    })),
  );
  return await withAgents(demo, agents, (events) =>
    buy(demo, designs, () => events.filter((it) => it.kind === "paid").length === MAKERS.length),
  );
}

async function checkParts({ actors, out }: Demo, id: Id<"ordr">): Promise<void> {
  const client = await actors.as(BUYER);
  const parts = await readOrderParts(client, { id, record: await client.require(orders, id) });
  const rows = parts.map((it) => ({ ...it, part: it.title, "sub-orders": it.subOrders.length }));
  out.note("", "The modules' parts, checked against the genesis file:", "");
  out.list(["part", "needed", "installed", "sub-orders"], rows, "No parts.");
  if (rows.map((it) => `${it.installed} ${it["sub-orders"]}`).join() !== "2 1,4 1") {
    throw mismatchError("expected 2 hubs and 4 brackets, from one sub-order each");
  }
}

export async function runFactoryDemo(demo: Demo): Promise<void> {
  const { actors, out } = demo;
  out.note(
    "",
    "== Factory ==",
    "Ada's wheel module has a hub, two brackets and two bought-in bearings. Agents run three makers.",
    "",
  );

  const [designs] = await Promise.all([
    publishDesigns(actors),
    fund(actors, [BUYER, ...MAKERS], STARTING_BALANCE),
    ...MAKERS.flatMap((it) => [equipMaker(actors, it), supplyBearings(actors, it)]),
  ]);

  const balances = await watchBalances(actors, Object.keys(EXPECTED));
  await checkParts(demo, await trade(demo, designs));
  await balances.check(out, EXPECTED);
  if ((await readDomains(actors)).includes("shop")) await runSealedOrder(demo);
}
