/** The commands that show a participant and its reputation. */

import { timeToText } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText, type Nanos } from "@touchmark/core";
import { type Participant, participants } from "@touchmark/state";
import { describeCredit } from "@touchmark/tasks/internal/trade";
import { AS_OF, type AsOf, asOf, lightAsOf, printVerification, resolveAccount } from "../../session/as-of.ts";
import { command, commands } from "../../session/command.ts";
import { withInvocation } from "../../session/invocation.ts";
import { notFoundError } from "../../terminal/errors.ts";
import type { Row } from "../../terminal/output.ts";

function untilText(until: Nanos | undefined): string {
  return until === undefined ? "" : ` until ${timeToText(until)}`;
}

function recoveryText({ recovery }: Participant): string | undefined {
  if (recovery === undefined) return undefined;
  const key = bytesToHex(recovery.key);
  const due = timeToText(recovery.due);
  return recovery.second === undefined
    ? `ends unless a second registrar confirms key ${key} by ${due}`
    : `key ${key} takes over at ${due}`;
}

/** The fields of `participant show`. Fields that do not apply are undefined. */
function participantFields(id: Id<"acct">, record: Participant): Row {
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

/** Replaces the fields that are written for people. */
function participantJson({ roles, affiliates, pendingRecoveryKey: pending, recovery }: Participant): Row {
  return {
    roles: roles.map(({ role, until }) => ({ role, until: until && timeToText(until) })),
    affiliates: affiliates.map((it) => idToText("acct", it)),
    pendingRecoveryKey: pending && { key: bytesToHex(pending.key), due: timeToText(pending.due) },
    recovery: recovery && {
      key: bytesToHex(recovery.key),
      due: timeToText(recovery.due),
      isConfirmed: recovery.second !== undefined,
    },
  };
}

const reputationCommand = command("participant reputation <account>", {
  summary: "Show a participant's reputation, as counts of distinct trading partners",
  examples: ["participant reputation mia"],
  flags: [AS_OF],
  csv: true,
}).onSession(async (session, text: string, { height }: AsOf) => {
  const account = await resolveAccount(session, text);
  const counts = await session.api.reputation(account, asOf(height));
  const rows = (["maker", "buyer"] as const).map((side) => ({ side, ...counts[side] }));
  session.out.list(["side", ...Object.keys(counts.maker)], rows, "");
  session.out.unproven();
  if (session.isJson || height !== undefined || (await session.trusted()) === undefined) return;
  await withInvocation(session, {}, async ({ client }) => {
    session.out.note(await describeCredit(client, account));
  });
});

const showCommand = command("participant show <account>", {
  summary: "Show a participant by name, id, public key or key name",
  examples: ["participant show mia"],
  flags: [AS_OF],
}).onSession(async (session, text: string, { height }: AsOf) => {
  const id = await resolveAccount(session, text);
  const light = await lightAsOf(session, height);
  const record = light
    ? (await light.read(participants, id)).value
    : (await session.api.participant(id, asOf(height))).record;
  if (record === undefined) throw notFoundError(`${text} not found`);
  session.out.record({
    ...participantFields(id, record),
    ...(session.isJson ? { ...participantJson(record), isProven: light !== undefined } : {}),
  });
  printVerification(session, light, height);
});

export const addAccountCommands = commands(reputationCommand, showCommand);
