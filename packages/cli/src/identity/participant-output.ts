import { timeToText } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText, type Nanos } from "@touchmark/core";
import type { Participant } from "@touchmark/state";
import type { Row } from "../terminal/output.ts";

function untilText(until: Nanos | undefined): string {
  return until === undefined ? "" : ` until ${timeToText(until)}`;
}

function recoveryText({ recovery }: Participant): string | undefined {
  if (recovery === undefined) return undefined;
  const [key, due] = [bytesToHex(recovery.key), timeToText(recovery.due)];
  return recovery.objected && recovery.second === undefined
    ? `objected to, and ends unless a second registrar confirms key ${key} by ${due}`
    : `key ${key} takes over at ${due}`;
}

/** The fields of `participant show`. Fields that do not apply are undefined. */
export function participantFields(id: Id<"acct">, record: Participant): Row {
  const { name, status, country, key, roles, registrar, affiliates, suspendedUntil, recoveryKey } = record;
  const pending = record.pendingRecoveryKey;
  return {
    id: idToText("acct", id),
    name,
    status,
    suspendedUntil: suspendedUntil === undefined ? undefined : timeToText(suspendedUntil),
    country,
    roles: roles.map((it) => `${it.role}${untilText(it.until)}`).join(", "),
    registrar: registrar && idToText("acct", registrar),
    affiliates: affiliates.map((it) => idToText("acct", it)).join(", ") || undefined,
    key: bytesToHex(key),
    recoveryKey: recoveryKey && bytesToHex(recoveryKey),
    pendingRecoveryKey: pending && `${bytesToHex(pending.key)} from ${timeToText(pending.due)}`,
    recovery: recoveryText(record),
  };
}
