import { expect, test } from "vitest";
import { parseResponse } from "../../bench/net/http-client.ts";
import { type Driver, FULL_SIZES, preparePeak, TINY_SIZES } from "../../bench/net/method.ts";
import { parseOptions } from "../../bench/options.ts";
import { type Accounts, payeeOf, withBalanceCheck } from "../../bench/peer/balances.ts";
import { MEASURES, reportOf } from "../../bench/peer/report.ts";

test.each([
  ["a length", "Content-Length: 12\r\n\r\n0\r\n\r\nabcdefg"],
  ["chunks", "Transfer-Encoding: chunked\r\n\r\na\r\n0\r\n\r\nabcde\r\n2\r\nfg\r\n0\r\n\r\n"],
])("a response with %s is complete only after its last byte", (_, rest) => {
  const text = `HTTP/1.1 202 Accepted\r\n${rest}`;
  for (let end = 0; end < text.length; end++) expect(parseResponse(text.slice(0, end))).toBeUndefined();
  expect(parseResponse(text)).toEqual({ status: 202, body: "0\r\n\r\nabcdefg" });
});

test("the peak load is signed in advance, and sent once with a fixed number outstanding", async () => {
  let [signed, sent, final, outstanding] = [0, 0, 0, 0];
  const prepareBatch = ({ length }: readonly number[]) => {
    signed += length;
    return async () => {
      sent += length;
      outstanding = Math.max(outstanding, sent - final);
      await Promise.resolve();
      final += length;
    };
  };
  const peak = preparePeak({ prepareBatch }, { ...TINY_SIZES, transfers: 95, batch: 10, outstanding: 30 });
  expect([signed, sent]).toEqual([95, 0]);
  await peak();
  expect([signed, final, outstanding]).toEqual([95, 95, 30]);
});

test("the report has medians, ranges and ratios, and leaves a missing measure empty", () => {
  const columns = [
    { name: "Touchmark", runs: [90, 10, 20].map((rate) => ({ rate, sdk: 5 })) },
    { name: "CometBFT", runs: [{ rate: 40 }] },
    { name: "Before", runs: [{ rate: 10, sdk: 20 }] },
  ];
  const report = reportOf(columns, () => true);
  expect(report).toContain("| 20 (10 to 90) | 40 (40 to 40) | 10 (10 to 10) | 0.50 | 2.00 |");
  expect(report).toContain("SDK, ms | 5 (5 to 5) |  | 20 (20 to 20) |  | 0.25 |");
});

test("the report has only the selected rows, and states each system's timeouts", () => {
  const columns = [
    { name: "Touchmark", runs: [{ rate: 5, "pause.leader": 100 }], timeouts: "1 s." },
    { name: "CometBFT", runs: [{ rate: 5, "pause.leader": 400 }], timeouts: "3 s." },
  ];
  const [, , ...lines] = reportOf(columns, (it) => it !== "rate").split(/\n+/);

  expect(lines).toEqual([
    expect.stringContaining("leader is killed, ms | 100 (100 to 100) | 400 (400 to 400) | 0.25 |"),
    "Timeouts of Touchmark: 1 s.",
    "Timeouts of CometBFT: 3 s.",
  ]);
});

function selectionOf(...flags: readonly string[]): readonly string[] | string {
  const options = parseOptions(["peer", ...flags], new Map(), []);
  if ("problem" in options) return options.problem;
  return options.command.kind === "peer" ? MEASURES.filter(options.command.isWanted) : [];
}

test("--only selects rows of bench peer by name", () => {
  expect(selectionOf()).toEqual(MEASURES);
  expect(selectionOf("--only", "pause")).toEqual(["pause.leader", "pause.partition"]);
  expect(selectionOf("--only", "leader")).toEqual(["pause.leader"]);
  expect(selectionOf("--only", "pauze")).toContain("Did you mean pause?");
  expect(selectionOf("--only", "pause", "--quick")).toContain("Pass only one of them.");
});

/** Reports every transfer as final, but executes transfer n `timesOf(n)` times. */
function ledgerOf(senders: number, timesOf: (number: number) => number): Accounts {
  const balances = Array.from({ length: senders }, (_, account) => 1_000 + account);
  const add = (account: number, amount: number) => {
    balances[account] = (balances[account] ?? 0) + amount;
  };
  const prepareBatch = (numbers: readonly number[]) => () => {
    for (const number of numbers) {
      add(number % senders, -timesOf(number));
      add(payeeOf(number, senders), timesOf(number));
    }
    return Promise.resolve();
  };
  const driver: Driver = { prepareBatch, prepareOne: (it) => prepareBatch([it]) };
  return { driver, prepareWithSdk: (it) => prepareBatch([it]), readBalances: async () => [...balances] };
}

const SINGLE = 100_001;
const THROUGH_SDK = 100_002;

async function sendEveryKind({ driver, prepareWithSdk }: Accounts): Promise<string> {
  await preparePeak(driver, FULL_SIZES)();
  await driver.prepareOne(SINGLE, "final")();
  await prepareWithSdk?.(THROUGH_SDK)();
  return "the result";
}

test("a system that executes each transfer once passes the balance check", async () => {
  const ledger = ledgerOf(FULL_SIZES.senders, () => 1);
  expect(await withBalanceCheck(ledger, sendEveryKind)).toBe("the result");
});

test.each<[string, (number: number) => number]>([
  ["loses a transfer of a batch", (it) => (it === 12_345 ? 0 : 1)],
  ["repeats a single transfer", (it) => (it === SINGLE ? 2 : 1)],
  ["loses a transfer from the SDK", (it) => (it === THROUGH_SDK ? 0 : 1)],
  ["loses one transfer of every sender", (it) => (it < FULL_SIZES.senders ? 0 : 1)],
  ["executes no batch", (it) => (it < FULL_SIZES.transfers ? 0 : 1)],
])("a system that %s fails the balance check", async (_, timesOf) => {
  const checked = withBalanceCheck(ledgerOf(FULL_SIZES.senders, timesOf), sendEveryKind);
  await expect(checked).rejects.toThrow(/account \d+ has \d+, but should have \d+/);
});

test("a run that changes no balance fails the balance check", async () => {
  const ledger = ledgerOf(FULL_SIZES.senders, () => 1);
  await expect(withBalanceCheck(ledger, async () => 0)).rejects.toThrow(/change no balance/);
});
