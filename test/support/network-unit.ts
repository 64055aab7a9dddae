/** Makes a unit on a `TestNetwork`, and reads its passport. */
import { deepStrictEqual } from "node:assert/strict";
import { op } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { NodePassportSource, type Passport, readPassport, trustGenesis } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { Amount, must, secretKeyFromSeed, utf8ToBytes } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { resolveUnit, TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import { createDesign } from "@touchmark/tasks/designs";
import { createMachine, finishJob, startJob } from "@touchmark/tasks/production";
import { assignUnitGtins, confirmCompanyPrefix } from "@touchmark/tasks/units";
import type { TestNetwork } from "./network.ts";

export const UNIT = { title: "Bracket", serial: "BRACKET-1", gtin: "09521234000013" } as const;

function clientOf(network: TestNetwork, node: number, options: Partial<TaskClientOptions>): TaskClient {
  const trusted = trustGenesis(network.genesis.json, NATIVE_CRYPTO);
  return new TaskClient({ apis: [network.api(node)], trusted, crypto: NATIVE_CRYPTO, ...options });
}

/** The last party designs and makes `UNIT` through node 0. */
export async function makeUnit(network: TestNetwork): Promise<void> {
  const { title, serial, gtin } = UNIT;
  const [registrar, key] = [
    must(network.registrars[0], "a registrar"),
    must(network.parties.at(-1), "a party"),
  ];
  const participant = network.genesis.idOf(key);
  for (const role of ["designer", "maker"] as const)
    deepStrictEqual(
      await network.send(registrar, op("participant.grant", { participant, role, until: undefined }), 0),
      "ok",
    );
  await confirmCompanyPrefix(clientOf(network, 0, { key: registrar }), {
    prefix: "9521234",
    holder: participant,
  });

  const printerKey = async () => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(97)));
  const maker = clientOf(network, 0, { key, localKey: printerKey });
  const file = { name: "bracket.txt", source: bytesSource(utf8ToBytes(title)) };
  const { version } = await createDesign(maker, {
    file,
    title,
    currency: "EUR",
    policy: "open",
    price: Amount.of(0),
  });
  const { machine } = await createMachine(maker, { model: "P400", serial: "P-1", newKey: printerKey });
  const { job } = await startJob(maker, { target: { version }, type: "stock", quantity: 1, machine });
  const { units } = await finishJob(maker, { job, serials: [serial] });
  await assignUnitGtins(maker, { gtin, serial, units: units.map((it) => it.unit) });
}

/**
 * Reads a passport as a visitor that trusts only the genesis. `name` is what a user would type. The default, a
 * Digital Link, needs no index.
 */
export async function passportAt(
  network: TestNetwork,
  node: number,
  name = `https://id.example/01/${UNIT.gtin}/21/${UNIT.serial}`,
): Promise<Passport> {
  const client = clientOf(network, node, {});
  const { id: unit } = await resolveUnit(client, name);
  return await readPassport(new NodePassportSource(client.api, client.light), { unit });
}
