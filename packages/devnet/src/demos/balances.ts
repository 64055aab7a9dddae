/** Compares the changes of proven balances with the amounts that a demo has calculated by hand. */

import { formatMoney } from "@touchmark/client/text";
import { balances } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import type { Actors } from "../actors.ts";
import { CURRENCY, CURRENCY_DECIMALS } from "../devnet-home.ts";
import { type DemoOutput, mismatchError } from "./demo.ts";

/** By participant, the expected change in minor units and its reason. */
type Expected = Readonly<Record<string, readonly [amount: number, reason: string]>>;

interface WatchOptions {
  readonly currency?: string;
  /** Counts held money too. */
  readonly withHeld?: boolean;
  /** Reads every balance. By default each participant reads its own, which the community fund cannot do. */
  readonly reader?: TaskClient;
}

export interface BalanceWatch {
  /** By participant, the change since the watch started. */
  changes(): Promise<Readonly<Record<string, number>>>;
  /** Prints the changes as a table. Throws unless they are the expected ones. */
  check(out: DemoOutput, expected: Expected): Promise<void>;
}

export async function watchBalances(
  actors: Actors,
  names: readonly string[],
  { currency = CURRENCY, withHeld = false, reader }: WatchOptions = {},
): Promise<BalanceWatch> {
  const read = async (name: string) => {
    const client = reader ?? (await actors.as(name));
    const balance = await client.get(balances, { account: actors.account(name), currency });
    return balance === undefined ? 0 : balance.free + (withHeld ? balance.held : 0);
  };
  const before = await Promise.all(names.map(read));
  const changes = async () => {
    const after = await Promise.all(names.map(read));
    return Object.fromEntries(names.map((name, at) => [name, (after[at] ?? 0) - (before[at] ?? 0)]));
  };
  const money = (amount: number) => formatMoney(amount, { code: currency, decimals: CURRENCY_DECIMALS });
  const check = async (out: DemoOutput, expected: Expected) => {
    const rows = Object.entries(await changes()).map(([participant, change]) => {
      const [amount, reason] = expected[participant] ?? [0, ""];
      return { participant, change: money(change), expected: money(amount), reason };
    });
    out.note("");
    out.list(["participant", "change", "expected", "reason"], rows, "No participants.");
    if (rows.some((it) => it.change !== it.expected)) {
      throw mismatchError("the balances differ from the expected amounts");
    }
  };
  return { changes, check };
}
