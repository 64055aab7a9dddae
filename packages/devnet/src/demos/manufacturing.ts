import { Amount, type Id } from "@touchmark/core";
import { giveMoney } from "../faucet.ts";
import { assignDemoGtins } from "../gtins.ts";
import { publishCatalogue } from "./catalogue.ts";
import { balanceOf, type Demo, formatCents, mismatchError } from "./demo.ts";
import { publishHinges, publishSettings } from "./designs.ts";
import { certifyUnits, downloadModel, handOver, produceUnits, runTender, sealUnits } from "./order.ts";
import { setUpWorkshop } from "./workshop.ts";

/** The expected payouts in cents, calculated by hand. They add up to `PRICE`. */
const PAYOUTS = {
  ivo: [1_200, "inspection"],
  fund: [225, "community fund (1.5% of 149.97)"],
  ada: [348, "royalty on the original design (3 × 1.16)"],
  ben: [699, "royalty on the remix (3 × 2.33)"],
  otto: [240, "print settings fee (3 × 0.80)"],
  mia: [13_485, "manufacturing"],
} as const;
const PRICE = 16_197;
const STARTING_BALANCE = Amount.of(30_000);

/**
 * The manufacturing demo. It follows an order from design to delivery, then checks the payouts and
 * verifies one unit's digital thread. Returns that unit.
 */
export async function runManufacturingDemo(demo: Demo): Promise<Id<"unit">> {
  demo.out.note(
    "",
    "== Manufacturing ==",
    "Cy orders three 3D-printed hinges. Every step is recorded on the ledger.",
    "",
  );
  const run = Date.now().toString(36);
  const step = async <T>(description: string, action: () => Promise<T>): Promise<T> => {
    const start = performance.now();
    const result = await action();
    demo.out.note(`${((performance.now() - start) / 1_000).toFixed(1).padStart(5)} s  ${description}`);
    return result;
  };
  const { actors } = demo;
  const payers = ["cy", "mia", "max", "moe"].map((it) => actors.account(it));
  await step("Fund the buyer and the makers", () => giveMoney(actors, payers, STARTING_BALANCE));
  const workshop = await step("Equip Otto with a printer, a gauge and certified material", () =>
    setUpWorkshop(actors),
  );
  const [{ version, file }] = await step("Publish a catalogue, with Ada's hinge and Ben's remix of it", () =>
    Promise.all([publishHinges(actors, workshop, run), publishCatalogue(actors)]),
  );
  const kit = await step("Test and publish Otto's print settings", () =>
    publishSettings(actors, workshop, version, run),
  );
  const before = await balances(demo);
  const order = await step("Collect sealed bids; Mia wins a tie by bidding first", () =>
    runTender(actors, version, kit),
  );
  await step("Download the design with Mia's licence, and decrypt it", () => downloadModel(actors, file));
  const units = await step("Print three hinges on Mia's printer; Ivo inspects them", () =>
    produceUnits(actors, order, workshop),
  );
  const [chips] = await step("Certify each hinge, and seal it with a chip", () =>
    Promise.all([
      sealUnits(actors, units, run),
      certifyUnits(actors, units, workshop),
      assignDemoGtins(actors, units, workshop.mia.lots),
    ]),
  );
  await step("Deliver; Cy scans the chips, which releases the payment", () => handOver(actors, order, chips));
  await checkPayouts(demo, before);
  const [unit] = units;
  if (unit === undefined) throw mismatchError("no units were produced");
  await showThread(demo, unit);
  return unit;
}

type Balances = ReadonlyMap<string, number>;

async function balances(demo: Demo): Promise<Balances> {
  const found = new Map<string, number>();
  for (const name of ["cy", ...Object.keys(PAYOUTS)]) found.set(name, await balanceOf(demo, name));
  return found;
}

async function checkPayouts(demo: Demo, before: Balances): Promise<void> {
  const after = await balances(demo);
  const gained = (name: string) => (after.get(name) ?? 0) - (before.get(name) ?? 0);
  const rows = Object.entries(PAYOUTS).map(([payee, [amount, reason]]) => {
    return { payee, received: formatCents(gained(payee)), expected: formatCents(amount), reason };
  });
  demo.out.note(
    "",
    `Cy paid ${formatCents(-gained("cy"))}, which the ledger split in a single transaction:`,
    "",
  );
  demo.out.list(["payee", "received", "expected", "reason"], rows, "No payouts.");
  if (rows.some((it) => it.received !== it.expected) || gained("cy") !== -PRICE)
    throw mismatchError("the payouts differ from the expected amounts");
}

/** Verifies a unit's digital thread with a light client that trusts only the genesis. */
async function showThread(demo: Demo, unit: Id<"unit">): Promise<void> {
  demo.out.note(
    "",
    "The first hinge's authenticity and full history (its digital thread), checked against the genesis file:",
    "",
  );
  await demo.out.thread(await demo.actors.as("cy"), unit);
}
