/** Commands for software chips, which are files that simulate the secure chip in a seal. */

import { ChipFile } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { Option } from "commander";
import { command, commands } from "../../session/command.ts";

const createCommand = command("unit chip create <file>", {
  summary: "Create a software chip in a file (for tests and demos only)",
  examples: ["unit chip create chip.json"],
  flags: [
    new Option("--profile <profile>", "Chip type (a counter chip also counts its responses)")
      .choices(["counter", "challenge"])
      .default("counter"),
    new Option("--algorithm <name>", "Signature algorithm").choices(["p256", "ed25519"]).default("p256"),
  ],
}).onSession(async (session, file: string, options: Parameters<typeof ChipFile.create>[1]) => {
  const { uid, chip: identity } = await ChipFile.create(file, options);
  session.out.record({ file, uid: bytesToHex(uid), publicKey: bytesToHex(identity.key) });
});

const showCommand = command("unit chip show <file>", {
  summary: "Show a chip's UID, public key, counter and tamper flag",
  examples: ["unit chip show chip.json"],
}).onSession(async (session, file: string) => {
  const { uid, chip: identity, counter, isOpened } = await ChipFile.open(file);
  const { kind: profile, algorithm, key } = identity;
  const fields = { uid: bytesToHex(uid), profile, algorithm, publicKey: bytesToHex(key) };
  session.out.record({ ...fields, counter, isOpened });
});

const tamperCommand = command("unit chip tamper <file>", {
  summary: "Permanently mark a chip as tampered with",
  examples: ["unit chip tamper chip.json"],
}).onSession(async (_, file: string) => (await ChipFile.open(file)).tamper());

export const addChipCommands = commands(createCommand, showCommand, tamperCommand);
