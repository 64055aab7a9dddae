/**
 * S-2 (b): decides which senders the mempool admits. The node caches that decision per key, so this file also
 * reports which of a block's writes invalidate the cache.
 */
import { bytesToKey } from "@touchmark/core";
import { delegations, keys, machines, participants, sessions } from "../records/identity.ts";
import { CHAIN_PARAMETERS, parameters } from "../records/parameters.ts";
import { managedAccounts } from "../records/staff.ts";
import { previousValue } from "../store/block-write.ts";
import { decodeStored, type Keyspace, numberOfKey, type StateView } from "../store/keyspace.ts";
import type { Reader, Write } from "../store/store.ts";
import { payerOf } from "./actor.ts";
import {
  type Allowance,
  allowanceOf,
  allowanceStageOf,
  allowanceUsage,
  raisedLimits,
} from "./limits/budgets.ts";
import { validatorSet, validators } from "./validators.ts";

const ENABLED = 1;

/** Whether the key is registered and active, or may register itself. */
export function acceptsSender(state: StateView, sender: Uint8Array): boolean {
  if (state.get(keys, sender) !== undefined) return payerOf(state, sender) !== undefined;
  const { number, defaultValue } = CHAIN_PARAMETERS.selfRegistration;
  return (state.get(parameters, number)?.value ?? defaultValue) === ENABLED;
}

/** L-55: the budgets of a key, or undefined if the state does not accept it. */
export function allowanceOfSender(state: StateView, sender: Uint8Array): Allowance | undefined {
  return acceptsSender(state, sender) ? allowanceOf(state, payerOf(state, sender), sender) : undefined;
}

type Field = Uint8Array | number | boolean | string | undefined;

/** Builds a function that reduces a stored record to a string of the fields that affect admission. */
function fingerprintOf<V>(
  { number, value: schema, name }: Pick<Keyspace<never, V>, "number" | "value" | "name">,
  fieldsOf: (record: V) => readonly Field[],
): readonly [number: number, fingerprint: (value: Uint8Array) => string] {
  const format = (field: Field) => (field instanceof Uint8Array ? bytesToKey(field) : `${field}`);
  return [
    number,
    (value) =>
      fieldsOf(decodeStored(schema, value, name))
        .map(format)
        .join(),
  ];
}

/** The fields that `allowanceOfSender` reads, by keyspace number. Most writes change other fields. */
const FINGERPRINTS: ReadonlyMap<number, (value: Uint8Array) => string> = new Map([
  [keys.number, bytesToKey],
  [parameters.number, bytesToKey],
  [raisedLimits.number, bytesToKey],
  fingerprintOf(allowanceUsage, (used) => [allowanceStageOf(used)]),
  fingerprintOf(validatorSet, ({ current }) => [current.length]),
  fingerprintOf(
    participants,
    ({ status, key, recoveryKey, previousKey, sessionGeneration, staffGeneration, hasRaisedLimits }) => [
      status,
      key,
      recoveryKey,
      previousKey,
      sessionGeneration,
      staffGeneration,
      hasRaisedLimits,
    ],
  ),
  fingerprintOf(delegations, ({ id, staff }) => [id, staff?.administers?.term]),
  fingerprintOf(managedAccounts, ({ devices }) => devices.flatMap((it) => [it.key, it.isExpired])),
  fingerprintOf(machines, ({ owner, key, status }) => [owner, key, status]),
  fingerprintOf(validators, ({ participant }) => [participant]),
  fingerprintOf(sessions, ({ grantor, generation, revoked }) => [grantor, generation, revoked]),
]);

/** The store keys whose writes can change `allowanceOfSender`. `before` is the state without the writes. */
export function admissionChanges(
  before: Pick<Reader, "get">,
  writes: readonly Write[],
): readonly Uint8Array[] {
  return writes.flatMap((write) => {
    const { key, value } = write;
    const fingerprint = FINGERPRINTS.get(numberOfKey(key));
    if (fingerprint === undefined) return [];
    const old = previousValue(before, write);
    const isUnchanged = old !== undefined && value !== undefined && fingerprint(old) === fingerprint(value);
    return isUnchanged ? [] : [key];
  });
}
