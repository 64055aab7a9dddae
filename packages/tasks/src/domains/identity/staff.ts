/** A company's staff (I-19): delegates with roles and a limit. */

import { InputError, op } from "@touchmark/client";
import { durationInWords, formatTimestamp } from "@touchmark/client/text";
import {
  type Amount,
  DAY,
  type Digest,
  Duration,
  durationToText,
  HOUR,
  type Id,
  idFromText,
  idToText,
  isRejection,
  utf8ToBytes,
} from "@touchmark/core";
import {
  APPOINTABLE_ROLES,
  chainDigest,
  managedAccounts,
  STAFF_MAX,
  STAFF_ROLES,
  type StaffRole,
  type StaffTerms,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry, dateEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { lookUpParticipant } from "../../fields/records.ts";
import { participantName } from "../../records/names.ts";
import { staffMember } from "../../records/staff.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { sharePartnersWith } from "../../shared/files/partner-list.ts";
import { shareOrderKeys } from "../../shared/messages/staff.ts";
import { requireUnusedKey } from "./checks.ts";
import { newKeyField } from "./participant-keys.ts";
import { allowField, grantText } from "./staff-grants.ts";

export const STAFF_ROLE_TEXTS: Readonly<Record<StaffRole, string>> = {
  buyer: "Orders products, asks for quotes and confirms deliveries",
  production: "Accepts, makes and ships orders",
  finance: "Makes payments and pays invoices",
  approver: "Approves or rejects what other staff cannot do alone",
  viewer: "Reads orders, production and accounts, and changes nothing",
  warehouse: "Receives, labels and despatches goods",
  quality: "Inspects, certifies, quarantines and recalls goods",
  administrator: "Appoints and removes staff, within bounds",
  integration: "Does everyday business for the company's own systems",
};

const TERM_RANGE = { min: HOUR, max: 730n * DAY };

const BOUNDS = "For an administrator";

export const DEFAULT_PERIOD = Duration.of(30n * DAY);
export const periodField = field.duration(
  "Period",
  "The limit applies to any period of this length",
  TERM_RANGE,
);
const validForField = field
  .deadline("Valid for", "How long the appointment lasts", TERM_RANGE)
  .flag("expires");

/** A form offers those of `offered` that the caller may grant (I-31). */
function rolesField(offered: readonly StaffRole[]) {
  const load = async (client: TaskClient) => {
    const member = client.options.for && (await client.holderOf(await client.publicKey()));
    const own = member && (await staffMember(client, await client.me(), member));
    const allowed = own?.staff.administers?.roles ?? offered;
    return offered
      .filter((it) => allowed.includes(it))
      .map((value) => ({ value, label: value.replace(/^./, (it) => it.toUpperCase()) }));
  };
  return field
    .choice("Roles", "What they may do and read", STAFF_ROLES)
    .inForm({ kind: "options", load })
    .list()
    .flag("role");
}

export const STAFF_FIELDS = {
  roles: rolesField(STAFF_ROLES),
  limit: field
    .money("Limit", "The most that they can spend alone or, as an approver, approve", { mayBeZero: true })
    .optional(),
  currency: field.currency(),
  period: periodField.default(durationToText(DEFAULT_PERIOD)),
  validFor: validForField.default("365d"),
  allow: allowField,
  mayGrant: field
    .choice("May grant", "The roles that an administrator may give to others", APPOINTABLE_ROLES)
    .list()
    .optional()
    .under(BOUNDS),
  people: field
    .integer("People", "The most people that an administrator may appoint", 1, STAFF_MAX)
    .optional()
    .under(BOUNDS),
  cap: field
    .money("Shared cap", "The most that all of them together can spend alone in a period", {
      mayBeZero: true,
    })
    .optional()
    .under(BOUNDS),
};

/** Unlike a participant, a managed account has no record in which to look up its id. */
const memberField = field
  .parsed<Id<"acct">>("Person", "Their account's name or id", {
    control: { kind: "participant", role: undefined },
    argument: "participant",
    parse(text, context) {
      const id = idFromText("acct", text);
      return isRejection(id) ? lookUpParticipant(context, text) : id;
    },
    display: (id, { client }) => participantName(client, id),
  })
  .flag("participant")
  .positional();

const signOnField = field
  .text(
    "Sign-on id",
    "The subject claim of their single sign-on. Needed to approve requests from sign-on accounts",
  )
  .optional();

/** I-22: it covers the company, so that it does not link one person's accounts at two companies. */
export async function signOnDigest(client: TaskClient, signOnId: string): Promise<Digest> {
  return chainDigest(
    client.light.chain,
    "staff-person",
    Uint8Array.from([...(await client.me()), ...utf8ToBytes(signOnId)]),
  );
}

async function personOf(client: TaskClient, { signOnId }: { readonly signOnId: string | undefined }) {
  return signOnId === undefined ? undefined : await signOnDigest(client, signOnId);
}

/** For example "500.00 EUR in any 30 days". */
export async function limitText(
  client: TaskClient,
  { limit, period }: Pick<StaffTerms, "limit" | "period">,
): Promise<string> {
  if (limit === undefined) return "Nothing";
  return `${await client.money(limit.amount, limit.currency)} in any ${durationInWords(period)}`;
}

export async function describeStaff(client: TaskClient, terms: StaffTerms): Promise<readonly SummaryLine[]> {
  const { roles, period, administers, grants = [] } = terms;
  const lines = [
    ...roles.map((it) => ({ label: `Role: ${it}`, value: STAFF_ROLE_TEXTS[it] })),
    {
      label: roles.includes("approver") ? "May approve" : "May spend alone",
      value: await limitText(client, terms),
    },
    ...(grants.length > 0
      ? [
          {
            label: roles.includes("approver") ? "May approve for goods" : "Allowed without approval",
            value: grants.map(grantText).join(", "),
          },
        ]
      : []),
  ];
  if (administers === undefined) return lines;
  return [
    ...lines,
    { label: "May appoint", value: `Up to ${administers.peopleMax}, as ${administers.roles.join(", ")}` },
    {
      label: "Appointees together may spend",
      value: await limitText(client, { limit: administers.cap, period }),
    },
  ];
}

/** Builds and confirms the terms of an appointment. Limits and bounds that are left out come from `before`. */
export async function confirmStaffTerms(
  client: TaskClient,
  title: string,
  input: Values<typeof STAFF_FIELDS>,
  notes: readonly string[] = [],
  before?: StaffTerms,
) {
  const money = async (amount: Amount | undefined, kept: StaffTerms["limit"]) =>
    amount === undefined ? kept : { amount, currency: (await client.currency(input.currency)).code };

  const roles = [...new Set(input.roles)];
  const old = before?.administers;
  const { period, mayGrant = old?.roles, people: peopleMax = old?.peopleMax } = input;
  let administers: StaffTerms["administers"];
  if (roles.includes("administrator")) {
    if (mayGrant === undefined || peopleMax === undefined) {
      throw new InputError(
        "an administrator needs bounds",
        "Give the roles that it may grant, and the number of people.",
      );
    }
    administers = { roles: [...new Set(mayGrant)], peopleMax, cap: await money(input.cap, old?.cap) };
  } else if ((input.mayGrant ?? input.people ?? input.cap) !== undefined) {
    throw new InputError(
      "only an administrator has bounds",
      "Add the role administrator, or leave them out.",
    );
  }

  const terms = {
    roles,
    limit: await money(input.limit, before?.limit),
    period,
    administers,
    grants: input.allow?.flat() ?? before?.grants,
    until: client.after(input.validFor),
  };

  const lines = [
    ...(await describeStaff(client, terms)),
    { label: "Ends", value: formatTimestamp(terms.until) },
  ];
  await client.confirm({ title, lines, notes });
  return terms;
}

export const inviteStaff = task({
  name: "participant.staff.invite",
  operations: ["delegation.invite"],
  audience: ["verified"],
  title: "Invite a staff member",
  summary: "Let a person work for your company with their own account, roles and a limit",
  examples: ["ben --role finance --limit 100 --period 30d --as cy"],
  input: { member: memberField, ...STAFF_FIELDS, signOnId: signOnField },
  async execute(client, { member: to, ...input }, run) {
    const receipt = await run.submitOnly(async () => {
      const title = `Invite ${await participantName(client, to)} to your staff`;
      const notes = ["Check with the person that this account is theirs."];
      const terms = await confirmStaffTerms(client, title, input, notes);
      return op("delegation.invite", { to, ...terms, person: await personOf(client, input) });
    });
    await shareOrderKeys(client, [to]);
    await sharePartnersWith(client, run, to);
    return receipt;
  },
  report: async ({ client, shown }) => ({
    message: `Invited ${shown.member}, who must accept.`,
    next: [{ ...suggest("participant.staff.accept", idToText("acct", await client.me())), by: shown.member }],
  }),
});

export const acceptStaffInvitation = task({
  name: "participant.staff.accept",
  operations: ["delegation.accept"],
  audience: ["participant"],
  title: "Accept the invitation",
  summary: "Join the staff of a company that has invited you",
  examples: ["cy --as ben"],
  input: { company: field.participant("Company").flag("participant").positional() },
  inbox: ["staff.accept"],
  execute: (client, { company }, run) =>
    run.submitOnly(async () => {
      const invitation = await staffMember(client, company, await client.me());
      const name = await participantName(client, company);
      if (invitation === undefined) {
        throw new InputError(`${name} has not invited you`, `Ask ${name} for an invitation.`, "NOT_FOUND");
      }
      await client.confirm({
        title: `Work for ${name}`,
        lines: await describeStaff(client, invitation.staff),
        notes: [`Anyone can see that your account is linked to ${name}.`],
      });
      return op("delegation.accept", { from: company, delegation: invitation.id });
    }),
  report: ({ shown }) => `You now work for ${shown.company}.`,
  output: (out) => ({ for: out.id("For", "acct", (it) => it.input.company) }),
});

export const appointStaff = task({
  name: "participant.staff.appoint",
  localReason: "newKey",
  operations: ["delegation.appoint"],
  audience: ["verified"],
  title: "Create a managed account",
  summary: "Create an account and a key that can only work for your company",
  details: "It needs no registrar. An administrator can do this within its bounds.",
  examples: ["dock --role warehouse --role quality --as cy"],
  input: {
    ...STAFF_FIELDS,
    roles: rolesField(STAFF_ROLES.filter((it) => it !== "approver")),
    signOnId: signOnField,
    signer: newKeyField,
  },
  async execute(client, { signer, ...input }, run) {
    const receipt = await run.submitOnly(async () => {
      await requireUnusedKey(client, signer.publicKey);
      const terms = await confirmStaffTerms(client, "Create a managed account", input);
      const proof = await client.proofs.deviceKey(signer, await client.me());
      const person = await personOf(client, input);
      return op("delegation.appoint", {
        ...terms,
        person,
        key: signer.publicKey,
        proof,
        keyUntil: terms.until,
      });
    });
    const member = receipt.event("delegation.appointed").to;
    await sharePartnersWith(client, run, member);
    return { member };
  },
  report: "Created a managed account.",
  output: (out) => ({ member: out.id("Member", "acct", (it) => it.result.member) }),
});

const APPOINTEES_END = "Everyone whom they appointed loses access too.";

export const changeStaff = task({
  name: "participant.staff.change",
  operations: ["delegation.update", "delegation.renewDevices"],
  audience: ["verified"],
  title: "Change the appointment",
  summary: "Change a staff member's roles, limit, bounds or end date",
  details: "Anything that you leave out stays as it is. What they have spent still counts.",
  examples: ["ben --role finance --role buyer --as cy"],
  input: {
    member: memberField,
    ...STAFF_FIELDS,
    roles: STAFF_FIELDS.roles.optional(),
    period: periodField.optional(),
    validFor: validForField.optional(),
    signOnId: signOnField,
  },
  initial: {
    from: "member",
    isEdit: true,
    removalAdvice: {
      limit: "Enter 0 to allow nothing.",
      cap: "Enter 0 to allow nothing.",
      roles: "Choose at least one, or remove the person from your staff.",
    },
    omitted: (entriesOf) =>
      entriesOf("roles").includes("administrator") ? [] : ["mayGrant", "people", "cap"],
    async read(client, member) {
      const appointment = await staffMember(client, await client.me(), member);
      if (appointment === undefined) return {};

      const { roles, limit, period, administers } = appointment.staff;
      const currency = (limit ?? administers?.cap)?.currency;
      // The form has one currency for both amounts.
      const entryOf = async (money: StaffTerms["limit"]) =>
        money !== undefined && money.currency === currency
          ? await amountEntry(client, money.amount, money.currency)
          : undefined;
      return {
        roles,
        currency,
        limit: await entryOf(limit),
        period: durationToText(period),
        validFor: dateEntry(appointment.until),
        mayGrant: administers?.roles,
        people: administers?.peopleMax.toString(),
        cap: await entryOf(administers?.cap),
      };
    },
  },
  async execute(client, { member: to, ...input }, run) {
    const receipt = await run.submitOnly(async () => {
      const old = await staffMember(client, await client.me(), to);
      const name = await participantName(client, to);
      if (old === undefined) {
        throw new InputError(`${name} is not on your staff`, "Check the name.", "NOT_FOUND", {
          fix: suggest("participant.staff.list"),
        });
      }

      const { roles = old.staff.roles, period = old.staff.period, validFor = { at: old.until } } = input;
      const notes = old.staff.administers && !roles.includes("administrator") ? [APPOINTEES_END] : [];
      const values = { ...input, roles, period, validFor };
      const terms = await confirmStaffTerms(
        client,
        `Change the appointment of ${name}`,
        values,
        notes,
        old.staff,
      );

      // A key that lasted as long as the appointment still does. Short-lived keys keep their expiry.
      const devices = (await getIfReadable(client, managedAccounts, to))?.devices ?? [];
      const renewal = devices
        .filter((it) => old.until <= it.until && it.until < terms.until)
        .map(({ key }) => op("delegation.renewDevices", { keys: [key], until: terms.until }));
      return [op("delegation.update", { to, ...terms, person: await personOf(client, input) }), ...renewal];
    });
    await shareOrderKeys(client, [to]);
    return receipt;
  },
  report: ({ shown }) => `Changed the appointment of ${shown.member}.`,
});

export const removeStaff = task({
  name: "participant.staff.remove",
  operations: ["delegation.dismiss"],
  audience: ["verified"],
  title: "Remove the staff member",
  summary: "End a person's work for your company, with their access and their open requests",
  examples: ["ben --as cy"],
  input: { member: memberField },
  execute: (client, { member }, run) =>
    run.submitOnly(async () => {
      // T-19: a node can deny that an appointment exists, so only the ledger may refuse this.
      const found = await staffMember(client, await client.me(), member);
      const title = `Remove ${await participantName(client, member)} from your staff`;
      await client.confirm({ title, lines: [], notes: found?.staff.administers ? [APPOINTEES_END] : [] });
      return op("delegation.dismiss", { to: member });
    }),
  report: ({ shown }) => `Removed ${shown.member} from your staff.`,
});

export const removeAllStaff = task({
  name: "participant.staff.remove-all",
  operations: ["delegation.revokeAll"],
  audience: ["verified"],
  title: "Remove everyone",
  summary: "End the access of all staff, servers, delegates and auditors, for example after a theft",
  examples: ["--as cy"],
  input: {},
  execute: (client, _, run) =>
    run.submitOnly(async () => {
      const title = "Remove all staff, servers, delegates and auditors";
      await client.confirm({ title, lines: [], notes: ["This cannot be undone."] });
      return op("delegation.revokeAll", {});
    }),
  report: "Removed all staff, servers, delegates and auditors.",
});
