/** Gives a new devnet's participants their addresses, money, message keys, machines, material and seals. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";
import { Amount } from "@touchmark/core";
import { setUpMessages } from "@touchmark/tasks/messages";
import { createSeals } from "@touchmark/tasks/units";
import type { Actors } from "./actors.ts";
import { writePartiesFile } from "./companies.ts";
import {
  addGauge,
  addPrinter,
  appointAssessors,
  chipsNamed,
  setUpProgramme,
  setUpStandard,
  supplyMaterial,
} from "./equipment.ts";
import { coverWithReserves, mint } from "./faucet.ts";
import { confirmPrefixes } from "./gtins.ts";

const DONE_FILE = "setup.done";
const FUNDED = ["ada", "ben", "mia", "max", "ivo", "cy", "sue", "financier"];
const WITH_MESSAGES = [...FUNDED, "arbiter", "backup", "registrar"];
const STARTING_BALANCE = Amount.of(1_000_000);
const BLANK_SEALS = 24;

export async function setUp(actors: Actors): Promise<void> {
  writePartiesFile(actors.devnet.directory, actors.devnet.accounts);

  const done = join(actors.devnet.directory, DONE_FILE);
  if (existsSync(done)) return;
  await Promise.all([
    mintStartingBalances(actors),
    stockSeals(actors),
    confirmPrefixes(actors),
    equip(actors),
    ...["mia", "max"].map((maker) => appointAssessors(actors, maker, "certifier", "ivo")),
    ...["ada", "ben"].map((designer) => appointAssessors(actors, designer, "certifier")),
    ...WITH_MESSAGES.map(async (name) => setUpMessages(await actors.once(name, `messages of ${name}`), {})),
    addPrinter(actors, "mia", "DE-BY"),
    addPrinter(actors, "max", "NL"),
  ]);
  writeDurably(done, "");
}

async function mintStartingBalances(actors: Actors): Promise<void> {
  await coverWithReserves(actors, Amount.of(STARTING_BALANCE * FUNDED.length));
  await Promise.all(
    FUNDED.map(async (name) =>
      mint(actors, await actors.once("bank", name), actors.account(name), STARTING_BALANCE),
    ),
  );
}

async function stockSeals(actors: Actors): Promise<void> {
  await createSeals(await actors.once("sealer", "stock"), {
    chips: await chipsNamed(actors, "stock", BLANK_SEALS),
  });
}

async function equip(actors: Actors): Promise<void> {
  const standard = await setUpStandard(actors);
  const [programme] = await Promise.all([
    setUpProgramme(actors, standard),
    addGauge(actors, "ivo", standard),
  ]);
  await Promise.all(["mia", "max"].map((maker) => supplyMaterial(actors, maker, programme)));
}
