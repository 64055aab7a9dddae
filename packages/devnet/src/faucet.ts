import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";
import { Amount, bytesToHex, type Id, must } from "@touchmark/core";
import { currencies, supplies } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { hashFile } from "@touchmark/tasks/internal/files";
import { attestReserves, mintMoney } from "@touchmark/tasks/payments";
import { type Actors, sampleFile } from "./actors.ts";
import { CURRENCY, type Devnet } from "./devnet-home.ts";

/** Each attestation leaves room to mint another 10 million EUR. */
const SPARE_RESERVES = 1_000_000_000;

/** Attests more reserves if they would not cover the amount, or if the attestation has expired. */
export async function coverWithReserves(actors: Actors, amount: Amount, currency = CURRENCY): Promise<void> {
  const attestor = await actors.as("attestor");
  const { supply } = must(await attestor.get(supplies, currency), "the supply of a currency");
  const { attested, attestedUntil } = await attestor.require(currencies, currency);
  if (supply + amount <= attested && attestor.now() < attestedUntil) return;
  const reserves = Amount.of(Math.min(Amount.max, supply + amount + SPARE_RESERVES));
  const report = await hashFile(
    sampleFile("reserves.txt", `Imaginary reserves of ${reserves} for ${currency}`),
  );
  await attestReserves(attestor, { amount: reserves, currency, report });
}

/** The test bank books a deposit for each file in this directory, so that its balance covers the faucet's money. */
export function faucetDirectory({ directory }: Pick<Devnet, "directory">): string {
  return join(directory, "test-bank", "faucet");
}

export async function mint(actors: Actors, bank: TaskClient, to: Id<"acct">, amount: Amount): Promise<void> {
  const { txid } = await mintMoney(bank, { to, amount, currency: CURRENCY });
  writeDurably(join(faucetDirectory(actors.devnet), `${bytesToHex(txid)}.txt`), `${amount}`);
}

/** Mints test money for each of the accounts. */
export async function giveMoney(
  actors: Actors,
  accounts: readonly Id<"acct">[],
  amount: Amount,
): Promise<void> {
  await coverWithReserves(actors, Amount.of(amount * accounts.length));
  const bank = await actors.as("bank");
  await Promise.all(accounts.map((to) => mint(actors, bank, to, amount)));
}

/** Like `giveMoney`, for the devnet's own participants. */
export function fund(actors: Actors, names: readonly string[], amount: number): Promise<void> {
  const accounts = names.map((it) => actors.account(it));
  return giveMoney(actors, accounts, Amount.of(amount));
}
