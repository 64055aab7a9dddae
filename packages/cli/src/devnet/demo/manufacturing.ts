import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Amount, type Id, op, trustGenesis } from "@touchmark/client";
import { ThreadFormatter } from "../../common/thread-formatter.ts";
import { CURRENCY } from "../devnet-home.ts";
import { type Demo, formatMoney, mismatchError } from "./demo.ts";
import { setUpDesigns } from "./designs.ts";
import { handOver, produceUnits, runTender, sealUnits } from "./order.ts";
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

/**
 * N-99: the manufacturing demo. It follows an order from design to delivery, then checks the payouts and
 * verifies one unit's digital thread.
 */
export async function runManufacturingDemo(demo: Demo): Promise<void> {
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
  await step("Fund the accounts", () => fundAccounts(demo));
  const workshop = await step("Publish a standard, calibrate instruments and certify material", () =>
    setUpWorkshop(demo, run),
  );
  const product = await step("Register Ada's design, Ben's remix and Otto's print settings", () =>
    setUpDesigns(demo, workshop, run),
  );
  const before = await balances(demo);
  const order = await step("Collect sealed bids; Mia wins a tie by bidding first", () =>
    runTender(demo, product),
  );
  const units = await step("Print three hinges on Mia's printer; Ivo inspects them", () =>
    produceUnits(demo, { order, product, workshop, run }),
  );
  const sealed = await step("Seal each hinge with a chip", () => sealUnits(demo, units));
  await step("Deliver; Cy scans the chips, which releases the payment", () => handOver(demo, order, sealed));
  await checkPayouts(demo, before);
  await showThread(demo, units);
}

const STARTING_BALANCES = { cy: 30_000, mia: 2_000, max: 2_000, moe: 2_000 };

async function fundAccounts(demo: Demo): Promise<void> {
  await demo.execute(
    "bank",
    ...Object.entries(STARTING_BALANCES).map(([name, amount]) =>
      op("currency.mint", { currency: CURRENCY, to: demo.account(name), amount: Amount.of(amount) }),
    ),
  );
}

type Balances = ReadonlyMap<string, number>;

async function balances(demo: Demo): Promise<Balances> {
  const found = new Map<string, number>();
  for (const name of ["cy", ...Object.keys(PAYOUTS)]) found.set(name, await demo.balance(name));
  return found;
}

async function checkPayouts(demo: Demo, before: Balances): Promise<void> {
  const after = await balances(demo);
  const gained = (name: string) => (after.get(name) ?? 0) - (before.get(name) ?? 0);
  const rows = Object.entries(PAYOUTS).map(([payee, [amount, reason]]) => {
    return { payee, received: formatMoney(gained(payee)), expected: formatMoney(amount), reason };
  });
  demo.out.note(
    "",
    `Cy paid ${formatMoney(-gained("cy"))}, which the ledger split in a single transaction:`,
    "",
  );
  demo.out.list(["payee", "received", "expected", "reason"], rows, "No payouts.");
  if (rows.some((it) => it.received !== it.expected) || gained("cy") !== -PRICE)
    throw mismatchError("the payouts differ from the expected amounts");
}

/** Verifies a unit's digital thread with a light client that trusts only the genesis. */
async function showThread(demo: Demo, units: readonly Id<"unit">[]): Promise<void> {
  const [unit] = units;
  if (unit === undefined) throw mismatchError("no units were produced");
  const genesis: unknown = JSON.parse(readFileSync(join(demo.devnet.directory, "genesis.json"), "utf8"));
  const lines = await new ThreadFormatter(demo.api(), trustGenesis(genesis)).lines(unit);
  demo.out.note(
    "",
    "The first hinge's authenticity and full history (its digital thread), checked against the genesis file:",
    "",
    ...lines,
  );
}
