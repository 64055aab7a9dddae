import { type Api, TransactionError } from "@touchmark/client";
import { formatMoney } from "@touchmark/client/text";
import { CliError, EXIT } from "../../terminal/errors.ts";
import type { Output } from "../../terminal/output.ts";
import type { Actors } from "../actors.ts";
import type { DevnetChannel } from "../channel.ts";
import { CURRENCY, CURRENCY_DECIMALS } from "../devnet-home.ts";

export interface Demo {
  readonly actors: Actors;
  /** One for each node. They can read every record, and are used only for the demo's reports. */
  readonly apis: readonly Api[];
  readonly out: Output;
  readonly channel: DevnetChannel;
}

/** The balance that is neither held nor frozen, in cents, as reported by the first node. */
export async function balanceOf({ actors, apis: [api] }: Demo, name: string): Promise<number> {
  const balances = await api?.balances(actors.account(name));
  return balances?.items.find((it) => it.currency === CURRENCY)?.balance.free ?? 0;
}

export function mismatchError(message: string): CliError {
  return new CliError(
    "DEMO_MISMATCH",
    EXIT.network,
    message,
    "This is a bug. Please report it, and keep the devnet's directory.",
  );
}

/** Reports that the ledger refused an attempt, which `text` describes, with this code. */
export async function expectRefusal(
  demo: Demo,
  code: string,
  text: string,
  attempt: Promise<unknown>,
): Promise<void> {
  const actual = await attempt.then(
    () => "success",
    (error: unknown) => (error instanceof TransactionError ? error.code : Promise.reject(error)),
  );
  if (actual !== code) throw mismatchError(`${text}: got ${actual}, expected ${code}`);
  demo.out.note(`${text}. The ledger refuses: ${code}.`);
}

export function formatCents(cents: number): string {
  return formatMoney(cents, { code: CURRENCY, decimals: CURRENCY_DECIMALS });
}
