/** Factory machines and their keys. */

import { InputError, op, requireValidOps } from "@touchmark/client";
import { recipientFromText, recipientToText } from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, SIGNATURE_BYTES } from "@touchmark/core";
import {
  type Job,
  keys,
  type Machine,
  machineSerials,
  machines,
  openJobCounts,
  participants,
  type Role,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { type KeyRequestOf, keyRequestFile, verifyKeyRequest } from "../../fields/key-requests.ts";
import { machineField } from "../../fields/production.ts";
import { requireActingAs, viewerHasRole } from "../../records/checks.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { accreditedStandard, accreditedStandardField } from "../certification/accreditations.ts";
import { CERTIFICATE_FIELDS, issueCertificate } from "../certification/certificates.ts";

/** Returns an unregistered key that is already stored durably. It is called after the request is checked. */
export type NewMachineKey = (serial: string) => Promise<AsyncSigner>;

const newKeyField = field.provided<NewMachineKey>("New key", () => undefined);

function tagsField(label: string, hint: string, flag: string) {
  return field.text(label, hint).list().optional().flag(flag);
}

/** What makers are searched and matched by. A field that is left out keeps its value. */
const PROFILE_FIELDS = {
  processes: tagsField("Processes", "A process that it can run, such as fdm or sls", "process"),
  materials: tagsField("Materials", "A material that it can use, such as PLA", "material"),
  tags: tagsField("Other capabilities", "Another capability that RFQs can ask for", "tag").under("Details"),
  site: field.text("Site", "Where it stands, such as a building").optional().under("Details"),
  region: field.text("Region", "Its country or subdivision, such as DE or DE-BY").optional(),
};

function otherTags(tags: readonly string[]): readonly string[] {
  return tags.filter((it) => !/^(?:process|material):/.test(it));
}

function profileFields(
  profile: Values<typeof PROFILE_FIELDS>,
  current: Pick<Machine, "site" | "region" | "tags">,
) {
  const withPrefix = (prefix: string) => current.tags.filter((it) => it.startsWith(prefix));
  const tags = [
    ...(profile.processes?.map((it) => `process:${it.toLowerCase()}`) ?? withPrefix("process:")),
    ...(profile.materials?.map((it) => `material:${it}`) ?? withPrefix("material:")),
    ...(profile.tags ?? otherTags(current.tags)),
  ];
  const region = profile.region?.toUpperCase() ?? current.region;
  return { site: profile.site ?? current.site, region, tags: [...new Set(tags)] };
}

async function keyFields(client: TaskClient, makeKey: NewMachineKey, serial: string) {
  const signer = await makeKey(serial);
  return { key: signer.publicKey, proof: await client.proofs.machineKey(signer, await client.me()) };
}

async function requestedKey(client: TaskClient, request: KeyRequestOf<"machine"> | undefined) {
  if (request === undefined) {
    throw new InputError(
      "keyRequest is required, because only the machine may have its key",
      "Create the key and its request on the machine or its gateway.",
      "USAGE",
      { fix: suggest("production.machine.request") },
    );
  }
  verifyKeyRequest(client, request);
  if (!equalBytes(request.participant, await client.me())) {
    throw new InputError("the key request is for another company", "Create one that names your company.");
  }
  return { key: request.key, proof: request.proof };
}

export const createMachine = task({
  name: "production.machine.create",
  operations: ["machine.register"],
  audience: ["verified"],
  title: "Register a machine",
  summary: "Register a machine and create its key",
  details: "Without a key request, the key is stored on this computer. The region defaults to your country.",
  examples: ["SLS-7 --model P400 --process sls --material PA12 --as mia"],
  input: {
    serial: field.text("Serial number").positional(),
    model: field.text("Model", "The model name. Kits are made for one model"),
    type: field
      .choice("Type", "A fabricator makes units, an instrument measures them, and a reader is a sensor", [
        "fabricator",
        "instrument",
        "reader",
      ])
      .default("fabricator"),
    ...PROFILE_FIELDS,
    parent: machineField({ label: "Part of", hint: "The machine that this one is a part of" })
      .optional()
      .under("Details"),
    keyRequest: keyRequestFile(
      "machine",
      "Key request",
      "For a key that was created on the machine. Required over HTTP",
    )
      .optional()
      .under("Details"),
    newKey: newKeyField.optional(),
  },
  async execute(client, input, run) {
    const { type, model, serial, parent, keyRequest, newKey } = input;
    const receipt = await run.submitOnly(async () => {
      const registrant = await client.me();
      const existing = await client.get(machineSerials, { registrant, model, serial });
      if (existing !== undefined) {
        throw new InputError(
          `you have already registered the ${model} with the serial number ${serial}`,
          `It is the machine ${shortId("mach", existing)}. Use another serial number for a new machine.`,
          "DUPLICATE",
        );
      }

      const { country } = await client.require(participants, registrant);
      const fields = {
        type,
        model,
        serial,
        parent,
        ...profileFields(input, { site: "", region: country, tags: [] }),
      };

      // Invalid text must not leave a key behind.
      const unsigned = { key: await client.publicKey(), proof: new Uint8Array(SIGNATURE_BYTES) };
      requireValidOps([op("machine.register", { ...fields, ...unsigned })]);

      const key =
        newKey && !keyRequest ? keyFields(client, newKey, serial) : requestedKey(client, keyRequest);
      return op("machine.register", { ...fields, ...(await key) });
    });
    return { machine: receipt.event("machine.registered").machine };
  },
  report({ input, result }) {
    const machine = idToText("mach", result.machine);
    const calibrate = { ...suggest("production.machine.calibrate", machine), by: "an auditor" };
    return {
      message: `Registered ${input.serial}.`,
      next: [input.type === "instrument" ? calibrate : suggest("inbox")],
    };
  },
  output: (out) => ({ machine: out.id("Machine", "mach", (it) => it.result.machine) }),
});

function ownMachineField(fits: (machine: Machine) => boolean = () => true) {
  return machineField({
    where: (it, { isMe }) => isMe(it.owner) && it.status !== "RETIRED" && fits(it),
  }).positional();
}

const idleMachineField = machineField({
  where: async (it, { isMe, client }, id) =>
    isMe(it.owner) &&
    it.status !== "RETIRED" &&
    (await getIfReadable(client, openJobCounts, id)) === undefined,
}).positional();
const offeredMachineField = machineField({ where: (it, { isMe }) => isMe(it.offer) }).positional();

/** Requires an owner or a recipient to act on a machine that has no jobs. */
async function requireIdle(client: TaskClient, id: Id<"mach">, party: "owner" | "offer", verb: string) {
  const machine = await client.require(machines, id);
  const { serial } = machine;
  await requireActingAs(client, [machine[party]], `${verb} the machine ${serial}`);
  const openJobs = await client.get(openJobCounts, id);
  if (openJobs === undefined) return machine;
  throw new InputError(
    `the machine ${serial} has unfinished jobs: ${openJobs}`,
    "Finish or cancel them first.",
    "MACHINE_BUSY",
    {
      fix: suggest("production.job.list", undefined, { of: shortId("mach", id) }),
    },
  );
}

export const updateMachine = task({
  name: "production.machine.update",
  operations: ["machine.update"],
  audience: ["verified"],
  title: "Update the machine",
  summary: "Change a machine's location or capabilities",
  details: "A list replaces all of its earlier values. Everything that you leave out stays.",
  examples: ["mia-printer --material PLA --material PETG --as mia"],
  input: { machine: ownMachineField(), ...PROFILE_FIELDS },
  initial: {
    from: "machine",
    isEdit: true,
    async read(client, id) {
      const { site, region, tags } = await client.require(machines, id);
      const named = (prefix: string) =>
        tags.filter((it) => it.startsWith(prefix)).map((it) => it.slice(prefix.length));
      return {
        site,
        region,
        processes: named("process:"),
        materials: named("material:"),
        tags: otherTags(tags),
      };
    },
  },
  execute: (client, { machine, ...profile }, run) =>
    run.submitOnly(async () => {
      if (Object.values(profile).every((it) => it === undefined)) {
        throw new InputError("nothing to change", "Give a process, a material, a tag, a site or a region.");
      }
      const current = await client.require(machines, machine);
      return op("machine.update", { machine, ...profileFields(profile, current) });
    }),
  report: ({ shown }) => `Updated ${shown.machine}.`,
});

export const rotateMachineKey = task({
  name: "production.machine.rotate",
  localReason: "newKey",
  operations: ["machine.rotate"],
  audience: ["verified"],
  title: "Replace the key",
  summary: "Replace a machine's key with a new one",
  details: "The current key stops working, also on the machine itself.",
  examples: ["SLS-7 --as mia"],
  input: { machine: idleMachineField, newKey: newKeyField },
  execute: (client, { machine, newKey }, run) =>
    run.submitOnly(async () => {
      const { serial } = await requireIdle(client, machine, "owner", "replace the key of");
      return op("machine.rotate", { machine, ...(await keyFields(client, newKey, serial)) });
    }),
  report: ({ shown }) => `Replaced the key of ${shown.machine}.`,
});

export const suspendMachine = task({
  name: "production.machine.suspend",
  operations: ["machine.suspend"],
  audience: ["verified"],
  title: "Suspend the machine",
  summary: "Stop a machine's key from working until you resume it",
  examples: ["SLS-7 --as mia"],
  input: { machine: ownMachineField((it) => it.status === "ACTIVE") },
  execute: (_, input, run) => run.submitOnly(() => op("machine.suspend", input)),
  report: ({ shown }) => `Suspended ${shown.machine}.`,
});

export const resumeMachine = task({
  name: "production.machine.resume",
  operations: ["machine.resume"],
  audience: ["verified"],
  title: "Resume the machine",
  summary: "Resume a suspended machine",
  examples: ["SLS-7 --as mia"],
  input: { machine: ownMachineField((it) => it.status === "SUSPENDED") },
  execute: (_, input, run) => run.submitOnly(() => op("machine.resume", input)),
  report: ({ shown }) => `Resumed ${shown.machine}.`,
});

export const retireMachine = task({
  name: "production.machine.retire",
  operations: ["machine.retire"],
  audience: ["verified"],
  title: "Retire the machine",
  summary: "Retire a machine permanently",
  examples: ["SLS-7 --as max"],
  input: { machine: idleMachineField },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { serial } = await requireIdle(client, input.machine, "owner", "retire");
      await client.confirm({ title: `Retire ${serial}`, lines: [], notes: ["This cannot be undone."] });
      return op("machine.retire", input);
    }),
  report: ({ shown }) => `Retired ${shown.machine}.`,
});

