/** The rate cards of a devnet's makers. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";
import { type Entries, performTask } from "@touchmark/tasks";
import { setRateCard } from "@touchmark/tasks/shop";
import type { Actors } from "./actors.ts";
import { COMPANIES } from "./companies.ts";
import { CURRENCY } from "./devnet-home.ts";
import { readDomains } from "./enabled-domains.ts";
import { fund } from "./faucet.ts";

const DONE_FILE = "rate-cards.done";
/** Moe starts without money, and each order holds a deposit. */
const DEPOSIT_FUNDS = 10_000;

function locationOf(maker: keyof typeof COMPANIES) {
  const { city, country } = COMPANIES[maker];
  return { town: city, country };
}

const RATE_CARDS: Readonly<Record<string, Entries>> = {
  mia: {
    process: "FDM printing",
    ...locationOf("mia"),
    buildVolume: "250x210x220",
    materials: ["PLA=0.12:black,white,grey,red,blue", "PETG=0.16:black,white,clear"],
    setupFee: "3.00",
    minPrice: "5.00",
    leadTime: "3d",
    taxBps: "19%",
    discounts: ["5=5%", "20=15%"],
    zones: ["DE=4.90:2d", "EU=9.90:4d", "GB,CH,NO=14.90:6d", "US,CA=19.90:9d", "world=29.90:14d"],
  },
  max: {
    process: "Large FDM printing",
    ...locationOf("max"),
    buildVolume: "600x600x660",
    materials: ["PLA=0.09:black,white,green,orange", "PETG=0.13:black,blue", "ABS=0.14:black,grey"],
    setupFee: "4.50",
    minPrice: "6.00",
    leadTime: "6d",
    taxBps: "21%",
    discounts: ["10=10%"],
    zones: ["NL,BE=3.95:2d", "EU=7.50:4d", "GB=11.50:5d", "US=22.00:10d", "world=27.00:16d"],
  },
  moe: {
    process: "FDM and SLS printing",
    ...locationOf("moe"),
    buildVolume: "340x340x600",
    materials: ["PLA=0.10:black,white,yellow", "Nylon PA12=0.32:white,black,grey", "TPU=0.45:white,black"],
    setupFee: "6.00",
    minPrice: "12.00",
    pricePerBoxLitre: "4.00",
    leadTime: "4d",
    taxBps: "20%",
    discounts: ["10=12%", "50=25%"],
    zones: ["GB=4.50:2d", "EU=12.00:5d", "US=16.00:7d", "world=24.00:12d"],
  },
};

/** An interrupted call resumes. A finished one is not repeated, because the user may have changed the cards. */
export async function publishRateCards(actors: Actors): Promise<void> {
  const done = join(actors.devnet.directory, DONE_FILE);
  if (existsSync(done) || !(await readDomains(actors)).includes("shop")) return;
  const publish = async ([maker, card]: readonly [string, Entries]) =>
    performTask(await actors.once(maker, `${maker} rate card`), setRateCard, { ...card, currency: CURRENCY });
  await Promise.all([fund(actors, ["moe"], DEPOSIT_FUNDS), ...Object.entries(RATE_CARDS).map(publish)]);
  writeDurably(done, "");
}
