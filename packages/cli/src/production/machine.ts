import { recipientFromText, recipientToText } from "@touchmark/client/files";
import { newKey } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { keys, MACHINE_CONDITIONS_MAX, type Machine, machineConditions, machines } from "@touchmark/state";
import { issueCertificate } from "@touchmark/tasks/certification";
import {
  acceptMachine,
  calibrateMachine,
  changeMachine,
  type MachineProfile,
  type NewMachineKey,
  offerMachine,
  registerMachine,
  rotateMachineKey,
  serialPrefixOf,
  updateMachine,
} from "@touchmark/tasks/production";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onRead, onWrite, parsePeriod } from "../session/invocation.ts";
import { type NewKeyFlags, PLAIN_KEYS_FLAG } from "../session/new-keys.ts";
import { fileField, findMachine, optionalFile, optionalStandard } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

function withKeyFlags(command: Command): Command {
  return command.option(...PLAIN_KEYS_FLAG);
}

/** Stores a key named after the machine. An unregistered key of that name is from an interrupted attempt. */
function machineKey(
  cli: Invocation,
  serial: string,
  { insecurePlainKeys = false }: NewKeyFlags,
): NewMachineKey {
  const store = cli.session.keys;
  const base = serialPrefixOf(serial).toLowerCase();
  return async () => {
    for (let number = 1; ; number++) {
      const name = number === 1 ? base : `${base}-${number}`;
      if (!store.names().includes(name)) await store.write(name, newKey(), { isPlain: insecurePlainKeys });
      if ((await cli.client.get(keys, await cli.publicKey(name))) === undefined)
        return await cli.signer(name);
    }
  };
}

async function machineFields(cli: Invocation, id: Id<"mach">) {
  const { key } = await cli.client.require(machines, id);
  return { machine: idToText("mach", id), key: await cli.keyNameOf(key) };
}

interface ProfileFlags {
  readonly process?: readonly string[];
  readonly material?: readonly string[];
  readonly tag?: readonly string[];
  readonly site?: string;
  readonly region?: string;
}

function withProfileFlags(command: Command): Command {
  return command
    .option("--process <name>", "A process that it can run, such as fdm or sls, repeatable", collect)
    .option("--material <name>", "A material that it can use, such as PLA, repeatable", collect)
    .option("--tag <text>", "Another capability that RFQs can ask for, repeatable", collect)
    .option("--site <text>", "Where it stands, such as a building")
    .option("--region <code>", "Its country or subdivision, such as DE or DE-BY");
}

function profileOf({ process, material, tag, site, region }: ProfileFlags): MachineProfile {
  return { processes: process, materials: material, tags: tag, site, region };
}

interface RegisterFlags extends ProfileFlags, NewKeyFlags {
  readonly type: Machine["kind"];
  readonly model: string;
  readonly parent?: string;
}

function addOwnerCommands(noun: Command, sessionOf: SessionOf): void {
  const register = defineCommand(noun, "register <serial>", {
    summary: "Register a machine and create its key",
    details:
      "The key is stored in your key store under the machine's serial number. The region defaults to your country.",
    examples: ["production machine create SLS-7 --model P400 --process sls --material PA12 --as mia"],
  })
    .addOption(requiredOption("--model <model>", "The model name. Kits are made for one model"))
    .addOption(
      new Option(
        "--type <type>",
        "A fabricator makes units, an instrument measures them, and a reader is a sensor",
      )
        .choices(["fabricator", "instrument", "reader"])
        .default("fabricator"),
    )
    .option("--parent <machine>", "The machine that this one is a part of");
  onWrite(
    withKeyFlags(withProfileFlags(register)),
    sessionOf,
    async (cli, serial: string, flags: RegisterFlags) => {
      const { type, model } = flags;
      const parent = flags.parent === undefined ? undefined : (await findMachine(cli, flags.parent)).id;
      const input = {
        type,
        model,
        serial,
        parent,
        ...profileOf(flags),
        newKey: machineKey(cli, serial, flags),
      };
      const { machine } = await registerMachine(cli.client, input);
      const next =
        type === "instrument"
          ? `production machine calibrate ${shortId("mach", machine)} --as AUDITOR`
          : "inbox";
      cli.done({
        message: `Registered ${serial}.`,
        fields: await machineFields(cli, machine),
        next: [next],
      });
    },
  );

  const update = defineCommand(noun, "update <machine>", {
    summary: "Change a machine's location or capabilities",
    details: "A repeatable flag replaces all earlier values of that flag. Everything else stays.",
    examples: ["production machine update mia-printer --material PLA --material PETG --as mia"],
  });
  onWrite(withProfileFlags(update), sessionOf, async (cli, name: string, flags: ProfileFlags) => {
    const profile = profileOf(flags);
    if (Object.values(profile).every((it) => it === undefined))
      throw usageError("nothing to change", "Pass --process, --material, --tag, --site or --region.");
    const { id, record } = await findMachine(cli, name);
    await updateMachine(cli.client, { machine: id, ...profile });
    cli.done({ message: `Updated ${record.serial}.`, fields: { machine: idToText("mach", id) } });
  });

  const rotate = defineCommand(noun, "rotate <machine>", {
    summary: "Replace a machine's key with a new one",
    examples: ["production machine rotate mia-printer --as mia"],
  });
  onWrite(withKeyFlags(rotate), sessionOf, async (cli, name: string, flags: NewKeyFlags) => {
    const { id, record } = await findMachine(cli, name);
    await rotateMachineKey(cli.client, { machine: id, newKey: machineKey(cli, record.serial, flags) });
    cli.done({ message: `Replaced the key of ${record.serial}.`, fields: await machineFields(cli, id) });
  });
}

