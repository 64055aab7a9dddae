/** I-29: an auditor's read access to a company's records. */

import { op } from "@touchmark/client";
import { DAY, type Id, idToText } from "@touchmark/core";
import {
  AUDIT_AREAS,
  type AuditArea,
  type AuditorGrant,
  auditedCompanies,
  auditorGrants,
  companyAuditors,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { formatDeadline } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";

const AREA_TEXTS: Readonly<Record<AuditArea, string>> = {
  production: "Lots, jobs, units, measurements and licences, with the prices of lots and units",
  orders: "Orders, requests for quotes and bids, with their prices",
  accounts: "Balances, payments, invoices and contracts",
};

export interface AuditorAccess extends AuditorGrant {
  readonly company: Id<"acct">;
  readonly auditor: Id<"acct">;
}

/** The current grants that the caller has given or accepted. */
export async function listAuditorAccess(client: TaskClient): Promise<readonly AuditorAccess[]> {
  const me = await client.me();
  const pairs = [
    ...((await client.get(companyAuditors, me)) ?? []).map((auditor) => ({ company: me, auditor })),
    ...((await client.get(auditedCompanies, me)) ?? []).map((company) => ({ company, auditor: me })),
  ];
  const found = pairs.map(async (pair) => {
    const grant = await client.get(auditorGrants, pair);
    return grant !== undefined && client.now() <= grant.until ? [{ ...pair, ...grant }] : [];
  });
  return (await Promise.all(found)).flat();
}

const auditorField = field.participant("Auditor").flag("participant").positional();
const companyField = field.participant("Company").flag("participant").positional();

export const grantAuditorAccess = task({
  name: "participant.auditor.grant",
  operations: ["auditor.grant"],
  audience: ["verified"],
  title: "Give an auditor access",
  summary: "Let an auditor read some of your records for a limited time",
  details: "The auditor cannot act for you, and stays independent. This replaces its earlier access.",
  examples: ["ben --records production --expires 14d --as sue"],
  input: {
    auditor: auditorField,
    areas: field.choice("Records", "What the auditor may read", AUDIT_AREAS).list().flag("records"),
    validFor: field
      .deadline("Valid for", "How long the access lasts", { max: 365n * DAY })
      .default("30d")
      .flag("expires"),
  },
  execute: (client, { auditor, areas, validFor }, run) =>
    run.submitOnly(async () => {
      const until = client.after(validFor);
      await client.confirm({
        title: `Let ${await participantName(client, auditor)} read your records until ${formatDeadline(until)}`,
        lines: areas.map((it) => ({ label: `Your ${it}`, value: AREA_TEXTS[it] })),
        notes: ["This includes past records and the names of your partners. The auditor can keep copies."],
      });
      return op("auditor.grant", { auditor, areas, until });
    }),
  report: async ({ client, shown }) => ({
    message: `Granted access. Ask ${shown.auditor} to accept it.`,
    next: [
      { ...suggest("participant.auditor.accept", idToText("acct", await client.me())), by: shown.auditor },
    ],
  }),
});

export const acceptAuditorAccess = task({
  name: "participant.auditor.accept",
  operations: ["auditor.accept"],
  audience: ["verified"],
  title: "Accept access as an auditor",
  summary: "Accept the read access that a company has given you",
  examples: ["sue --as ben"],
  input: { company: companyField },
  inbox: ["auditor.accept"],
  execute: (_, input, run) => run.submitOnly(() => op("auditor.accept", input)),
  report: ({ shown }) => `You can now read the records that ${shown.company} has chosen.`,
});

export const revokeAuditorAccess = task({
  name: "participant.auditor.revoke",
  operations: ["auditor.revoke"],
  audience: ["verified"],
  title: "Revoke the auditor's access",
  summary: "End an auditor's access to your records",
  examples: ["ben --as sue"],
  input: { auditor: auditorField },
  execute: (client, { auditor }, run) =>
    run.submitOnly(async () => op("auditor.revoke", { company: await client.me(), auditor })),
  report: ({ shown }) => `Revoked the access of ${shown.auditor}.`,
});

export const leaveAudit = task({
  name: "participant.auditor.leave",
  operations: ["auditor.revoke"],
  audience: ["verified"],
  title: "Give up your access",
  summary: "End your own access to the records of a company that you audit",
  examples: ["sue --as ben"],
  input: { company: companyField },
  execute: (client, { company }, run) =>
    run.submitOnly(async () => op("auditor.revoke", { company, auditor: await client.me() })),
  report: ({ shown }) => `You no longer read the records of ${shown.company}.`,
});
