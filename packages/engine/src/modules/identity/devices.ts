/** I-30: the keys of a managed account. They expire unless they are renewed, so access ends by default. */
import { equalBytes, HOUR, type Id, list, Nanos, type TupleOf } from "@touchmark/core";
import { type Context, event, operation, timer } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { acct, currentDelegation, delegations, keys, publicKey } from "../../records/identity.ts";
import { DEVICES_MAX, type Device, managedAccounts, RENEWALS_MAX } from "../../records/staff.ts";
import { named } from "../../store/visibility.ts";
import { requireAppointer, requireManages, requireWithinStaffTerm } from "./employment.ts";
import { claimKey, proofSchema } from "./key-registry.ts";

const BATCH_RENEWAL_MAX = HOUR;

const keyList = list(publicKey, 1, RENEWALS_MAX);
const deviceFields = { to: acct, key: publicKey, proof: proofSchema, until: Nanos.schema } as const;

const eventFields = { from: acct, to: acct, key: publicKey } as const;
const added = event("delegation.deviceAdded", 3303, eventFields, named("from", "to"));
const removed = event("delegation.deviceRemoved", 3304, eventFields, named("from", "to"));

const MANAGER = "The company with its own key, or the administrator that appointed the account";

/** One timer serves a whole renewal and is never cancelled, because each timer is charged like a transaction. */
export const devicesExpire = timer({
  name: "delegation.devicesExpire",
  number: 3300,
  fields: { keys: keyList },
  description: "Stop charging the company for the device keys that were not renewed.",
  events: [],
  run(ctx, fields) {
    for (const key of fields.keys) {
      const found = findDevice(ctx, key);
      if (found === undefined || found.device.isExpired || found.device.until > ctx.now) continue;
      replaceDevice(ctx, found.to, key, { ...found.device, isExpired: true });
    }
  },
});

function findDevice(ctx: Context, key: Uint8Array) {
  const holder = ctx.get(keys, key);
  if (holder?.kind !== "device") return undefined;
  const device = ctx.get(managedAccounts, holder.id)?.devices.find((it) => equalBytes(it.key, key));
  return device && { to: holder.id, device };
}

/** Removes the device if there is no replacement. */
function replaceDevice(ctx: Context, to: Id<"acct">, key: Uint8Array, replacement?: Device): void {
  const account = ctx.require(managedAccounts, to);
  const devices = account.devices.flatMap((it) => (equalBytes(it.key, key) ? (replacement ?? []) : it));
  ctx.put(managedAccounts, to, { ...account, devices });
}

export function registerDevice(ctx: Context, { to, key, proof, until }: TupleOf<typeof deviceFields>): void {
  const { company, devices } = ctx.require(managedAccounts, to);
  requireWithinStaffTerm(ctx, until);
  claimKey(ctx, { algorithm: "ed25519", key, record: { kind: "device", id: to }, binding: company, proof });
  const kept = devices.toSorted((a, b) => Number(a.until - b.until)).slice(1 - DEVICES_MAX);
  ctx.put(managedAccounts, to, { company, devices: [...kept, { key, until, isExpired: false }] });
  ctx.setTimer(devicesExpire, until, { keys: [key] });
}

export const addDevice = operation({
  name: "delegation.addDevice",
  number: 3303,
  fields: deviceFields,
  who: MANAGER,
  rights: { staff: ["administrator"], session: "scoped", essential: false },
  staffCost: { none: "The key shares its account's limit and grants" },
  isUnlogged: true,
  description:
    "Add a new key, with a proof of possession, to a managed account. A fifth device replaces the one that expires first.",
  events: [added],
  run(ctx, fields) {
    const { to, key } = fields;
    requireManages(requireAppointer(ctx), currentDelegation(ctx, ctx.acting, to)?.staff);
    registerDevice(ctx, fields);
    ctx.emit(added, { from: ctx.acting, to, key });
  },
});

export const removeDevice = operation({
  name: "delegation.removeDevice",
  number: 3304,
  fields: { key: publicKey },
  who: MANAGER,
  rights: { staff: ["administrator"], session: "scoped", essential: true },
  staffCost: { none: "It only ends a key's access" },
  isRevocation: true,
  isUnlogged: true,
  description: "Remove a key from a managed account permanently.",
  events: [removed],
  alwaysAllowed: true,
  run(ctx, { key }) {
    const from = ctx.acting;
    const by = requireAppointer(ctx);
    const to = findDevice(ctx, key)?.to;
    // The same refusal as for another company's key, so it does not reveal whether that is still in use.
    check(to !== undefined, "NOT_FOUND", { record: delegations.name });
    requireManages(by, ctx.get(delegations, { from, to })?.staff);
    replaceDevice(ctx, to, key);
    ctx.emit(removed, { from, to, key });
  },
});

export const renewDevices = operation({
  name: "delegation.renewDevices",
  number: 3305,
  fields: { keys: keyList, until: Nanos.schema },
  who: MANAGER,
  rights: { staff: ["administrator"], session: "scoped", essential: "renewal" },
  staffCost: { none: "The keys share their accounts' limits and grants" },
  isUnlogged: true,
  description:
    "Set the expiry of up to 512 device keys, even if they have expired. Several keys can be renewed for at most an hour. Keys that no longer belong to the company's staff are skipped.",
  events: [],
  run(ctx, { keys: renewed, until }) {
    const by = requireAppointer(ctx);
    requireWithinStaffTerm(ctx, until);
    // No state quota counts timers, so large ones must not accumulate.
    check(renewed.length === 1 || until - ctx.now <= BATCH_RENEWAL_MAX, "DEADLINE_OUT_OF_BOUNDS", {
      reason: "several keys can be renewed for at most an hour",
    });
    for (const key of renewed) {
      const to = findDevice(ctx, key)?.to;
      const staff = to && ctx.get(delegations, { from: ctx.acting, to })?.staff;
      // One person's removal must not fail the renewal of the others.
      if (to === undefined || staff === undefined) continue;
      requireManages(by, staff);
      replaceDevice(ctx, to, key, { key, until, isExpired: false });
    }
    ctx.setTimer(devicesExpire, until, { keys: renewed });
  },
});
