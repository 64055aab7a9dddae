import {
  acceptMachine,
  calibrateMachine,
  changeMachine,
  type Id,
  idToText,
  issueCertificate,
  keys,
  MACHINE_CONDITIONS_MAX,
  type Machine,
  type MachineProfile,
  machineConditions,
  machines,
  type NewMachineKey,
  newKey,
  offerMachine,
  recipientFromText,
  recipientToText,
  registerMachine,
  rotateMachineKey,
  serialPrefixOf,
  shortId,
  updateMachine,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { withCsv } from "../common/csv.ts";
import { CliError, EXIT, usageError } from "../common/errors.ts";
import { collect, requiredOption, subcommand } from "../common/flags.ts";
import { fileField, findMachine, optionalFile, optionalStandard } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite, parsePeriod, type Task } from "../common/task.ts";
import { type NewKeyFlags, PLAIN_KEYS_FLAG } from "./new-keys.ts";

function withKeyFlags(command: Command): Command {
  return command.option(...PLAIN_KEYS_FLAG);
}

/** Stores a key named after the machine. An unregistered key of that name is from an interrupted attempt. */
function machineKey(task: Task, serial: string, { insecurePlainKeys = false }: NewKeyFlags): NewMachineKey {
  const store = task.session.keys;
  const base = serialPrefixOf(serial).toLowerCase();
  return async () => {
    for (let number = 1; ; number++) {
      const name = number === 1 ? base : `${base}-${number}`;
      if (!store.names().includes(name)) await store.write(name, newKey(), { isPlain: insecurePlainKeys });
      if ((await task.client.get(keys, await task.publicKey(name))) === undefined)
        return await task.signer(name);
    }
  };
}

