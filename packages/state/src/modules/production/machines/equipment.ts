/**
 * I-10: factory machines (fabricators, instruments and readers), each with its own key. A machine with an
 * unfinished job cannot be rekeyed, transferred or retired.
 */

import { digestSchema, equalBytes, idSchema, list, Nanos, optional, text } from "@touchmark/core";
import {
  acct,
  check,
  choice,
  claimKey,
  closeObject,
  event,
  MACHINE_KINDS,
  machines,
  openObject,
  operation,
  participants,
  proofSchema,
  publicKey,
  requireActing,
  requireIndependent,
  requireVerified,
  requireWithin,
  staffOf,
} from "@touchmark/engine";
import { machineSerials } from "../../../records/machines.ts";
import { requireIdle, requireOwnMachine } from "../../../shared/jobs/machines.ts";
import { recordFormerOwner } from "../../../shared/ownership/former-owners.ts";
import { requireAccredited } from "../../certification/offices.ts";

const mach = idSchema("mach");

const machineRegistered = event(
  "machine.registered",
  120,
  {
    machine: mach,
    owner: acct,
    type: choice(MACHINE_KINDS),
    model: text(1, 64),
    serial: text(1, 64),
    key: publicKey,
  },
  "members",
);
const machineUpdated = event("machine.updated", 121, { machine: mach }, "members");
const machineRotated = event("machine.rotated", 122, { machine: mach, key: publicKey }, "members");
const machineSuspended = event("machine.suspended", 123, { machine: mach }, "members");
const machineResumed = event("machine.resumed", 124, { machine: mach }, "members");
const machineRetired = event("machine.retired", 125, { machine: mach, owner: acct }, "members");
const machineCalibrated = event(
  "machine.calibrated",
  129,
  { machine: mach, auditor: acct, standard: idSchema("stnd"), until: Nanos.schema, digest: digestSchema },
  "members",
);

const locationFields = { site: text(0, 64), region: text(0, 32), tags: list(text(1, 32), 0, 16) } as const;

export const register = operation({
  name: "machine.register",
  number: 120,
  fields: {
    type: choice(MACHINE_KINDS),
    model: text(1, 64),
    serial: text(1, 64),
    ...locationFields,
    key: publicKey,
    proof: proofSchema,
    parent: optional(mach),
  },
  who: "A verified participant, who becomes the owner",
  // A machine's key signs production records, and outlives the appointment of a stolen server.
  rights: { staff: ["integration"], session: "never", essential: false },
  staffCost: { approver: "No limit or grant applies to the machine's key" },
  description:
    "Register a machine with a new key and a proof of possession. You can register each model and serial number only once. The optional `parent` must be a machine that you own and have not retired.",
  events: [machineRegistered],
  by: ["key", "delegation"],
  run(ctx, { type, proof, ...fields }) {
    const owner = ctx.acting;
    const { model, serial, key, parent, site, region, tags } = fields;

    // A delegation without a role can list this operation, but no approver would see it.
    const isOwnerOrStaff =
      ctx.delegate === undefined || staffOf(ctx, owner, ctx.delegate, ctx.now) !== undefined;
    check(isOwnerOrStaff, "NOT_PERMITTED");
    requireVerified(ctx, owner);

    // I-10: serials are unique per registrant, so nobody can block a machine by registering its serial first.
    const serialKey = { registrant: owner, model, serial };
    check(ctx.get(machineSerials, serialKey) === undefined, "DUPLICATE");
    if (parent !== undefined) requireOwnMachine(ctx, parent);

    openObject(ctx, owner);
    const id = ctx.newId("mach");
    claimKey(ctx, { algorithm: "ed25519", key, record: { kind: "machine", id }, binding: owner, proof });
    ctx.put(machineSerials, serialKey, id);
    ctx.put(machines, id, {
      owner,
      kind: type,
      model,
      serial,
      site,
      region,
      tags,
      key,
      parent,
      calibratedUntil: undefined,
      offer: undefined,
      status: "ACTIVE",
    });

    ctx.emit(machineRegistered, { machine: id, owner, type, model, serial, key });
  },
});

