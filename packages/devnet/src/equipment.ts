/** The devnet's standard, machines, material and chips. Each step executes once, so all can be repeated. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_CHIP_TYPE, type SealChip } from "@touchmark/client";
import { ChipFile, createDirectory } from "@touchmark/client/native";
import { parseMeasurement } from "@touchmark/client/text";
import { bytesToHex, DAY, Duration, type Id, must } from "@touchmark/core";
import type { Input, TaskClient } from "@touchmark/tasks";
import {
  appointAssessor,
  certifyProgramme,
  createAccreditation,
  createAudit,
  createProgramme,
  createStandard,
} from "@touchmark/tasks/certification";
import { calibrateMachine, createLot, createMachine } from "@touchmark/tasks/production";
import { despatchShipment, receiveShipment } from "@touchmark/tasks/purchasing";
import { setNamingConsent } from "@touchmark/tasks/units";
import type { Actors } from "./actors.ts";

export const MATERIAL = "PLA";
const YEAR = Duration.of(365n * DAY);
const OFFICES = { certifier: "certifier", auditor: "auditor", ivo: "lab" } as const;

/** Publishes DEV-1, and accredits the certifier, the auditor and Ivo under it. */
export async function setUpStandard(actors: Actors): Promise<Id<"stnd">> {
  const { standard } = await createStandard(await actors.once("bureau", "standard"), {
    code: "DEV-1",
    auditMaxAge: YEAR,
  });
  await Promise.all(
    Object.entries(OFFICES).map(async ([name, office]) =>
      createAccreditation(await actors.once("bureau", name), {
        standard,
        holder: actors.account(name),
        office,
        validFor: YEAR,
      }),
    ),
  );
  return standard;
}

/** The printer's serial number and the name of its key are `OWNER-printer`. */
export async function addPrinter(actors: Actors, owner: string, region: string): Promise<Id<"mach">> {
  const serial = `${owner}-printer`;
  const { machine } = await createMachine(await actors.once(owner, serial), {
    ...{ type: "fabricator", model: "MK4", serial, region, processes: ["fdm"], materials: [MATERIAL] },
    newKey: () => actors.signer(serial),
  });
  return machine;
}

export async function addGauge(actors: Actors, owner: string, standard: Id<"stnd">): Promise<Id<"mach">> {
  const serial = `${owner}-gauge`;
  const gauge = { type: "instrument", model: "CMM 7", serial, newKey: () => actors.signer(serial) } as const;
  const { machine } = await createMachine(await actors.once(owner, serial), gauge);
  await calibrateMachine(await actors.once("auditor", serial), { machine, standard, validFor: YEAR });
  return machine;
}

export async function appointAssessors(actors: Actors, company: string, ...names: readonly string[]) {
  await Promise.all(
    names.map(async (name) =>
      appointAssessor(await actors.once(company, `${name} for ${company}`), {
        assessor: actors.account(name),
      }),
    ),
  );
}

/** Certifies Sue as a producer of the material. */
export async function setUpProgramme(
  actors: Actors,
  standard: Id<"stnd">,
  material = MATERIAL,
): Promise<Id<"prog">> {
  await appointAssessors(actors, "sue", "auditor", "certifier");
  const step = `programme ${material}`;
  const application = { standard, material, capacity: parseMeasurement("10000kg"), validFor: YEAR };
  const { programme } = await createProgramme(await actors.once("sue", step), application);
  const { audit } = await createAudit(await actors.once("auditor", step), {
    programme,
    verdict: "pass",
  });
  await certifyProgramme(await actors.once("certifier", step), { programme, audit });
  return programme;
}

type Price = Input<typeof despatchShipment.input>["price"];

/** Returns the receiver's lot. */
export async function handOverLot(from: TaskClient, to: TaskClient, lot: Id<"lot">, price?: Price) {
  const goods = { reference: `DN-${bytesToHex(lot).slice(0, 8).toUpperCase()}`, lots: [{ id: lot }] };
  const { id: shipment } = await despatchShipment(from, { ...goods, to: await to.me(), price });
  return must((await receiveShipment(to, { shipment })).lots[0], "the received lot");
}

export async function supplyMaterial(
  actors: Actors,
  maker: string,
  programme: Id<"prog">,
): Promise<Id<"lot">> {
  const sue = await actors.once("sue", maker);
  const quantity = parseMeasurement("100kg");
  await setNamingConsent(sue, {});
  const { lot } = await createLot(sue, { material: MATERIAL, quantity, programme });
  return await handOverLot(sue, await actors.once(maker, maker), lot);
}

export function chipDirectoryOf({ devnet }: Actors): string {
  return join(devnet.directory, "chips");
}

/** The software chip `NAME.json` in the devnet's `chips` directory. A missing one is created. */
export function chipNamed(actors: Actors, name: string): Promise<SealChip> {
  createDirectory(chipDirectoryOf(actors));
  const path = join(chipDirectoryOf(actors), `${name}.json`);
  return existsSync(path) ? ChipFile.open(path) : ChipFile.create(path, DEFAULT_CHIP_TYPE);
}

/** The chips `PREFIX-1`, `PREFIX-2` and so on. */
export function chipsNamed(actors: Actors, prefix: string, count: number): Promise<readonly SealChip[]> {
  return Promise.all(Array.from({ length: count }, (_, at) => chipNamed(actors, `${prefix}-${at + 1}`)));
}