export const transferMachine = task({
  name: "production.machine.transfer",
  operations: ["machine.offer"],
  audience: ["verified"],
  title: "Transfer the machine",
  summary: "Offer a machine to another participant",
  examples: ["SLS-7 --to max --as mia"],
  input: { machine: idleMachineField, to: field.participant("Recipient", "The new owner") },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      await requireIdle(client, input.machine, "owner", "transfer");
      return op("machine.offer", input);
    }),
  report: ({ input, shown }) => ({
    message: `Offered ${shown.machine} to ${shown.to}.`,
    next: [{ ...suggest("production.machine.accept", idToText("mach", input.machine)), by: shown.to }],
  }),
});

/** Replaces the key in the same transaction, because the previous owner knows the old one. */
export const acceptMachine = task({
  name: "production.machine.accept",
  localReason: "newKey",
  operations: ["machine.accept", "machine.rotate"],
  audience: ["verified"],
  title: "Accept the machine",
  summary: "Accept a machine that is offered to you, and give it a new key",
  details: "The previous owner's copy of the key stops working. The machine's calibration ends.",
  examples: ["SLS-7 --as max"],
  input: { machine: offeredMachineField, newKey: newKeyField },
  inbox: ["machine.accept"],
  execute: (client, { machine, newKey }, run) =>
    run.submitOnly(async () => {
      const { serial } = await requireIdle(client, machine, "offer", "accept");
      const key = await keyFields(client, newKey, serial);
      return [op("machine.accept", { machine }), op("machine.rotate", { machine, ...key })];
    }),
  report: ({ shown }) => `You now own ${shown.machine}.`,
});