export const update = operation({
  name: "machine.update",
  number: 121,
  fields: { machine: mach, ...locationFields },
  who: "The owner",
  rights: { staff: ["production", "integration"], session: "scoped", essential: false },
  staffCost: { none: "It changes only the machine's description" },
  description: "Change the site, region and tags of a machine that is not retired.",
  events: [machineUpdated],
  objects: ({ machine }) => [machine],
  run(ctx, { machine: id, site, region, tags }) {
    ctx.put(machines, id, { ...requireOwnMachine(ctx, id), site, region, tags });
    ctx.emit(machineUpdated, { machine: id });
  },
});

export const rotate = operation({
  name: "machine.rotate",
  number: 122,
  fields: { machine: mach, key: publicKey, proof: proofSchema },
  who: "The owner",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Replace a machine's key with a new key, given a proof of possession. The machine must have no unfinished job.",
  codes: ["MACHINE_BUSY"],
  events: [machineRotated],
  by: ["key"],
  run(ctx, { machine: id, key, proof }) {
    const machine = requireOwnMachine(ctx, id);
    requireIdle(ctx, id);
    const record = { kind: "machine", id } as const;
    claimKey(ctx, { algorithm: "ed25519", key, record, binding: machine.owner, proof });
    ctx.put(machines, id, { ...machine, key });
    ctx.emit(machineRotated, { machine: id, key });
  },
});

export const suspend = operation({
  name: "machine.suspend",
  number: 123,
  fields: { machine: mach },
  who: "The owner",
  rights: { staff: ["production", "quality", "integration"], session: "scoped", essential: true },
  staffCost: { none: "The company keeps the machine, and can resume it" },
  description: "Suspend an active machine. Its key cannot be used until the machine is resumed.",
  events: [machineSuspended],
  objects: ({ machine }) => [machine],
  run(ctx, { machine: id }) {
    const machine = requireOwnMachine(ctx, id);
    check(machine.status === "ACTIVE", "WRONG_STATUS", { expected: "ACTIVE" });
    ctx.put(machines, id, { ...machine, status: "SUSPENDED" });
    ctx.emit(machineSuspended, { machine: id });
  },
});

export const resume = operation({
  name: "machine.resume",
  number: 124,
  fields: { machine: mach },
  who: "The owner",
  // The company may have suspended the machine because its key was stolen.
  rights: { staff: ["quality", "integration"], session: "scoped", essential: false },
  staffCost: { approver: "No limit or grant applies to the machine's key" },
  description: "Resume a suspended machine.",
  events: [machineResumed],
  objects: ({ machine }) => [machine],
  run(ctx, { machine: id }) {
    const machine = requireOwnMachine(ctx, id);
    check(machine.status === "SUSPENDED", "WRONG_STATUS", { expected: "SUSPENDED" });
    ctx.put(machines, id, { ...machine, status: "ACTIVE" });
    ctx.emit(machineResumed, { machine: id });
  },
});

export const retire = operation({
  name: "machine.retire",
  number: 125,
  fields: { machine: mach },
  who: "The owner",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Retire a machine permanently and cancel any offer to transfer it. The machine must have no unfinished job.",
  codes: ["MACHINE_BUSY"],
  events: [machineRetired],
  objects: ({ machine }) => [machine],
  run(ctx, { machine: id }) {
    const machine = requireOwnMachine(ctx, id);
    requireIdle(ctx, id);
    ctx.put(machines, id, { ...machine, status: "RETIRED", offer: undefined });
    closeObject(ctx, machine.owner);
    ctx.emit(machineRetired, { machine: id, owner: machine.owner });
  },
});

