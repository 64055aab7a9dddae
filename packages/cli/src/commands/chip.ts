import { bindSeal, bytesToHex, Height, proveSeal, provisionSeal } from "@touchmark/client";
import { ChipFile } from "@touchmark/client/native";
import { type Command, Option } from "commander";
import { usageError } from "../common/errors.ts";
import { parseId, requiredOption, withExample } from "../common/flags.ts";
import type { Session, SessionOf } from "../common/session.ts";
import {
  resolveActor,
  type SubmitFlags,
  signAndSubmit,
  submitOperation,
  withTransactionFlags,
} from "./operations.ts";

/** N-97: commands for software chips, which are files that simulate the secure chip in a seal. */

function addFileCommands(chip: Command, sessionOf: SessionOf): void {
  withExample(chip.command("new <file>"), "chip new chip.json")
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
  withExample(chip.command("show <file>"), "chip show chip.json")
    .description("Show a chip's UID, public key, counter and tamper flag")
    .action(async (file: string, _: object, command: Command) => {
      const { uid, chip: identity, counter, isOpened } = await ChipFile.open(file);
      const { kind: profile, algorithm, key } = identity;
      const fields = { uid: bytesToHex(uid), profile, algorithm, publicKey: bytesToHex(key) };
      sessionOf(command).out.record({ ...fields, counter, isOpened });
    });
  withExample(chip.command("tamper <file>"), "chip tamper chip.json")
    .description("Permanently mark a chip as tampered with")
    .action(async (file: string) => {
      await (await ChipFile.open(file)).tamper();
    });
}

interface BindOptions extends SubmitFlags {
  readonly seal: string;
  readonly unit: string;
  readonly slot: string;
}

interface ProveOptions extends SubmitFlags {
  readonly seal: string;
  readonly purpose: "check" | "activate" | "receive";
  readonly order?: string;
}

function purposeOf({ purpose, order }: ProveOptions): Parameters<typeof proveSeal>[2]["purpose"] {
  if (purpose !== "receive") return { kind: purpose };
  if (order === undefined)
    throw usageError("--purpose receive requires an order", "Pass its id with --order.");
  return { kind: "receive", order: parseId("ordr", order) };
}

/** Prefers the proven ledger head, which needs no sign-in. */
async function latestBlock(session: Session) {
  const light = await session.light();
  if (light !== undefined) return (await light.readHead()).header;
  const [latest] = (await session.api.blocks({ limit: 1 })).items;
  if (latest !== undefined) return latest;
  throw usageError("the chain has no blocks yet", "Submit any transaction, then try again.");
}

export function addChipCommands(program: Command, sessionOf: SessionOf): void {
  const chip = program.command("chip").description("Manage software chips and use them as seals");
  addFileCommands(chip, sessionOf);
  const provision = withTransactionFlags(chip.command("provision <file>"))
    .description("Register a chip as a seal")
    .action(async (file: string, options: SubmitFlags, command: Command) => {
      const session = sessionOf(command);
      const { chainId, by } = await resolveActor(session, options);
      const device = await ChipFile.open(file);
      const request = `chip provision ${bytesToHex(device.chip.key)}`;
      await signAndSubmit(session, await provisionSeal(chainId, device, by), options, request);
    });
  withExample(provision, "chip provision chip.json --as sealer");
  const bind = withTransactionFlags(chip.command("bind <file>"))
    .description("Bind a seal to a unit")
    .addOption(requiredOption("--seal <id>", "Id of the seal (seal1…)"))
    .addOption(requiredOption("--unit <id>", "Id of the unit (unit1…)"))
    .addOption(requiredOption("--slot <text>", "Where the seal is attached on the unit"))
    .action(async (file: string, options: BindOptions, command: Command) => {
      const session = sessionOf(command);
      const { chainId } = await resolveActor(session, options);
      const { seal, unit, slot } = options;
      const placement = { seal: parseId("seal", seal), unit: parseId("unit", unit), slot };
      const device = await ChipFile.open(file);
      const request = `chip bind ${bytesToHex(device.chip.key)} ${seal} ${unit} ${slot}`;
      await signAndSubmit(session, await bindSeal(chainId, device, placement), options, request);
    });
  withExample(bind, "chip bind chip.json --seal seal1… --unit unit1… --slot lid");
  const prove = withTransactionFlags(chip.command("prove <file>"))
    .summary("Challenge a seal's chip and check whether its unit is genuine")
    .description(
      "Have the chip sign a challenge from the latest block, submit the proof and check the unit. Exits with code 11 unless the result is genuine.",
    )
    .addOption(requiredOption("--seal <id>", "Id of the seal (seal1…)"))
    .addOption(
      new Option("--purpose <purpose>", "Purpose of the proof")
        .choices(["check", "activate", "receive"])
        .default("check"),
    )
    .option("--order <id>", "Order being received, for --purpose receive")
    .action(async (file: string, options: ProveOptions, command: Command) => {
      const session = sessionOf(command);
      const seal = parseId("seal", options.seal);
      const purpose = purposeOf(options);
      const { chainId, by } = await resolveActor(session, options);
      const scan = async () => {
        const { height, blockHash: block } = await latestBlock(session);
        const challenge = { seal, height: Height.of(height), block, by, purpose };
        return await submitOperation(
          session,
          await proveSeal(chainId, await ChipFile.open(file), challenge),
          options,
        );
      };
      const first = await scan();
      if (first?.outcome.code !== "COUNTER_STALE" || options.once !== undefined) return await first?.report();
      // SE-4: a clone with a higher counter was proved in the challenged block or later. Only a response to a newer
      // block proves this to the ledger.
      await first.discard();
      await (await scan())?.report();
    });
  withExample(prove, "chip prove chip.json --seal seal1… --purpose receive --order ordr1…");
}
