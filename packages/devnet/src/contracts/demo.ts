/** The power-by-the-hour demo. A customer pays for the hours that a generator runs, and tries to pay for fewer. */

import { InputError, op } from "@touchmark/client";
import { verifyRightOfUse } from "@touchmark/client/contracts";
import { newKey } from "@touchmark/client/keys";
import { nativeSignerOf } from "@touchmark/client/native";
import { Amount, DAY, Duration, equalBytes, type Id, Nanos, SECOND, type Signer } from "@touchmark/core";
import { units } from "@touchmark/state";
import { contracts } from "@touchmark/state/contracts";
import type { TaskClient } from "@touchmark/tasks";
import {
  acceptContract,
  acceptedAccount,
  closeContract,
  createContract,
  endOutage,
  exportRightOfUse,
  type NumberedStatement,
  readContractStatements,
  reportOutage,
  returnContractUnit,
  STATEMENT_COLUMNS,
} from "@touchmark/tasks/internal/contracts";
import { tableText } from "@touchmark/tasks/internal/reads";
import {
  authoriseService,
  bindMeter,
  declareServicePlan,
  relayReadings,
  signReading,
} from "@touchmark/tasks/service";
import { watchBalances } from "../demos/balances.ts";
import {
  type Demo,
  expectEqual,
  expectRefusal,
  formatCents,
  itemOf,
  mismatchError,
  POLL_MS,
  sendUnchecked,
} from "../demos/demo.ts";
import { makeStock, publishProduct } from "../demos/products.ts";
import { CURRENCY } from "../devnet-home.ts";
import { fund } from "../faucet.ts";

const PERIOD_SECONDS = 3n;
const PERIOD = Duration.of(PERIOD_SECONDS * SECOND);
const PRICES = {
  periodPrice: Amount.of(10_000),
  usagePrice: Amount.of(200),
  minimum: Amount.of(30_000),
  cap: Amount.of(80_000),
  availabilityCredit: Amount.of(24_000),
  deposit: Amount.of(150_000),
  arbiterFee: Amount.of(500),
};
/** The hours in each period. Multiples of 60 divide evenly among any number of these periods. */
const HOURS = [180, 480, 60, 240, 240];
/** The customer withholds the readings of the later periods. */
const REPORTED_PERIODS = 3;

interface Lease {
  readonly demo: Demo;
  readonly provider: TaskClient;
  readonly customer: TaskClient;
  readonly unit: Id<"unit">;
  readonly device: Signer;
  readonly contract: Id<"ctrt">;
}

async function setUp(demo: Demo): Promise<Lease> {
  const { actors, apis, out } = demo;
  const [design, provider, customer] = await Promise.all([
    publishProduct(actors, { title: "Generator" }),
    actors.as("mia"),
    actors.as("dave", 1 % apis.length),
    fund(actors, ["dave"], PRICES.cap * HOURS.length + PRICES.deposit + PRICES.arbiterFee),
  ]);
  const hours = { meter: "hours", maxRate: { amount: 1_000, per: SECOND } } as const;
  const [stock] = await Promise.all([
    makeStock(actors, design),
    declareServicePlan(await actors.as("ada"), { version: design.version, maxRate: [hours] }),
  ]);
  const unit = itemOf(stock.units);
  const device = nativeSignerOf(newKey());
  await authoriseService(provider, {
    units: [unit],
    organisation: actors.account("certifier"),
    validFor: DAY,
  });
  await bindMeter(await actors.as("certifier"), { unit, device: device.publicKey });
  const term = { period: PERIOD, periods: HOURS.length, meter: "hours", currency: CURRENCY } as const;
  const { contract } = await createContract(provider, {
    unit,
    customer: actors.account("dave"),
    ...term,
    ...PRICES,
  });
  out.note(
    `Mia makes the generator ${stock.serials.join()}, and a certifier binds its hour meter.`,
    `She offers it to Dave for ${HOURS.length} months. A month lasts ${PERIOD_SECONDS} seconds in this demo.`,
    `A month costs ${formatCents(PRICES.periodPrice)} plus ${formatCents(PRICES.usagePrice)} per hour, at least ${formatCents(PRICES.minimum)} and at most ${formatCents(PRICES.cap)}.`,
  );
  return { demo, provider, customer, unit, device, contract };
}

async function unlock({ demo, customer, unit, contract }: Lease, termEnd: Nanos): Promise<void> {
  const challenge = crypto.randomUUID();
  const { file } = await exportRightOfUse(customer, { contract, challenge });
  const opens = (now: Nanos, asked: string) => {
    try {
      return verifyRightOfUse(demo.actors.trusted, file, { unit, now, challenge: asked }).until === termEnd;
    } catch (error) {
      if (error instanceof InputError) return false;
      throw error;
    }
  };
  if (!opens(termEnd, challenge) || opens(Nanos.of(termEnd + 1n), challenge) || opens(termEnd, "another")) {
    throw mismatchError(
      "the right-of-use file must be valid only for its challenge, until the end of the term",
    );
  }
  demo.out.note(
    "The generator's controller verifies Dave's right of use offline. It is valid until the term ends.",
  );
}

