/** Reads accounts and balances, with proofs if a genesis is known. */

import type { BalancesResponse } from "@touchmark/api";
import type { LightClient } from "@touchmark/client/light";
import { bytesToHex, type Id } from "@touchmark/core";
import { accountCurrencies, balances, isEmptyBalance, keys, participants } from "@touchmark/state";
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

/** T-21: every participant has a list of its currencies, so a node cannot omit a balance. */
export async function proveBalances(light: LightClient, account: Id<"acct">): Promise<Balances> {
  const { value: codes } = await light.read(accountCurrencies, account);
  if (codes === undefined && (await light.read(participants, account)).value !== undefined) {
    throw light.unproven("got no list of the account's currencies");
  }
  const proven: Balances[number][] = [];
  for (const currency of codes ?? []) {
    const { value: balance } = await light.read(balances, { account, currency });
    if (balance !== undefined && !isEmptyBalance(balance)) proven.push({ currency, balance });
  }
  return proven;
}
