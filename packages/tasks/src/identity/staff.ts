/** A company's staff (I-19): delegates with a role and a limit. */

import { InputError, op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { DAY, HOUR, type Id, idToText } from "@touchmark/core";
import {
  type Delegation,
  employers,
  participants,
  STAFF_ROLES,
  type Staff,
  type StaffRole,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { shareOrderKeys } from "../messages/staff.ts";
import { participantName } from "../records/names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { suggest, task } from "../runtime/task.ts";
import { provenDelegation } from "./delegations.ts";

export const STAFF_ROLE_TEXTS: Readonly<Record<StaffRole, string>> = {
  buyer: "Orders products, asks for quotes and confirms deliveries",
  production: "Accepts, makes and ships orders",
  finance: "Makes payments and pays invoices",
  approver: "Approves or rejects what other staff cannot do alone",
  viewer: "Reads orders, production and accounts, and changes nothing",
  warehouse: "Receives, labels and despatches goods",
  quality: "Inspects, quarantines and recalls goods",
  administrator: "Appoints and removes staff, within bounds",
  integration: "Does everyday business for the company's own systems",
};

const TERM_RANGE = { min: HOUR, max: 730n * DAY };

export interface StaffMember extends Pick<Delegation, "id" | "accepted" | "until"> {
  readonly company: Id<"acct">;
  readonly member: Id<"acct">;
  readonly staff: Staff;
}

/** An invitation or a current appointment. */
export async function staffMember(
  client: TaskClient,
  company: Id<"acct">,
  member: Id<"acct">,
): Promise<StaffMember | undefined> {
  const record = await provenDelegation(client, { from: company, to: member });
  if (record?.staff === undefined || client.now() > record.until) return undefined;
  const { id, accepted, until, staff } = record;
  return { id, accepted, until, staff, company, member };
}

/** The caller's staff, including open invitations. The list is proven to be complete. */
export async function listStaff(client: TaskClient): Promise<readonly StaffMember[]> {
  const company = await client.me();
  const { delegates } = await client.require(participants, company);
  const found = await Promise.all(delegates.map((it) => staffMember(client, company, it)));
  return found.filter((it) => it !== undefined);
}

/** The companies for which the caller works. */
export async function listEmployers(client: TaskClient): Promise<readonly StaffMember[]> {
  const me = await client.me();
  const companies = (await client.get(employers, me)) ?? [];
  const found = await Promise.all(companies.map((it) => staffMember(client, it, me)));
  return found.filter((it) => it !== undefined);
}

/** For example "500.00 EUR in any 30 days". */
export async function limitText(
  client: TaskClient,
  { limit, period }: Omit<Staff, "spent">,
): Promise<string> {
  if (limit === undefined) return "Nothing";
  return `${await client.money(limit.amount, limit.currency)} in any ${durationInWords(period)}`;
}

async function describeStaff(
  client: TaskClient,
  staff: Omit<Staff, "spent">,
): Promise<readonly SummaryLine[]> {
  return [
    { label: "Role", value: `${staff.role}: ${STAFF_ROLE_TEXTS[staff.role].toLowerCase()}` },
    {
      label: staff.role === "approver" ? "May approve" : "May spend alone",
      value: await limitText(client, staff),
    },
  ];
}

export const inviteStaff = task({
  name: "participant.staff.invite",
  title: "Invite a staff member",
  summary: "Let a person work for your company with their own key, a role and a limit",
  details: "To change a role or a limit, remove the person and invite them again.",
  examples: ["ben --role finance --limit 100 --period 30d --as cy"],
  input: {
    member: field.participant("Person", "Their account's name or id").flag("participant").positional(),
    role: field.choice("Role", "What they may do and read", STAFF_ROLES),
    limit: field.money("Limit", "The most that they can spend alone or, as an approver, approve").optional(),
    currency: field.currency(),
    period: field
      .duration("Period", "The limit applies to any period of this length", TERM_RANGE)
      .default("30d"),
    validFor: field
      .deadline("Valid for", "How long the appointment lasts", TERM_RANGE)
      .default("365d")
      .flag("expires"),
  },
  async execute(client, { member: to, role, limit: amount, currency, period, validFor }, run) {
    const receipt = await run.submitOnly(async () => {
      const limit =
        amount === undefined ? undefined : { amount, currency: (await client.currency(currency)).code };
      const terms = { role, limit, period };
      await client.confirm({
        title: `Invite ${await participantName(client, to)} to your staff`,
        lines: await describeStaff(client, terms),
        notes: ["Check with the person that this account is theirs."],
      });
      return op("delegation.invite", { to, ...terms, until: client.after(validFor) });
    });
    await shareOrderKeys(client);
    return receipt;
  },
  report: async ({ client, shown }) => ({
    message: `Invited ${shown.member}, who must accept.`,
    next: [{ ...suggest("participant.staff.accept", idToText("acct", await client.me())), by: shown.member }],
  }),
});

export const acceptStaffInvitation = task({
  name: "participant.staff.accept",
  title: "Accept the invitation",
  summary: "Join the staff of a company that has invited you",
  examples: ["cy --as ben"],
  input: { company: field.participant("Company").flag("participant").positional() },
  inbox: ["staff.accept"],
  execute: (client, { company }, run) =>
    run.submitOnly(async () => {
      const invitation = await staffMember(client, company, await client.me());
      const name = await participantName(client, company);
      if (invitation === undefined)
        throw new InputError(`${name} has not invited you`, `Ask ${name} for an invitation.`, "NOT_FOUND");
      await client.confirm({
        title: `Work for ${name}`,
        lines: await describeStaff(client, invitation.staff),
        notes: [`Anyone can see that your account is linked to ${name}.`],
      });
      return op("delegation.accept", { from: company, delegation: invitation.id });
    }),
  report: ({ input, shown }) => ({
    message: `You now work for ${shown.company}.`,
    fields: { for: idToText("acct", input.company) },
  }),
});

export const removeStaff = task({
  name: "participant.staff.remove",
  title: "Remove the staff member",
  summary: "End a person's work for your company, with their access and their open requests",
  examples: ["ben --as cy"],
  input: { member: field.participant("Person").flag("participant").positional() },
  execute: (client, { member }, run) =>
    run.submitOnly(async () => {
      const [from, name] = [await client.me(), await participantName(client, member)];
      if ((await staffMember(client, from, member)) === undefined)
        throw new InputError(`${name} is not on your staff`, "Check the name.", "NOT_FOUND", {
          fix: suggest("participant.staff.list"),
        });
      await client.confirm({ title: `Remove ${name} from your staff`, lines: [] });
      return op("delegation.revoke", { from, to: member });
    }),
  report: ({ shown }) => `Removed ${shown.member} from your staff.`,
});
