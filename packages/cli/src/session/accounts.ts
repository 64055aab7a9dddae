/** Reads accounts and balances, with proofs if a genesis is known. */

import type { BalancesResponse } from "@touchmark/api";
import type { LightClient } from "@touchmark/client/light";
import { bytesToHex, type Id } from "@touchmark/core";
import { accountUsage, balances, keys } from "@touchmark/state";
import { notFoundError } from "../terminal/errors.ts";
import type { Session } from "./session.ts";

type Balances = BalancesResponse["items"];

/** The participant that a public key belongs to, or used to. */
export async function accountOfKey(session: Session, key: Uint8Array): Promise<Id<"acct">> {
  const light = await session.light();
  if (light === undefined) return (await session.api.participant(key)).id;
  const { value } = await light.read(keys, key);
  if (value?.kind === "participant") return value.id;
  const advice = "Check the key and the network. A registrar can register a new participant.";
  throw notFoundError(`no participant has the key ${bytesToHex(key)}`, advice);
}

/** Takes only the currency codes from the node's list. The proven number of balances shows that none is missing. */
export async function proveBalances(
  light: LightClient,
  account: Id<"acct">,
  listed: Balances,
): Promise<Balances> {
  const proven: Balances[number][] = [];
  for (const currency of new Set(listed.map((it) => it.currency))) {
    const { value: balance } = await light.read(balances, { account, currency });
    if (balance !== undefined) proven.push({ currency, balance });
  }
  const count = (await light.read(accountUsage, account)).value?.balances ?? 0;
  if (count !== proven.length)
    throw light.unproven(`got ${proven.length} balances, but the account has ${count}`);
  return proven;
}
