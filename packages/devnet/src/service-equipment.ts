/** The devnet service's routes for machine keys and software chips. They use the same files as the CLI. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { SealChip } from "@touchmark/client";
import { decryptKeyFile, isKeyFileEncrypted, parseKeyFile } from "@touchmark/client/keys";
import { openChips } from "@touchmark/client/native";
import { bytesToHex, equalBytes, hexToBytes } from "@touchmark/core";
import { keys } from "@touchmark/state";
import type { Actors } from "./actors.ts";
import { chipDirectoryOf, chipNamed } from "./equipment.ts";

/** The name becomes part of a path. */
const CHIP_NAME = /^[a-z0-9-]{1,32}$/;

function hexParameter(query: URLSearchParams, name: string): Uint8Array {
  const bytes = hexToBytes(query.get(name) ?? "");
  if (bytes === undefined || bytes.length === 0) {
    throw new Error(`The parameter ${name} must be hexadecimal.`);
  }
  return bytes;
}

function describeChip({ uid, chip }: SealChip) {
  return { ...chip, uid: bytesToHex(uid), key: bytesToHex(chip.key) };
}

/** The home can also hold its user's own keys, so the ledger must confirm that this one is a machine's. */
async function machineKey(actors: Actors, query: URLSearchParams): Promise<{ readonly seed?: string }> {
  const key = hexParameter(query, "key");
  if ((await (await actors.as("mia")).get(keys, key))?.kind !== "machine") return {};
  const directory = join(actors.devnet.directory, "keys");
  const file = readdirSync(directory)
    .filter((name) => name.endsWith(".json"))
    .map((name) => parseKeyFile(readFileSync(join(directory, name), "utf8")))
    .find((it) => it?.publicKey === bytesToHex(key));
  const secret = file === undefined || isKeyFileEncrypted(file) ? undefined : await decryptKeyFile(file, "");
  return typeof secret === "object" ? { seed: bytesToHex(secret.bytes) } : {};
}

async function listChips(actors: Actors) {
  return (await openChips(chipDirectoryOf(actors))).map(describeChip);
}

async function createChip(actors: Actors, query: URLSearchParams) {
  const name = query.get("name") ?? "";
  if (!CHIP_NAME.test(name)) {
    throw new Error("A chip's name has up to 32 lowercase letters, digits and hyphens.");
  }
  return describeChip(await chipNamed(actors, name));
}

/** The chip's key and counter stay in its file, so that the browser never holds a second copy of the chip. */
async function challengeChip(actors: Actors, query: URLSearchParams) {
  const uid = hexParameter(query, "uid");
  const chip = (await openChips(chipDirectoryOf(actors))).find((it) => equalBytes(it.uid, uid));
  if (chip === undefined) throw new Error("The devnet has no chip with this UID.");
  const response = await chip.respond(actors.trusted.chainId, hexParameter(query, "digest"));
  return { ...response, signature: bytesToHex(response.signature) };
}

export const EQUIPMENT_ROUTES = {
  "GET /machine-key": machineKey,
  "GET /chips": listChips,
  "POST /chips": createChip,
  "POST /chips/challenge": challengeChip,
};