const CHANGES = [
  ["suspend", "Stop a machine's key from working until you resume it", "Suspended"],
  ["resume", "Resume a suspended machine", "Resumed"],
  ["retire", "Retire a machine permanently", "Retired"],
  ["rescind", "Cancel or decline an offer to transfer a machine", "Cancelled the offer of"],
] as const;

function addTransferCommands(noun: Command, sessionOf: SessionOf): void {
  const transfer = defineCommand(noun, "transfer <machine>", {
    summary: "Offer a machine to another participant",
    examples: ["production machine transfer max-printer --to mia --as max"],
  }).addOption(requiredOption("--to <participant>", "The new owner"));
  onWrite(transfer, sessionOf, async (cli, name: string, flags: { readonly to: string }) => {
    const { id, record } = await findMachine(cli, name);
    await offerMachine(cli.client, { machine: id, to: await cli.participant(flags.to) });
    const next = [`production machine accept ${shortId("mach", id)} --as RECIPIENT`];
    cli.done({
      message: `Offered ${record.serial} to ${flags.to}.`,
      fields: { machine: idToText("mach", id) },
      next,
    });
  });

  const accept = defineCommand(noun, "accept <machine>", {
    summary: "Accept a machine that is offered to you, and give it a new key",
    details: "The previous owner's copy of the key stops working. The machine's calibration ends.",
    examples: ["production machine accept max-printer --as mia"],
  });
  onWrite(withKeyFlags(accept), sessionOf, async (cli, name: string, flags: NewKeyFlags) => {
    const { id, record } = await findMachine(cli, name);
    await acceptMachine(cli.client, { machine: id, newKey: machineKey(cli, record.serial, flags) });
    cli.done({ message: `You now own ${record.serial}.`, fields: await machineFields(cli, id) });
  });

  for (const [action, summary, past] of CHANGES) {
    const command = defineCommand(noun, `${action} <machine>`, {
      summary,
      examples: [`machine ${action} max-printer --as max`],
    });
    onWrite(command, sessionOf, async (cli, name: string) => {
      const { id, record } = await findMachine(cli, name);
      await changeMachine(cli.client, { machine: id, action });
      cli.done({ message: `${past} ${record.serial}.`, fields: { machine: idToText("mach", id) } });
    });
  }
}

interface AssessmentFlags {
  readonly standard?: string;
  readonly validFor: string;
  readonly report?: string;
  readonly recipient?: string;
}

async function assessmentOf(cli: Invocation, flags: AssessmentFlags) {
  return {
    validFor: parsePeriod("--valid-for", flags.validFor),
    document: await optionalFile(flags.report),
    standard: await optionalStandard(cli, flags.standard),
  };
}

/** The encryption key that belongs to a machine's key in this key store. */
async function localEncryptionKey(
  cli: Invocation,
  { key, serial }: Machine,
  advice: string,
): Promise<Uint8Array> {
  const name = await cli.keyNameOf(key);
  if (name !== undefined) return (await cli.session.keys.encryptionKey(name)).publicKey;
  throw new CliError("NOT_FOUND", EXIT.notFound, `the key of ${serial} is not in your key store`, advice);
}