export const rejectMachine = task({
  name: "production.machine.reject",
  operations: ["machine.rescind"],
  audience: ["verified"],
  title: "Reject the machine",
  summary: "Reject a machine that is offered to you",
  examples: ["SLS-7 --as max"],
  input: { machine: offeredMachineField },
  inbox: ["machine.accept"],
  execute: (_, input, run) => run.submitOnly(() => op("machine.rescind", input)),
  report: ({ shown }) => `Rejected the offer of ${shown.machine}.`,
});

export const cancelMachineTransfer = task({
  name: "production.machine.cancel-transfer",
  operations: ["machine.rescind"],
  audience: ["verified"],
  title: "Cancel the transfer",
  summary: "Cancel your offer of a machine",
  examples: ["SLS-7 --as mia"],
  input: { machine: ownMachineField((it) => it.offer !== undefined) },
  execute: (_, input, run) => run.submitOnly(() => op("machine.rescind", input)),
  report: ({ shown }) => `Cancelled the offer of ${shown.machine}.`,
});

/** A machine that a participant with this role can assess. */
function assessedMachineField(role: Role) {
  return machineField({
    where: (it, viewer) => it.status !== "RETIRED" && viewerHasRole(viewer, role),
  }).positional();
}

const validForField = field.deadline("Valid for").default("365d");

