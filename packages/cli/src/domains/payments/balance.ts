import type { BalancesResponse } from "@touchmark/api";
import { allItems } from "@touchmark/client";
import type { LightClient } from "@touchmark/client/light";
import { formatDecimal } from "@touchmark/client/text";
import { bytesToHex, idToText } from "@touchmark/core";
import { currencies } from "@touchmark/state";
import { proveBalances } from "../../session/accounts.ts";
import {
  ACCOUNT_ADVICE,
  AS_OF,
  type AsOf,
  asOf,
  lightAsOf,
  printVerification,
  resolveAccount,
} from "../../session/as-of.ts";
import { command } from "../../session/command.ts";
import type { Session } from "../../session/session.ts";
import { usageError } from "../../terminal/errors.ts";
import type { Row } from "../../terminal/output.ts";

const CURRENCIES_MAX = 1_000;

/** Text shows decimal money. JSON keeps the ledger's minor units, and adds the number of decimals. */
async function balanceRow(
  { api, isJson }: Session,
  light: LightClient | undefined,
  { currency, balance: { free, held, frozen } }: BalancesResponse["items"][number],
): Promise<Row> {
  const record =
    light === undefined
      ? (await api.list(currencies, { limit: CURRENCIES_MAX })).items.find((it) => it.id === currency)?.record
      : (await light.read(currencies, currency)).value;
  const decimals = record?.decimals;
  if (isJson) return { currency, free, held, frozen: frozen && bytesToHex(frozen), decimals };
  const format = (amount: number) =>
    decimals === undefined ? `${amount} minor units` : formatDecimal(amount, decimals);
  return { currency, free: format(free), held: format(held), frozen: frozen && "yes" };
}

export const addBalanceCommand = command("pay balance [account]", {
  summary: "Show an account's free money, and the money on hold for orders, bids and payments",
  examples: ["pay balance --as ada", "pay balance acct1…"],
  flags: [["--as <name>", "Use the account of this key"], AS_OF],
  csv: true,
}).onSession(async (session, text: string | undefined, { as, height }: { as?: string } & AsOf) => {
  const [only] = session.keys.names();
  const name = text ?? as ?? only;
  if (name === undefined) throw usageError("no account given", ACCOUNT_ADVICE);
  session.readAccess.prefer(name);
  const account = await resolveAccount(session, name);
  const list = () =>
    allItems((after) => session.api.balances(account, { ...asOf(height), ...(after && { after }) }));
  const light = await lightAsOf(session, height);
  const items = light === undefined ? await list() : await proveBalances(light, account);
  const rows = await Promise.all(items.map((it) => balanceRow(session, light, it)));
  const owned = rows.map((it) => ({
    account: idToText("acct", account),
    ...it,
    isProven: light !== undefined,
  }));
  const columns = [
    "currency",
    "free",
    "held",
    ...(session.isCsv || items.some((it) => it.balance.frozen) ? ["frozen"] : []),
  ];
  session.out.list(columns, owned, "No balances.", { csvColumns: ["account"] });
  printVerification(session, light, height);
});
