/** A second currency, which the validators' operators license by vote. */

import { formatMoney } from "@touchmark/client/text";
import { Amount } from "@touchmark/core";
import { currencies } from "@touchmark/state";
import { proposeCurrency } from "@touchmark/tasks/governance";
import { mintMoney } from "@touchmark/tasks/payments";
import type { Actors } from "../actors.ts";
import { coverWithReserves } from "../faucet.ts";
import { passProposal } from "../votes.ts";

export const COMMUNITY_CURRENCY = { code: "ISAR", decimals: 2 } as const;

export function formatCommunityMoney(amount: number): string {
  return formatMoney(amount, COMMUNITY_CURRENCY);
}

async function licenseCurrency(actors: Actors): Promise<void> {
  const proposer = await actors.as("operator-0");
  const { code: currency, decimals } = COMMUNITY_CURRENCY;
  if ((await proposer.get(currencies, currency)) !== undefined) return;
  const offices = { issuer: actors.account("bank"), attestor: actors.account("attestor") };
  const { proposal } = await proposeCurrency(proposer, { code: currency, decimals, ...offices });
  await passProposal(actors, proposal);
}

/** Licenses the currency if the devnet lacks it, and mints these amounts for the named participants. */
export async function issueCommunityCurrency(
  actors: Actors,
  amounts: Readonly<Record<string, number>>,
): Promise<void> {
  await licenseCurrency(actors);
  const bank = await actors.as("bank");
  const currency = COMMUNITY_CURRENCY.code;
  await coverWithReserves(actors, Amount.of(Object.values(amounts).reduce((sum, it) => sum + it)), currency);
  await Promise.all(
    Object.entries(amounts).map(([name, amount]) =>
      mintMoney(bank, { to: actors.account(name), amount: Amount.of(amount), currency }),
    ),
  );
}