export const calibrateMachine = task({
  name: "production.machine.calibrate",
  operations: ["machine.calibrate"],
  audience: ["auditor"],
  title: "Record a calibration",
  summary: "Record a calibration, as an accredited auditor",
  examples: ["ivo-gauge --valid-for 400d --as auditor"],
  input: {
    machine: assessedMachineField("auditor"),
    validFor: validForField,
    report: field.file("Report", "It is stored encrypted, for the machine's owner").optional(),
    standard: accreditedStandardField,
  },
  execute: (client, { machine, validFor, ...input }, run) =>
    submitWithDocument(client, run, input.report, async (digest) => {
      const standard = await accreditedStandard(client, ["auditor"], input.standard);
      const { owner } = await client.require(machines, machine);
      const until = client.after(validFor);
      return { readers: [owner], ops: op("machine.calibrate", { machine, standard, until, digest }) };
    }),
  report: ({ shown }) => `Calibrated ${shown.machine} for ${shown.validFor}.`,
  output: (out) => fileOutput(out),
});

export const certifyMachine = task({
  name: "production.machine.certify",
  operations: ["certificate.issue"],
  audience: ["certifier"],
  title: "Certify the machine",
  summary: "Certify a machine and its encryption key, as an accredited certifier",
  details:
    "Files that are restricted to certified machines are released only to this key. Check that its owner cannot read it.",
  examples: ["mia-printer --as certifier"],
  input: {
    machine: assessedMachineField("certifier"),
    recipient: field.parsed<Uint8Array>(
      "Encryption key",
      "The public encryption key that the machine prints",
      {
        parse(text) {
          const key = recipientFromText(text);
          if (key !== undefined) return key;
          throw new InputError("invalid encryption key", "Print the key on the machine.", "USAGE", {
            fix: suggest("production.machine.recipient", "MACHINE"),
          });
        },
      },
    ),
    ...CERTIFICATE_FIELDS,
    validFor: validForField,
  },
  execute: (client, input, run) =>
    issueCertificate(client, input, run, {
      subject: { kind: "machine", id: input.machine },
      verdict: "PASS",
      values: [],
      encryptionKey: input.recipient,
    }),
  report: ({ shown }) => `Certified ${shown.machine}.`,
  output: (out) => ({
    certificate: out.id("Certificate", "cert", (it) => it.result.certificate),
    recipient: out.text("Recipient", (it) => recipientToText(it.input.recipient)),
    ...fileOutput(out),
  }),
});

/** The machine whose key the client signs with, if it is a machine's. */
export async function actingMachine(client: TaskClient): Promise<Id<"mach"> | undefined> {
  const holder = await client.get(keys, await client.publicKey());
  return holder?.kind === "machine" ? holder.id : undefined;
}

/** The signer for what only a machine can report. */
export async function machineSigner(client: TaskClient, id: Id<"mach">): Promise<AsyncSigner> {
  const { key, serial } = await client.require(machines, id);
  const isOwn = equalBytes(key, await client.publicKey());
  const signer = await (isOwn ? client.signer() : client.options.localKey?.(key));
  if (signer !== undefined) return signer;
  throw new InputError(
    `the key of the machine ${serial} is not in your key store`,
    "Only create the job here. Then start and finish it where the key is.\nIf the key is lost, replace it.",
    "NOT_FOUND",
  );
}

export function machineOfJob({ machine }: Job): Id<"mach"> {
  if (machine !== undefined) return machine;
  throw new InputError("the job has ended, because its maker declared the units", "", "WRONG_STATUS");
}
