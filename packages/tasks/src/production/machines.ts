/** Factory machines and their keys. */

import { InputError, op, requireValidOps } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { type Duration, durationToText, equalBytes, type Id, SIGNATURE_BYTES } from "@touchmark/core";
import { keys, type Machine, machineSerials, machines, participants } from "@touchmark/state";
import { accreditedStandard } from "../certification/standards.ts";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireActingAs } from "../records/checks.ts";
import type { WorkflowClient } from "../runtime/client.ts";

/** Returns an unregistered key that is already stored durably. It is called after the request is checked. */
export type NewMachineKey = () => Promise<AsyncSigner>;
/** Unlocks the machine key that has this public key, if the caller holds it. */
export type MachineKeys = (publicKey: Uint8Array) => Promise<AsyncSigner | undefined>;

/** What makers are searched and matched by. A field that is left out keeps its value. */
export interface MachineProfile {
  readonly site?: string | undefined;
  /** For example `DE` or `DE-BY`. A new machine is in its owner's country by default. */
  readonly region?: string | undefined;
  readonly processes?: readonly string[] | undefined;
  readonly materials?: readonly string[] | undefined;
  /** Tags other than processes and materials. */
  readonly tags?: readonly string[] | undefined;
}

function profileFields(profile: MachineProfile, current: Pick<Machine, "site" | "region" | "tags">) {
  const withPrefix = (prefix: string) => current.tags.filter((it) => it.startsWith(prefix));
  const tags = [
    ...(profile.processes?.map((it) => `process:${it.toLowerCase()}`) ?? withPrefix("process:")),
    ...(profile.materials?.map((it) => `material:${it}`) ?? withPrefix("material:")),
    ...(profile.tags ?? current.tags.filter((it) => !/^(?:process|material):/.test(it))),
  ];
  const region = profile.region?.toUpperCase() ?? current.region;
  return { site: profile.site ?? current.site, region, tags: [...new Set(tags)] };
}

async function keyFields(client: WorkflowClient, newKey: NewMachineKey) {
  const signer = await newKey();
  return { key: signer.publicKey, proof: await client.proofs.machineKey(signer, await client.me()) };
}

export interface RegisterMachineInput extends MachineProfile {
  readonly type: Machine["kind"];
  readonly model: string;
  readonly serial: string;
  /** The machine that this one is a part of. */
  readonly parent?: Id<"mach"> | undefined;
  readonly newKey: NewMachineKey;
}

export async function registerMachine(
  client: WorkflowClient,
  input: RegisterMachineInput,
): Promise<{ readonly machine: Id<"mach"> }> {
  const { type, model, serial, parent } = input;
  const receipt = await client.submit("machine.register", input, async () => {
    const registrant = await client.me();
    const existing = await client.get(machineSerials, { registrant, model, serial });
    if (existing !== undefined)
      throw new InputError(
        `you have already registered the ${model} with the serial number ${serial}`,
        `It is the machine ${shortId("mach", existing)}. Use another serial number for a new machine.`,
        "DUPLICATE",
      );
    const { country } = await client.require(participants, registrant);
    const profile = profileFields(input, { site: "", region: country, tags: [] });
    const fields = { type, model, serial, parent, ...profile };
    // Invalid text must not leave a key behind.
    const unsigned = { key: await client.publicKey(), proof: new Uint8Array(SIGNATURE_BYTES) };
    requireValidOps([op("machine.register", { ...fields, ...unsigned })]);
    return op("machine.register", { ...fields, ...(await keyFields(client, input.newKey)) });
  });
  return { machine: receipt.id("mach", "machine.registered", "machine") };
}

interface MachineInput {
  readonly machine: Id<"mach">;
}

async function requireOwnMachine(client: WorkflowClient, id: Id<"mach">, verb: string): Promise<Machine> {
  const machine = await client.require(machines, id);
  await requireActingAs(client, [machine.owner], `${verb} the machine ${machine.serial}`);
  return machine;
}

function requireIdle(id: Id<"mach">, { serial, openJobs }: Machine): void {
  if (openJobs === 0) return;
  throw new InputError(
    `the machine ${serial} has unfinished jobs: ${openJobs}`,
    `Finish or abort them first. \`touchmark job list --of ${shortId("mach", id)}\` lists them.`,
    "MACHINE_BUSY",
  );
}

