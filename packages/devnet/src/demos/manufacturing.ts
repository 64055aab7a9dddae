import type { Id } from "@touchmark/core";
import { TaskClient } from "@touchmark/tasks";
import { fund } from "../faucet.ts";
import { assignDemoGtins } from "../gtins.ts";
import { publishRateCards } from "../rate-cards.ts";
import { watchBalances } from "./balances.ts";
import { publishCatalogue } from "./catalogue.ts";
import { type Demo, formatCents, itemOf } from "./demo.ts";
import { publishHinges, publishSettings } from "./designs.ts";
import { handOver, produceUnits, runTender } from "./order.ts";
import { equipMaker } from "./products.ts";
import { certifyUnits, decryptFile, sealUnits } from "./steps.ts";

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
const STARTING_BALANCE = 30_000;

/**
 * The manufacturing demo. It follows an order from design to delivery, then checks the payouts and
 * verifies one unit's digital thread. Returns that unit.
 */
export async function runManufacturingDemo(
  { actors, apis, out }: Demo,
  onStep?: (description: string) => void,
): Promise<Id<"unit">> {
  out.note(
    "",
    "== Manufacturing ==",
    "Cy orders three 3D-printed hinges. Every step is recorded on the ledger.",
    "",
  );

  const run = Date.now().toString(36);
  const step = async <T>(description: string, action: () => Promise<T>): Promise<T> => {
    onStep?.(description);
    const start = performance.now();
    const result = await action();
    const seconds = (performance.now() - start) / 1_000;
    out.note(`${seconds.toFixed(1).padStart(5)} s  ${description}`);
    return result;
  };

  await step("Fund the buyer and the makers", () =>
    fund(actors, ["cy", "mia", "max", "moe"], STARTING_BALANCE),
  );
  const { standard } = await step("Equip Otto with a printer, a gauge and certified material", () =>
    equipMaker(actors, "otto"),
  );
  const [{ version, file }] = await step("Publish a catalogue, with Ada's hinge and Ben's remix of it", () =>
    Promise.all([publishHinges(actors, standard, run), publishCatalogue(actors), publishRateCards(actors)]),
  );
  const kit = await step("Test and publish Otto's print settings", () =>
    publishSettings(actors, version, run),
  );

  const { options } = await actors.as("cy");
  const reader = new TaskClient({ ...options, apis });
  const balances = await watchBalances(actors, ["cy", ...Object.keys(PAYOUTS)], { reader });
  const order = await step("Collect sealed bids; Mia wins a tie by bidding first", () =>
    runTender(actors, version, kit),
  );
  await step("Download the design with Mia's licence, and decrypt it", async () =>
    decryptFile(await actors.as("mia"), file),
  );

  const { units, lot } = await step("Print three hinges on Mia's printer; Ivo inspects them", () =>
    produceUnits(actors, order, standard),
  );
  const [chips] = await step("Certify each hinge, and seal it with a chip", () =>
    Promise.all([
      sealUnits(actors, units, `demo-${run}`),
      certifyUnits(actors, units, standard),
      assignDemoGtins(actors, itemOf(units), lot),
    ]),
  );
  await step("Deliver; Cy scans the chips and releases the payment", () => handOver(actors, order, chips));

  out.note("", `Cy paid ${formatCents(PRICE)}, which the ledger split in a single transaction:`);
  await balances.check(out, { ...PAYOUTS, cy: [-PRICE, "three hinges and their inspection"] });

  out.note(
    "",
    "The first hinge's authenticity and full history (its digital thread), checked against the genesis file:",
    "",
  );
  await out.thread(await actors.as("cy"), itemOf(units));
  return itemOf(units);
}
