/** The accreditations of those who certify, audit and test under a standard. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type Accreditation,
  accreditationHolders,
  accreditations,
  OFFICES,
  type Office,
  standards,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { standardField } from "../fields/production.ts";
import { submitWithDocument, textDocument } from "../files/documents.ts";
import { fileOutput } from "../files/notes.ts";
import { task } from "../reads/task.ts";
import { participantName, resolve, resolveParticipant } from "../records/names.ts";
import { findMine, findRelated, onlyChoice } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { FieldContext, Values } from "../runtime/field.ts";
import type { Run } from "../runtime/run.ts";
import { suggest } from "../runtime/task.ts";
import { ownStandardField } from "./standards.ts";

export const createAccreditation = task({
  name: "certification.accreditation.create",
  operations: ["accreditation.grant"],
  audience: ["standards"],
  title: "Accredit a participant",
  summary: "Accredit a certifier, auditor or laboratory for your standard",
  examples: ["ben --standard DEV-1 --office lab --as bureau"],
  input: {
    holder: field.participant("Participant", "Who is accredited").positional(),
    standard: ownStandardField,
    office: field.choice("Office", "What the participant may do under the standard", OFFICES),
    validFor: field.deadline("Valid for").default("365d"),
  },
  async execute(client, { validFor, ...key }, run) {
    const receipt = await run.submitOnly(() =>
      op("accreditation.grant", { ...key, until: client.after(validFor) }),
    );
    return { accreditation: receipt.event("accreditation.granted").accreditation };
  },
  report({ shown, result }) {
    const accreditation = idToText("accr", result.accreditation);
    return {
      message: `Accredited ${shown.holder} as ${shown.office} for ${shown.standard}.`,
      next: [suggest("certification.accreditation.show", accreditation)],
    };
  },
  output: (out) => ({ accreditation: out.id("Accreditation", "accr", (it) => it.result.accreditation) }),
});

const FILTERS = {
  standard: standardField({ hint: "Needed if the participant is accredited for several" })
    .optional()
    .hiddenBy("accreditation"),
  office: field
    .choice("Office", "Needed if the participant has several", OFFICES)
    .optional()
    .hiddenBy("accreditation"),
};

async function findAccreditation(text: string, context: FieldContext) {
  const { client } = context;
  if (text.startsWith("accr1")) return await resolve(client, accreditations, text);
  const holder = await resolveParticipant(client, text);
  const standard = await context.valueOf(FILTERS.standard);
  const office = await context.valueOf(FILTERS.office);
  const fits = (it: Accreditation) =>
    equalBytes(it.holder, holder) &&
    equalBytes(it.standard, standard ?? it.standard) &&
    it.office === (office ?? it.office) &&
    it.status !== "REVOKED";
  const found = await findRelated(client, accreditations, idToText("acct", holder), fits);
  const choices = await Promise.all(
    found.map(async ({ id, record }) => {
      const { code } = await client.require(standards, record.standard);
      return { id, label: `${shortId("accr", id)}  ${code}  ${record.office}  ${record.status}` };
    }),
  );
  const names = { plural: "accreditations", by: "its id, or with its standard and office" };
  const chosen = onlyChoice(choices, names, (it) => it.label);
  if (chosen !== undefined) return chosen;
  throw new InputError(`${text} has no such accreditation`, "", "NOT_FOUND", {
    fix: suggest("certification.accreditation.list"),
  });
}

function accreditationFields(applies: (accreditation: Accreditation) => boolean) {
  const accreditation = field.record(accreditations, {
    hint: "The accredited participant, or the accreditation's id",
    where: async (it, { client, isMe }) =>
      applies(it) && isMe((await client.require(standards, it.standard)).body),
    find: findAccreditation,
  });
  return { accreditation: accreditation.positional(), ...FILTERS };
}

function sanction(action: "suspend" | "revoke", statuses: readonly Accreditation["status"][]) {
  const input = {
    ...accreditationFields((it) => statuses.includes(it.status)),
    reason: field.text("Reason", "Anyone can read it"),
  };
  return {
    examples: ['ben --standard DEV-1 --reason "Failed the review" --as bureau'] as const,
    input,
    execute: (client: TaskClient, { accreditation, reason: text }: Values<typeof input>, run: Run) =>
      submitWithDocument(client, run, textDocument(text), (reason) => ({
        readers: "public",
        ops: op(`accreditation.${action}`, { accreditation, reason }),
      })),
    fixes: { WRONG_STATUS: "certification.accreditation.show" },
  };
}

export const suspendAccreditation = task({
  name: "certification.accreditation.suspend",
  operations: ["accreditation.suspend"],
  audience: ["standards"],
  title: "Suspend the accreditation",
  summary: "Suspend an accreditation, which flags its certificates",
  ...sanction("suspend", ["ACTIVE"]),
  report: "Suspended the accreditation.",
  output: (out) => fileOutput(out),
});

export const revokeAccreditation = task({
  name: "certification.accreditation.revoke",
  operations: ["accreditation.revoke"],
  audience: ["standards"],
  title: "Revoke the accreditation",
  summary: "Revoke an accreditation permanently, which flags its certificates",
  ...sanction("revoke", ["ACTIVE", "SUSPENDED", "EXPIRED"]),
  report: "Revoked the accreditation.",
  output: (out) => fileOutput(out),
});

export const reinstateAccreditation = task({
  name: "certification.accreditation.reinstate",
  operations: ["accreditation.reinstate"],
  audience: ["standards"],
  title: "Reinstate the accreditation",
  summary: "Lift the suspension of an accreditation",
  examples: ["ben --standard DEV-1 --as bureau"],
  input: accreditationFields((it) => it.status !== "REVOKED" && it.suspendedAt !== undefined),
  execute: (_, { accreditation }, run) =>
    run.submitOnly(() => op("accreditation.reinstate", { accreditation })),
  report: "Reinstated the accreditation.",
});

/** Pass its value to `accreditedStandard`. */
export const accreditedStandardField = standardField({
  hint: "Needed only if you are accredited for several",
})
  .optional()
  .under("Accreditation");