export async function updateMachine(
  client: WorkflowClient,
  input: MachineInput & MachineProfile,
): Promise<void> {
  const { machine } = input;
  await client.submit("machine.update", input, async () => {
    const current = await requireOwnMachine(client, machine, "update");
    return op("machine.update", { machine, ...profileFields(input, current) });
  });
}

export async function rotateMachineKey(
  client: WorkflowClient,
  input: MachineInput & { readonly newKey: NewMachineKey },
): Promise<void> {
  const { machine } = input;
  await client.submit("machine.rotate", input, async () => {
    requireIdle(machine, await requireOwnMachine(client, machine, "replace the key of"));
    return op("machine.rotate", { machine, ...(await keyFields(client, input.newKey)) });
  });
}

/** `rescind` cancels or declines an offer to transfer the machine. */
export async function changeMachine(
  client: WorkflowClient,
  input: MachineInput & { readonly action: "suspend" | "resume" | "retire" | "rescind" },
): Promise<void> {
  const { machine, action } = input;
  await client.submit("machine.change", input, async () => {
    if (action === "retire") {
      const record = await requireOwnMachine(client, machine, action);
      requireIdle(machine, record);
      await client.confirm({
        title: `Retire ${record.serial}`,
        lines: [],
        notes: ["This cannot be undone."],
      });
    }
    return op(`machine.${action}`, { machine });
  });
}

export async function offerMachine(
  client: WorkflowClient,
  input: MachineInput & { readonly to: Id<"acct"> },
): Promise<void> {
  await client.submit("machine.offer", input, async () => {
    requireIdle(input.machine, await requireOwnMachine(client, input.machine, "transfer"));
    return op("machine.offer", input);
  });
}

/** Replaces the key in the same transaction, because the previous owner knows the old one. */
export async function acceptMachine(
  client: WorkflowClient,
  input: MachineInput & { readonly newKey: NewMachineKey },
): Promise<void> {
  const { machine } = input;
  await client.submit("machine.accept", input, async () => {
    const record = await client.require(machines, machine);
    await requireActingAs(client, [record.offer], `accept the machine ${record.serial}`);
    requireIdle(machine, record);
    const key = await keyFields(client, input.newKey);
    return [op("machine.accept", { machine }), op("machine.rotate", { machine, ...key })];
  });
}

export interface CalibrationInput extends MachineInput {
  /** The default is the only standard for which the caller is an accredited auditor. */
  readonly standard?: Id<"stnd"> | undefined;
  readonly validFor: Duration;
  /** The calibration report. The machine's owner can read it. */
  readonly document?: FileInput | undefined;
}

export async function calibrateMachine(
  client: WorkflowClient,
  input: CalibrationInput,
): Promise<DocumentResult> {
  const { machine, validFor } = input;
  const { file } = await submitWithDocument(client, "machine.calibrate", input, async (digest) => {
    const standard = await accreditedStandard(client, ["auditor"], input.standard);
    const { owner, serial, calibratedUntil } = await client.require(machines, machine);
    const [until, max] = [client.after(validFor), await client.parameter("calibrationMax")];
    if (validFor > max || until <= (calibratedUntil ?? 0n))
      throw new InputError(
        `cannot calibrate ${serial} for ${durationToText(validFor)}`,
        `Choose a --valid-for that outlasts its current calibration, and is at most ${durationToText(max)}.`,
        "DEADLINE_OUT_OF_BOUNDS",
      );
    return { readers: [owner], ops: op("machine.calibrate", { machine, standard, until, digest }) };
  });
  return { file };
}

/** The machine whose key the client signs with, if it is a machine's. */
export async function actingMachine(client: WorkflowClient): Promise<Id<"mach"> | undefined> {
  const holder = await client.get(keys, await client.publicKey());
  return holder?.kind === "machine" ? holder.id : undefined;
}

/** The signer for what only a machine can report. `command` is what to run where its key is. */
export async function machineSigner(
  client: WorkflowClient,
  id: Id<"mach">,
  machineKeys: MachineKeys | undefined,
  command: string,
): Promise<AsyncSigner> {
  const { key, serial } = await client.require(machines, id);
  const signer = equalBytes(key, await client.publicKey()) ? await client.signer() : await machineKeys?.(key);
  if (signer !== undefined) return signer;
  throw new InputError(
    `the key of the machine ${serial} is not in your key store`,
    `The maker opens a job with \`touchmark job open\`. Run \`touchmark ${command}\` where the key is.\nIf the key is lost, replace it with \`touchmark machine rotate\`.`,
    "NOT_FOUND",
  );
}
