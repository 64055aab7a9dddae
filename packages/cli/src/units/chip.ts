/** Commands for software chips, which are files that simulate the secure chip in a seal. */

import { ChipFile } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { type Command, Option } from "commander";
import type { SessionOf } from "../session/session.ts";
import { withExample } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

export function addChipCommands(program: Command, sessionOf: SessionOf): void {
  const chip = group(program, "unit")
    .command("chip")
    .description("Manage software chips, which `touchmark unit seal` uses as seals");
  withExample(chip.command("create <file>"), "unit chip create chip.json")
    .description("Create a software chip in a file (for tests and demos only)")
    .addOption(
      new Option("--profile <profile>", "Chip type (a counter chip also counts its responses)")
        .choices(["counter", "challenge"])
        .default("counter"),
    )
    .addOption(
      new Option("--algorithm <name>", "Signature algorithm").choices(["p256", "ed25519"]).default("p256"),
    )
    .action(async (file: string, options: Parameters<typeof ChipFile.create>[1], command: Command) => {
      const { uid, chip: identity } = await ChipFile.create(file, options);
      sessionOf(command).out.record({ file, uid: bytesToHex(uid), publicKey: bytesToHex(identity.key) });
    });
  withExample(chip.command("show <file>"), "unit chip show chip.json")
    .description("Show a chip's UID, public key, counter and tamper flag")
    .action(async (file: string, _: object, command: Command) => {
      const { uid, chip: identity, counter, isOpened } = await ChipFile.open(file);
      const { kind: profile, algorithm, key } = identity;
      const fields = { uid: bytesToHex(uid), profile, algorithm, publicKey: bytesToHex(key) };
      sessionOf(command).out.record({ ...fields, counter, isOpened });
    });
  withExample(chip.command("tamper <file>"), "unit chip tamper chip.json")
    .description("Permanently mark a chip as tampered with")
    .action(async (file: string) => {
      await (await ChipFile.open(file)).tamper();
    });
}