function addAssessmentCommands(noun: Command, sessionOf: SessionOf): void {
  const withFlags = (command: Command, report: string) =>
    command
      .option("--standard <code>", "The standard (default: the only one that you are accredited for)")
      .option("--valid-for <duration>", "How long it is valid", "365d")
      .option("--report <file>", report);
  const calibrate = defineCommand(noun, "calibrate <machine>", {
    summary: "Record a calibration, as an accredited auditor",
    examples: ["production machine calibrate ivo-gauge --valid-for 400d --as auditor"],
  });
  withFlags(calibrate, "The calibration report. It is stored encrypted, for the machine's owner");
  onWrite(calibrate, sessionOf, async (cli, name: string, flags: AssessmentFlags) => {
    const { id, record } = await findMachine(cli, name);
    const result = await calibrateMachine(cli.client, { machine: id, ...(await assessmentOf(cli, flags)) });
    const fields = { machine: idToText("mach", id), ...fileField(result) };
    cli.done({ message: `Calibrated ${record.serial} for ${flags.validFor}.`, fields });
  });

  const recipient = defineCommand(noun, "recipient <machine>", {
    summary: "Print a machine's public encryption key, for its certifier",
    details:
      "Run this on the machine. It creates the key next to the machine's signing key if there is none.",
    examples: ["production machine recipient mia-printer --as mia-printer"],
  });
  onRead(recipient, sessionOf, async (cli, name: string) => {
    const { record } = await findMachine(cli, name);
    const key = await localEncryptionKey(cli, record, "Run this command on the machine.");
    cli.out.value("recipient", recipientToText(key));
  });

  const certify = defineCommand(noun, "certify <machine>", {
    summary: "Certify a machine and its encryption key, as an accredited certifier",
    details:
      "Files that are restricted to certified machines are released only to this key. Check that its owner cannot read it.",
    examples: ["production machine certify mia-printer --as certifier"],
  }).option(
    "--recipient <key>",
    "The output of `production machine recipient` (default: the machine's key in your key store)",
  );
  onWrite(
    withFlags(certify, "The certificate's text. It is public"),
    sessionOf,
    async (cli, name: string, flags: AssessmentFlags) => {
      const { id, record } = await findMachine(cli, name);
      const advice = `Run \`touchmark machine recipient ${shortId("mach", id)}\` on the machine, and pass its output with --recipient.`;
      const encryptionKey =
        flags.recipient === undefined
          ? await localEncryptionKey(cli, record, advice)
          : recipientFromText(flags.recipient);
      if (encryptionKey === undefined) throw usageError("invalid --recipient", advice);
      const input = { ...(await assessmentOf(cli, flags)), encryptionKey };
      const result = await issueCertificate(cli.client, {
        subject: { kind: "machine", id },
        verdict: "PASS",
        ...input,
      });
      const fields = {
        certificate: idToText("cert", result.certificate),
        recipient: recipientToText(encryptionKey),
      };
      cli.done({ message: `Certified ${record.serial}.`, fields: { ...fields, ...fileField(result) } });
    },
  );
}

/** The reports that the state keeps, which have a proof. */
function addConditionsCommands(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "conditions <machine>", {
    summary: "Show the latest warnings and faults that your machine reported",
    details: `The ledger keeps the last ${MACHINE_CONDITIONS_MAX} reports. The one that was recorded last comes first, whatever its time of observation. \`touchmark events --from 0.0\` streams older ones.`,
    examples: ["production machine conditions mia-printer --as mia"],
  });
  onRead(withCsv(command), sessionOf, async (cli, name: string) => {
    const { id: machine, record } = await findMachine(cli, name);
    const reports = (await cli.client.get(machineConditions, { machine, owner: record.owner })) ?? [];
    cli.out.list(
      ["observedAt", "level", "code", "text"],
      reports.toReversed().map((it) => ({ ...it, observedAt: `${it.observedAt}` })),
      `${record.serial} has reported no conditions.`,
      { times: ["observedAt"] },
    );
    if (reports.length === MACHINE_CONDITIONS_MAX && !cli.session.isCsv)
      cli.out.note(
        `These are the last ${MACHINE_CONDITIONS_MAX} reports that were recorded. \`touchmark events --from 0.0\` streams older ones.`,
      );
  });
}

export function addMachineCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "production machine");
  addOwnerCommands(noun, sessionOf);
  addConditionsCommands(noun, sessionOf);
  addAssessmentCommands(noun, sessionOf);
  addTransferCommands(noun, sessionOf);
}
