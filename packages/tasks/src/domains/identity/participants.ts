/** A registrar manages the roles and the standing of participants. */

import { InputError, op } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  hasRole,
  isCustomer,
  type Participant,
  participants,
  type Role,
  TRADING_ROLES,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { roleField } from "../../fields/roles.ts";
import { viewerHasRole } from "../../records/checks.ts";
import { participantName, resolveParticipant } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { requireRegistrar, requireTradingRoles } from "./checks.ts";

/** A participant other than the viewer, on whom the viewer can act as a registrar. */
function managedParticipant(fits: (record: Participant, viewer: Viewer) => boolean) {
  return field
    .record(participants, {
      hint: "The participant's name or id",
      where: (record, viewer, id) =>
        !viewer.isMe(id) && fits(record, viewer) && viewerHasRole(viewer, "registrar"),
      find: async (text, { client }) => ({ id: await resolveParticipant(client, text) }),
    })
    .positional();
}

const rolesField = roleField(
  "Roles",
  `Any of ${[...TRADING_ROLES].join(", ")}. Other roles need a proposal`,
  TRADING_ROLES,
)
  .list()
  .flag("role")
  .positional();

async function confirmRoles(
  client: TaskClient,
  participant: Id<"acct">,
  roles: readonly Role[],
  verb: "grant" | "revoke",
) {
  requireTradingRoles(roles, verb);
  const record = await client.require(participants, participant);
  const name = await participantName(client, participant);
  const isGrant = verb === "grant";

  // L-101: the participant's own registrar can replace another registrar's grant.
  const me = await client.me();
  const isMine = (id: Id<"acct"> | undefined) => id !== undefined && equalBytes(id, me);
  const kept = record.roles.filter((it) => isMine(it.by) || !isMine(record.registrar));
  const wrong = roles.find((role) =>
    isGrant
      ? hasRole({ ...record, roles: kept }, role, client.now())
      : !record.roles.some((it) => it.role === role),
  );
  if (wrong !== undefined) {
    throw new InputError(
      `${name} ${isGrant ? "already has" : "does not have"} the role ${wrong}`,
      "",
      isGrant ? "DUPLICATE" : "ROLE_MISSING",
      { fix: suggest("participant.show", idToText("acct", participant)) },
    );
  }

  await client.confirm({
    title: `Change the roles of ${name}`,
    lines: [{ label: isGrant ? "Grant" : "Revoke", value: roles.join(", ") }],
  });
}

export const grantRoles = task({
  name: "participant.grant-role",
  operations: ["participant.grant"],
  audience: ["registrar"],
  title: "Grant roles",
  summary: "Grant roles, as a registrar",
  examples: ["cy designer --as registrar"],
  input: {
    participant: managedParticipant((it) => it.status === "VERIFIED"),
    roles: rolesField,
    validFor: field
      .deadline("Valid for", "How long the roles last. By default they do not expire")
      .optional()
      .flag("expires"),
  },
  execute: (client, { participant, roles, validFor }, run) =>
    run.submitOnly(async () => {
      await confirmRoles(client, participant, roles, "grant");
      const until = validFor === undefined ? undefined : client.after(validFor);
      return roles.map((role) => op("participant.grant", { participant, role, until }));
    }),
  report: async ({ client, input, shown }) => ({
    message: `Granted ${await participantName(client, input.participant)}: ${shown.roles}.`,
    next: [suggest("participant.show", idToText("acct", input.participant))],
  }),
});

export const revokeRoles = task({
  name: "participant.revoke-role",
  operations: ["participant.withdraw"],
  audience: ["registrar"],
  title: "Revoke roles",
  summary: "Revoke roles, as a registrar",
  examples: ["cy designer --as registrar"],
  input: {
    participant: managedParticipant((it) => it.roles.some(({ role }) => TRADING_ROLES.has(role))),
    roles: rolesField,
  },
  execute: (client, { participant, roles }, run) =>
    run.submitOnly(async () => {
      await confirmRoles(client, participant, roles, "revoke");
      return roles.map((role) => op("participant.withdraw", { participant, role }));
    }),
  report: async ({ client, input, shown }) =>
    `Revoked from ${await participantName(client, input.participant)}: ${shown.roles}.`,
});

/** I-5: only a participant's own registrar decides on its suspension. */
export const suspendParticipant = task({
  name: "participant.suspend",
  operations: ["participant.suspend"],
  audience: ["registrar"],
  title: "Suspend",
  summary: "Suspend a participant that you registered",
  details: "The suspension lasts for the period in the parameter suspensionTerm.",
  examples: ["dana --as registrar"],
  input: {
    participant: managedParticipant((it, { isMe }) => isCustomer(it) && isMe(it.registrar)),
  },
  execute: (client, { participant }, run) =>
    run.submitOnly(async () => {
      const title = `Suspend ${await participantName(client, participant)}`;
      await client.confirm({ title, lines: [], notes: ["Its sessions end permanently."] });
      return op("participant.suspend", { participant });
    }),
  fixes: { NOT_YOURS: { task: "governance.proposal.create.suspend", by: "A validator's operator" } },
  async report({ client, input: { participant } }) {
    const { suspendedUntil } = await client.require(participants, participant);
    return {
      message: `Suspended ${await participantName(client, participant)}.`,
      suspendedUntil,
      next: [suggest("participant.reinstate", idToText("acct", participant))],
    };
  },
  output: (out) => ({ until: out.optional.time("Until", (it) => it.report.suspendedUntil) }),
});