function totalAfter(periods: number): number {
  return HOURS.slice(0, periods).reduce((sum, it) => sum + it, 0);
}

async function report({ customer, device, unit }: Lease, start: Nanos, periods: number): Promise<void> {
  const at = Nanos.of(start + BigInt(periods) * PERIOD);
  const values = [{ meter: "hours", value: totalAfter(periods) }] as const;
  await relayReadings(customer, {
    readings: [await signReading(customer.chainId, device, { unit, at, values })],
  });
}

async function waitForPeriod({ customer, contract }: Lease, number: number): Promise<void> {
  while (acceptedAccount(await customer.require(contracts, contract)).settled < number) {
    await customer.sleep(POLL_MS);
  }
}

async function runTerm(lease: Lease): Promise<Nanos> {
  const { demo, provider, customer, unit, contract } = lease;
  await acceptContract(customer, { contract, amount: Amount.of(PRICES.cap * HOURS.length) });
  const { start } = acceptedAccount(await customer.require(contracts, contract));
  demo.out.note(
    `Dave accepts. He prefunds the cap for every month, and a deposit of ${formatCents(PRICES.deposit)}.`,
  );
  const scrap = op("unit.scrap", { unit, how: "destroyed" });
  await Promise.all([
    report(lease, start, 1),
    unlock(lease, Nanos.of(start + BigInt(HOURS.length) * PERIOD)),
    expectRefusal(
      demo,
      "UNIT_UNDER_CONTRACT",
      "Mia tries to scrap the generator",
      sendUnchecked(provider, scrap),
    ),
    reportOutage(customer, { contract }).then(() => endOutage(customer, { contract })),
  ]);
  demo.out.note("The generator is down for a while, which earns Dave a credit.");
  for (const [at, hours] of HOURS.entries()) {
    const isReported = at < REPORTED_PERIODS;
    if (isReported && at > 0) await report(lease, start, at + 1);
    await waitForPeriod(lease, at + 1);
    demo.out.note(`Month ${at + 1}: ${hours} hours${isReported ? "" : ", but Dave withholds the reading"}.`);
  }
  return start;
}

/**
 * Prices the hours without the ledger's code. On a slow host a reading can miss its statement, and is then averaged
 * with the next one, so the statements say only which months had a reading.
 */
function expectedTotal(start: Nanos, statements: readonly NumberedStatement[]): number {
  let total = 0;
  let billed = 0;
  for (const { after, downtime } of statements) {
    const read = Number((after.at - start) / PERIOD);
    const hours = read === billed ? 0 : (totalAfter(read) - totalAfter(billed)) / (read - billed);
    const price = Math.min(
      PRICES.cap,
      Math.max(PRICES.minimum, PRICES.periodPrice + hours * PRICES.usagePrice),
    );
    total += price * (read - billed) - Number((BigInt(PRICES.availabilityCredit) * downtime) / PERIOD);
    billed = read;
  }
  expectEqual("the months that readings cover", billed, HOURS.length);
  return total;
}

export async function runPowerByTheHourDemo(demo: Demo): Promise<void> {
  const { out } = demo;
  out.note("", "== Power by the hour ==");
  const lease = await setUp(demo);
  const { provider, customer, unit, contract } = lease;
  const balances = await watchBalances(demo.actors, ["mia", "dave"], { withHeld: true });
  const start = await runTerm(lease);
  const text = "Dave tries to return the generator and recover his deposit without a final reading";
  await expectRefusal(
    demo,
    "CONTRACT_READING_MISSING",
    text,
    sendUnchecked(customer, op("contract.return", { contract })),
  );
  await report(lease, start, HOURS.length);
  await returnContractUnit(customer, { contract });
  await closeContract(provider, { contract });
  out.note(
    "He submits it, and the hours are spread over the months that he withheld. Mia accepts the return.",
    "",
  );

  const closed = await provider.require(contracts, contract);
  const statements = await readContractStatements(provider, contract, closed);
  const table = await tableText({ columns: STATEMENT_COLUMNS, rows: statements }, { client: provider });
  out.list(table.headers, table.rows, "No statements.");
  const total = expectedTotal(start, statements);
  expectEqual("the changes of the balances", await balances.changes(), { mia: total, dave: -total });
  const refund = PRICES.cap * HOURS.length + PRICES.deposit - total;
  expectEqual("the refund", closed.outcome?.refunded, refund);
  const { custodian, contract: lock } = await provider.require(units, unit);
  if (lock !== undefined || custodian === undefined || !equalBytes(custodian, await provider.me())) {
    throw mismatchError("the generator has not returned to Mia");
  }
  out.note(
    "",
    `Dave paid ${formatCents(total)} for ${totalAfter(HOURS.length)} hours, and got ${formatCents(refund)} back. The proven balances agree.`,
  );
}