async function machineFields(task: Task, id: Id<"mach">) {
  const { key } = await task.client.require(machines, id);
  return { machine: idToText("mach", id), key: await task.keyNameOf(key) };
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

function addOwnerTasks(noun: Command, sessionOf: SessionOf): void {
  const register = defineTask(noun, "register <serial>", {
    summary: "Register a machine and create its key",
    details:
      "The key is stored in your key store under the machine's serial number. The region defaults to your country.",
    examples: ["machine register SLS-7 --model P400 --process sls --material PA12 --as mia"],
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
    async (task, serial: string, flags: RegisterFlags) => {
      const { type, model } = flags;
      const parent = flags.parent === undefined ? undefined : (await findMachine(task, flags.parent)).id;
      const input = {
        type,
        model,
        serial,
        parent,
        ...profileOf(flags),
        newKey: machineKey(task, serial, flags),
      };
      const { machine } = await registerMachine(task.client, input);
      const next =
        type === "instrument" ? `machine calibrate ${shortId("mach", machine)} --as AUDITOR` : "inbox";
      task.done({
        message: `Registered ${serial}.`,
        fields: await machineFields(task, machine),
        next: [next],
      });
    },
  );

  const update = defineTask(noun, "update <machine>", {
    summary: "Change a machine's location or capabilities",
    details: "A repeatable flag replaces all earlier values of that flag. Everything else stays.",
    examples: ["machine update mia-printer --material PLA --material PETG --as mia"],
  });
  onWrite(withProfileFlags(update), sessionOf, async (task, name: string, flags: ProfileFlags) => {
    const profile = profileOf(flags);
    if (Object.values(profile).every((it) => it === undefined))
      throw usageError("nothing to change", "Pass --process, --material, --tag, --site or --region.");
    const { id, record } = await findMachine(task, name);
    await updateMachine(task.client, { machine: id, ...profile });
    task.done({ message: `Updated ${record.serial}.`, fields: { machine: idToText("mach", id) } });
  });

  const rotate = defineTask(noun, "rotate <machine>", {
    summary: "Replace a machine's key with a new one",
    examples: ["machine rotate mia-printer --as mia"],
  });
  onWrite(withKeyFlags(rotate), sessionOf, async (task, name: string, flags: NewKeyFlags) => {
    const { id, record } = await findMachine(task, name);
    await rotateMachineKey(task.client, { machine: id, newKey: machineKey(task, record.serial, flags) });
    task.done({ message: `Replaced the key of ${record.serial}.`, fields: await machineFields(task, id) });
  });
}

const CHANGES = [
  ["suspend", "Stop a machine's key from working until you resume it", "Suspended"],
  ["resume", "Resume a suspended machine", "Resumed"],
  ["retire", "Retire a machine permanently", "Retired"],
  ["rescind", "Cancel or decline an offer to transfer a machine", "Cancelled the offer of"],
] as const;

function addTransferTasks(noun: Command, sessionOf: SessionOf): void {
  const transfer = defineTask(noun, "transfer <machine>", {
    summary: "Offer a machine to another participant",
    examples: ["machine transfer max-printer --to mia --as max"],
  }).addOption(requiredOption("--to <participant>", "The new owner"));
  onWrite(transfer, sessionOf, async (task, name: string, flags: { readonly to: string }) => {
    const { id, record } = await findMachine(task, name);
    await offerMachine(task.client, { machine: id, to: await task.participant(flags.to) });
    const next = [`machine accept ${shortId("mach", id)} --as RECIPIENT`];
    task.done({
      message: `Offered ${record.serial} to ${flags.to}.`,
      fields: { machine: idToText("mach", id) },
      next,
    });
  });

  const accept = defineTask(noun, "accept <machine>", {
    summary: "Accept a machine that is offered to you, and give it a new key",
    details: "The previous owner's copy of the key stops working. The machine's calibration ends.",
    examples: ["machine accept max-printer --as mia"],
  });
  onWrite(withKeyFlags(accept), sessionOf, async (task, name: string, flags: NewKeyFlags) => {
    const { id, record } = await findMachine(task, name);
    await acceptMachine(task.client, { machine: id, newKey: machineKey(task, record.serial, flags) });
    task.done({ message: `You now own ${record.serial}.`, fields: await machineFields(task, id) });
  });

  for (const [action, summary, past] of CHANGES) {
    const command = defineTask(noun, `${action} <machine>`, {
      summary,
      examples: [`machine ${action} max-printer --as max`],
    });
    onWrite(command, sessionOf, async (task, name: string) => {
      const { id, record } = await findMachine(task, name);
      await changeMachine(task.client, { machine: id, action });
      task.done({ message: `${past} ${record.serial}.`, fields: { machine: idToText("mach", id) } });
    });
  }
}

interface AssessmentFlags {
  readonly standard?: string;
  readonly validFor: string;
  readonly report?: string;
  readonly recipient?: string;
}

async function assessmentOf(task: Task, flags: AssessmentFlags) {
  return {
    validFor: parsePeriod("--valid-for", flags.validFor),
    document: await optionalFile(flags.report),
    standard: await optionalStandard(task, flags.standard),
  };
}

/** The encryption key that belongs to a machine's key in this key store. */
async function localEncryptionKey(task: Task, { key, serial }: Machine, advice: string): Promise<Uint8Array> {
  const name = await task.keyNameOf(key);
  if (name !== undefined) return (await task.session.keys.encryptionKey(name)).publicKey;
  throw new CliError("NOT_FOUND", EXIT.notFound, `the key of ${serial} is not in your key store`, advice);
}

function addAssessmentTasks(noun: Command, sessionOf: SessionOf): void {
  const withFlags = (command: Command, report: string) =>
    command
      .option("--standard <code>", "The standard (default: the only one that you are accredited for)")
      .option("--valid-for <duration>", "How long it is valid", "365d")
      .option("--report <file>", report);
  const calibrate = defineTask(noun, "calibrate <machine>", {
    summary: "Record a calibration, as an accredited auditor",
    examples: ["machine calibrate ivo-gauge --valid-for 400d --as auditor"],
  });
  withFlags(calibrate, "The calibration report. It is stored encrypted, for the machine's owner");
  onWrite(calibrate, sessionOf, async (task, name: string, flags: AssessmentFlags) => {
    const { id, record } = await findMachine(task, name);
    const result = await calibrateMachine(task.client, { machine: id, ...(await assessmentOf(task, flags)) });
    const fields = { machine: idToText("mach", id), ...fileField(result) };
    task.done({ message: `Calibrated ${record.serial} for ${flags.validFor}.`, fields });
  });

  const recipient = defineTask(noun, "recipient <machine>", {
    summary: "Print a machine's public encryption key, for its certifier",
    details:
      "Run this on the machine. It creates the key next to the machine's signing key if there is none.",
    examples: ["machine recipient mia-printer --as mia-printer"],
  });
  onRead(recipient, sessionOf, async (task, name: string) => {
    const { record } = await findMachine(task, name);
    const key = await localEncryptionKey(task, record, "Run this command on the machine.");
    task.out.value("recipient", recipientToText(key));
  });

  const certify = defineTask(noun, "certify <machine>", {
    summary: "Certify a machine and its encryption key, as an accredited certifier",
    details:
      "Files that are restricted to certified machines are released only to this key. Check that its owner cannot read it.",
    examples: ["machine certify mia-printer --as certifier"],
  }).option(
    "--recipient <key>",
    "The output of `machine recipient` (default: the machine's key in your key store)",
  );
  onWrite(
    withFlags(certify, "The certificate's text. It is public"),
    sessionOf,
    async (task, name: string, flags: AssessmentFlags) => {
      const { id, record } = await findMachine(task, name);
      const advice = `Run \`touchmark machine recipient ${shortId("mach", id)}\` on the machine, and pass its output with --recipient.`;
      const encryptionKey =
        flags.recipient === undefined
          ? await localEncryptionKey(task, record, advice)
          : recipientFromText(flags.recipient);
      if (encryptionKey === undefined) throw usageError("invalid --recipient", advice);
      const input = { ...(await assessmentOf(task, flags)), encryptionKey };
      const result = await issueCertificate(task.client, {
        subject: { kind: "machine", id },
        verdict: "PASS",
        ...input,
      });
      const fields = {
        certificate: idToText("cert", result.certificate),
        recipient: recipientToText(encryptionKey),
      };
      task.done({ message: `Certified ${record.serial}.`, fields: { ...fields, ...fileField(result) } });
    },
  );
}

/** The reports that the state keeps, which have a proof. */
function addConditionsTask(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "conditions <machine>", {
    summary: "Show the latest warnings and faults that your machine reported",
    details: `The ledger keeps the last ${MACHINE_CONDITIONS_MAX} reports. The one that was recorded last comes first, whatever its time of observation. \`touchmark events --from 0.0\` streams older ones.`,
    examples: ["machine conditions mia-printer --as mia"],
  });
  onRead(withCsv(command), sessionOf, async (task, name: string) => {
    const { id: machine, record } = await findMachine(task, name);
    const reports = (await task.client.get(machineConditions, { machine, owner: record.owner })) ?? [];
    task.out.list(
      ["observedAt", "level", "code", "text"],
      reports.toReversed().map((it) => ({ ...it, observedAt: `${it.observedAt}` })),
      `${record.serial} has reported no conditions.`,
      { times: ["observedAt"] },
    );
    if (reports.length === MACHINE_CONDITIONS_MAX && !task.session.isCsv)
      task.out.note(
        `These are the last ${MACHINE_CONDITIONS_MAX} reports that were recorded. \`touchmark events --from 0.0\` streams older ones.`,
      );
  });
}

export function addMachineTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "machine");
  addOwnerTasks(noun, sessionOf);
  addConditionsTask(noun, sessionOf);
  addAssessmentTasks(noun, sessionOf);
  addTransferTasks(noun, sessionOf);
}