export const calibrate = operation({
  name: "machine.calibrate",
  number: 129,
  fields: { machine: mach, standard: idSchema("stnd"), until: Nanos.schema, digest: digestSchema },
  who: "An auditor accredited for the standard",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Record a machine's calibration. You must be independent of the owner. The new expiry, `until`, must be later than the current one. The `calibrationMax` parameter limits how far ahead it can be.",
  codes: ["NOT_ACCREDITED"],
  events: [machineCalibrated],
  by: ["key"],
  run(ctx, { machine: id, standard, until, digest }) {
    const auditor = ctx.acting;
    requireAccredited(ctx, standard, "auditor");
    const machine = ctx.require(machines, id);
    check(machine.status !== "RETIRED", "WRONG_STATUS", { reason: "the machine is retired" });
    requireIndependent(ctx, machine.owner, auditor);

    check(until > ctx.now, "DEADLINE_PASSED");
    requireWithin(ctx, until, "calibrationMax");
    // Otherwise any auditor could cut short another auditor's calibration.
    check(
      machine.calibratedUntil === undefined || until > machine.calibratedUntil,
      "DEADLINE_OUT_OF_BOUNDS",
      { reason: "the current calibration lasts longer" },
    );

    ctx.put(machines, id, { ...machine, calibratedUntil: until });
    ctx.emit(machineCalibrated, { machine: id, auditor, standard, until, digest });
  },
});

// Transfer of ownership. The machine keeps its key, which the previous owner may know. To replace the key at
// once, the new owner sends `machine.rotate` after `machine.accept` in the same transaction.

const machineOffered = event("machine.offered", 126, { machine: mach, to: acct }, "members");
const machineAccepted = event("machine.accepted", 127, { machine: mach, from: acct, to: acct }, "members");
const machineRescinded = event("machine.rescinded", 128, { machine: mach }, "members");

export const offer = operation({
  name: "machine.offer",
  number: 126,
  fields: { machine: mach, to: acct },
  who: "The owner",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Offer to transfer a machine to another participant. The machine must have no unfinished job and no other pending offer.",
  codes: ["SAME_PARTY", "MACHINE_BUSY"],
  events: [machineOffered],
  by: ["key"],
  run(ctx, { machine: id, to }) {
    const machine = requireOwnMachine(ctx, id);
    check(!equalBytes(machine.owner, to), "SAME_PARTY");
    ctx.require(participants, to);
    check(machine.offer === undefined, "WRONG_STATUS", { reason: "the machine is already on offer" });
    requireIdle(ctx, id);
    ctx.put(machines, id, { ...machine, offer: to });
    ctx.emit(machineOffered, { machine: id, to });
  },
});

export const accept = operation({
  name: "machine.accept",
  number: 127,
  fields: { machine: mach },
  who: "The verified recipient of the offer",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Accept a machine offered to you. It must have no unfinished job. Its parent and calibration are cleared, but it keeps its key until you rotate it.",
  codes: ["MACHINE_BUSY"],
  events: [machineAccepted],
  by: ["key"],
  run(ctx, { machine: id }) {
    const machine = ctx.require(machines, id);
    const { owner: from, offer: to } = machine;
    requireActing(ctx, from, to);
    check(to !== undefined, "WRONG_STATUS", { reason: "the machine is not on offer" });
    requireActing(ctx, to);
    requireVerified(ctx, to);
    requireIdle(ctx, id);

    closeObject(ctx, from);
    openObject(ctx, to);
    // The calibrating auditor was checked for independence from the seller only, not from the buyer.
    const cleared = { offer: undefined, parent: undefined, calibratedUntil: undefined };
    ctx.put(machines, id, { ...machine, ...cleared, owner: to });
    recordFormerOwner(ctx, id, from);
    ctx.emit(machineAccepted, { machine: id, from, to });
  },
});

export const rescind = operation({
  name: "machine.rescind",
  number: 128,
  fields: { machine: mach },
  who: "The owner or the recipient of the offer",
  rights: { staff: [], session: "scoped", essential: false },
  description: "Cancel or decline an offer to transfer a machine.",
  events: [machineRescinded],
  objects: ({ machine }) => [machine],
  run(ctx, { machine: id }) {
    const machine = ctx.require(machines, id);
    requireActing(ctx, machine.owner, machine.offer);
    check(machine.offer !== undefined, "WRONG_STATUS", { reason: "the machine is not on offer" });
    ctx.put(machines, id, { ...machine, offer: undefined });
    ctx.emit(machineRescinded, { machine: id });
  },
});