export async function isAccredited(client: TaskClient, offices: readonly Office[], standard: Id<"stnd">) {
  for (const office of offices) {
    const id = await client.get(accreditationHolders, { standard, holder: await client.me(), office });
    if (id && (await client.require(accreditations, id)).status === "ACTIVE") return true;
  }
  return false;
}

/** The standard for which the caller is accredited in one of these offices: `standard`, or the only one. */
export async function accreditedStandard(
  client: TaskClient,
  offices: readonly [Office, ...Office[]],
  standard: Id<"stnd"> | undefined,
): Promise<Id<"stnd">> {
  const holder = await client.me();
  const chosen = standard ?? (await onlyAccreditedStandard(client, offices));
  if (chosen && (await isAccredited(client, offices, chosen))) return chosen;
  const code = chosen && (await client.require(standards, chosen)).code;
  const values = { holder: shortId("acct", holder), office: offices[0], ...(code && { standard: code }) };
  throw new InputError(
    `${await participantName(client, holder)} is not accredited as ${offices.join(" or ")} for ${code ?? "any standard"}`,
    "Ask the standards body for an accreditation.",
    "NOT_ACCREDITED",
    {
      fix: { ...suggest("certification.accreditation.create", undefined, values), by: "the standards body" },
    },
  );
}

function ownAccreditations(client: TaskClient, offices: readonly Office[]) {
  return findMine(
    client,
    accreditations,
    (it, me) => equalBytes(it.holder, me) && it.status === "ACTIVE" && offices.includes(it.office),
  );
}

export async function canCertify(client: TaskClient): Promise<boolean> {
  return (await ownAccreditations(client, ["certifier", "lab"])).length > 0;
}

async function onlyAccreditedStandard(client: TaskClient, offices: readonly Office[]) {
  const choices = new Map<string, Id<"stnd">>();
  for (const { record } of await ownAccreditations(client, offices)) {
    const { code, version, status } = await client.require(standards, record.standard);
    if (status !== "WITHDRAWN") {
      choices.set(`${shortId("stnd", record.standard)}  ${code}, edition ${version}`, record.standard);
    }
  }
  return onlyChoice([...choices], { plural: "standards", by: "its code or id" }, ([label]) => label)?.[1];
}
