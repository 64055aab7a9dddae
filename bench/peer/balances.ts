/** Checks that a system has executed each transfer once. */
import { must } from "@touchmark/core";
import { PAYEE_STRIDE } from "../net/load.ts";
import type { Driver, Send } from "../net/method.ts";

/**
 * If every sender paid a different account, each round of transfers would restore all balances, and a lost
 * round would pass the check. So one transfer in this many pays the neighbour of its usual payee.
 */
const REDIRECT_EVERY = 100;

export interface Accounts {
  readonly driver: Driver;
  readonly prepareWithSdk?: (number: number) => Send;
  /** The balance of each sender after all final transfers. Throws if the validators disagree. */
  readBalances(): Promise<readonly number[]>;
}

/** The index of the account that a transfer pays 1. Its payer is `number % senders`. */
export function payeeOf(number: number, senders: number): number {
  return (PAYEE_STRIDE * number + (number % REDIRECT_EVERY === 0 ? 2 : 1)) % senders;
}

/** `measure` must send every transfer that it prepares. */
export async function withBalanceCheck<Network extends Accounts, Result>(
  network: Network,
  measure: (network: Network) => Promise<Result>,
): Promise<Result> {
  const { driver, prepareWithSdk } = network;
  const opening = await network.readBalances();
  const expected = [...opening];
  const add = (account: number, amount: number): void => {
    expected[account] = must(expected[account], "a balance") + amount;
  };
  const record = (number: number): number => {
    add(number % expected.length, -1);
    add(payeeOf(number, expected.length), 1);
    return number;
  };
  const result = await measure({
    ...network,
    driver: {
      prepareBatch: (numbers, turn) => driver.prepareBatch(numbers.map(record), turn),
      prepareOne: (number, wait) => driver.prepareOne(record(number), wait),
    } satisfies Driver,
    ...(prepareWithSdk && { prepareWithSdk: (number: number) => prepareWithSdk(record(number)) }),
  });
  if (expected.every((it, account) => it === opening[account]))
    throw new Error("The transfers of this run change no balance, so the run cannot be checked.");
  const actual = await network.readBalances();
  const wrong = expected.findIndex((it, account) => it !== actual[account]);
  if (wrong >= 0)
    throw new Error(
      `After the run, account ${wrong} has ${actual[wrong]}, but should have ${expected[wrong]}.`,
    );
  return result;
}
