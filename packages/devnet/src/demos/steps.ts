/** Sequences of tasks that several demos run. */

import type { SealChip } from "@touchmark/client";
import { readAllBytes } from "@touchmark/client/files";
import { DAY, type Id } from "@touchmark/core";
import type { Input, TaskClient } from "@touchmark/tasks";
import { createCertificate } from "@touchmark/tasks/certification";
import { fetchFile } from "@touchmark/tasks/files";
import { finishJob, startJob } from "@touchmark/tasks/production";
import { receiveOrder, shipOrder } from "@touchmark/tasks/trade";
import { acceptUnit, activateSeals, attachSeals, createSeals, transferUnit } from "@touchmark/tasks/units";
import type { Actors } from "../actors.ts";
import { chipsNamed } from "../equipment.ts";
import { equipMaker, type MakerName } from "./products.ts";

/** The maker produces and ships the units of an accepted order, and the buyer receives them. */
export async function fulfilOrder(actors: Actors, order: Id<"ordr">, maker: MakerName, buyer: string) {
  const [client, { machine, lot }] = await Promise.all([actors.as(maker), equipMaker(actors, maker)]);
  const { job } = await startJob(client, { target: { order }, machine, lots: [lot] });
  const { units } = await finishJob(client, { job });
  await shipOrder(client, { order });
  await receiveOrder(await actors.as(buyer), { order });
  return units.map((it) => it.unit);
}

type SaleTerms = Omit<Input<typeof transferUnit.input>, "unit" | "to">;

/** Without a price in `terms`, the unit is a gift. */
export async function sellUnit(
  actors: Actors,
  unit: Id<"unit">,
  from: string,
  to: string,
  terms?: SaleTerms,
) {
  await transferUnit(await actors.as(from), { ...terms, unit, to: actors.account(to), expires: DAY });
  await acceptUnit(await actors.as(to), { unit });
}

/** The custodians release the key. The plaintext is checked against the digest on the ledger. */
export async function decryptFile(client: TaskClient, file: Id<"file">): Promise<void> {
  await fetchFile(client, { file, save: async (plaintext) => void (await readAllBytes(plaintext)) });
}

export async function certifyUnits(actors: Actors, units: readonly Id<"unit">[], standard: Id<"stnd">) {
  const certifier = await actors.as("certifier");
  await Promise.all(
    units.map((id) => createCertificate(certifier, { kind: "unit", subject: id, standard, verdict: "pass" })),
  );
}

/** Mia attaches a new seal to each unit, and Ivo scans it to activate it. The devnet's stock of seals is left alone. */
export async function sealUnits(
  actors: Actors,
  units: readonly Id<"unit">[],
  chipPrefix: string,
): Promise<readonly SealChip[]> {
  const chips = await chipsNamed(actors, chipPrefix, units.length);
  await createSeals(await actors.as("sealer"), { chips });
  await attachSeals(await actors.as("mia"), { units, chips, slot: "body" });
  await activateSeals(await actors.as("ivo"), { units, chips });
  return chips;
}