export const reinstateParticipant = task({
  name: "participant.reinstate",
  operations: ["participant.reinstate"],
  audience: ["registrar"],
  title: "Reinstate",
  summary: "End a suspension that you imposed",
  examples: ["dana --as registrar"],
  input: {
    participant: managedParticipant((it, { isMe }) => it.status === "SUSPENDED" && isMe(it.registrar)),
  },
  execute: (client, { participant }, run) =>
    run.submitOnly(async () => {
      // The ledger checks the registrar first, and its refusal would suggest a proposal that cannot succeed.
      const { status } = await client.require(participants, participant);
      if (status === "SUSPENDED") return op("participant.reinstate", { participant });
      const name = await participantName(client, participant);
      throw new InputError(`${name} is not suspended`, `Its status is ${status}.`, "WRONG_STATUS");
    }),
  fixes: { NOT_YOURS: { task: "governance.proposal.create.reinstate", by: "A validator's operator" } },
  report: async ({ client, input }) => `Reinstated ${await participantName(client, input.participant)}.`,
});

/** I-1: a registrar verifies a participant. */
export const verifyParticipant = task({
  name: "participant.verify",
  operations: ["participant.verify"],
  audience: ["registrar"],
  title: "Verify",
  summary: "Verify a customer or a participant that registered itself, as a registrar",
  details: "A verified participant can vote. Check that the person has no other verified account.",
  examples: ["acct1… --as registrar"],
  input: {
    participant: managedParticipant(
      (it, { isMe }) => it.status === "UNVERIFIED" || (it.status === "ADMITTED" && isMe(it.registrar)),
    ),
  },
  inbox: ["participant.verify"],
  execute: (_, input, run) => run.submitOnly(() => op("participant.verify", input)),
  report: async ({ client, input }) => `Verified ${await participantName(client, input.participant)}.`,
});

const otherField = field.participant("Other participant").positional();

/** I-4: records that participants are affiliated. */
export const affiliateParticipants = task({
  name: "participant.affiliate",
  operations: ["participant.affiliate"],
  audience: ["verified"],
  title: "Record an affiliation",
  summary: "Record that two participants are not independent, as a registrar",
  examples: ["alice bob --as registrar"],
  input: { participant: managedParticipant((it) => it.status === "VERIFIED"), other: otherField },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      await requireRegistrar(client, await client.me());
      return op("participant.affiliate", { ...input, consent: undefined });
    }),
  report: async ({ client, input, shown }) =>
    `${await participantName(client, input.participant)} and ${shown.other} are now affiliates.`,
  output: (out) => ({ other: out.id("Other", "acct", (it) => it.input.other) }),
});

export const separateParticipants = task({
  name: "participant.separate",
  operations: ["participant.separate"],
  audience: ["registrar"],
  title: "End an affiliation",
  summary: "End the affiliation of two participants, as a registrar",
  examples: ["alice bob --as registrar"],
  input: { participant: managedParticipant((it) => it.affiliates.length > 0), other: otherField },
  execute: (_, input, run) => run.submitOnly(() => op("participant.separate", input)),
  async report({ client, input, shown }) {
    const { affiliates } = await client.require(participants, input.participant);
    const outcome = affiliates.some((it) => equalBytes(it, input.other))
      ? "stay affiliates until an independent registrar also ends the affiliation"
      : "are no longer affiliates";
    return `${await participantName(client, input.participant)} and ${shown.other} ${outcome}.`;
  },
  output: (out) => ({ other: out.id("Other", "acct", (it) => it.input.other) }),
});

export const closeAccount = task({
  name: "participant.close",
  operations: ["participant.close"],
  audience: ["participant"],
  title: "Close your account",
  summary: "Close your account permanently",
  details:
    "The account must have no money and no unfinished records. If it has a recovery key, sign with that key.",
  examples: ["--as dana-recovery"],
  input: {},
  execute: (client, _, run) =>
    run.submitOnly(async () => {
      const title = `Close the account of ${await participantName(client, await client.me())}`;
      await client.confirm({ title, lines: [], notes: ["This cannot be undone."] });
      return op("participant.close", {});
    }),
  report: async ({ client }) => ({
    message: "Closed the account.",
    participant: await client.me(),
  }),
  output: (out) => ({ participant: out.id("Participant", "acct", (it) => it.report.participant) }),
});
