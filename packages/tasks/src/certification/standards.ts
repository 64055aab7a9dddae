/** Standards, and the accreditations of those who certify, audit and test under them. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type Duration, equalBytes, type Id } from "@touchmark/core";
import {
  accreditationHolders,
  accreditations,
  type Office,
  type Standard,
  standardCodes,
  standards,
} from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireActingAs, requireOwnRole, requireStatus } from "../records/checks.ts";
import { participantName } from "../records/names.ts";
import { findMine, onlyChoice } from "../records/related.ts";
import type { WorkflowClient } from "../runtime/client.ts";

export interface PublishStandardInput {
  readonly code: string;
  /** The default is 1, or one more than the current edition. */
  readonly edition?: number | undefined;
  /** The text of the standard. It is public. */
  readonly document?: FileInput | undefined;
  /** How long a passed audit can support a certification. */
  readonly auditMaxAge: Duration;
}

/** Publishes a standard, or with `supersedes` a new edition of one. */
export async function publishStandard(
  client: WorkflowClient,
  input: PublishStandardInput & { readonly supersedes?: Id<"stnd"> | undefined },
): Promise<DocumentResult & { readonly standard: Id<"stnd"> }> {
  const { code, edition, auditMaxAge, supersedes: standard } = input;
  const { receipt, file } = await submitWithDocument(client, "standard.publish", input, async (digest) => {
    await requireOwnRole(client, "standards");
    if (standard !== undefined) {
      const current = await requireOwnStandard(client, standard, ["CURRENT"]);
      const version = edition ?? current.version + 1;
      if (version <= current.version)
        throw new InputError(`${code} is already at edition ${current.version}`, "Use a higher --edition.");
      return { readers: "public", ops: op("standard.supersede", { standard, version, digest, auditMaxAge }) };
    }
    if ((await client.get(standardCodes, code)) !== undefined)
      throw new InputError(
        `the standard ${code} exists`,
        "Choose another code. Its publisher can add an edition with `touchmark standard revise`.",
        "DUPLICATE",
      );
    const version = edition ?? 1;
    return { readers: "public", ops: op("standard.publish", { code, version, digest, auditMaxAge }) };
  });
  return { standard: receipt.id("stnd", "standard.published", "standard"), file };
}

async function requireOwnStandard(
  client: WorkflowClient,
  id: Id<"stnd">,
  statuses: readonly Standard["status"][] = ["CURRENT", "SUPERSEDED"],
): Promise<Standard> {
  const standard = await client.require(standards, id);
  await requireActingAs(client, [standard.body], `manage the standard ${standard.code}`);
  requireStatus(
    standard.code,
    standard.status,
    statuses,
    "Run `touchmark standard list` to see its editions.",
  );
  return standard;
}

export async function withdrawStandard(
  client: WorkflowClient,
  input: { readonly standard: Id<"stnd"> },
): Promise<void> {
  await client.submit("standard.withdraw", input, async () => {
    const { code, version } = await requireOwnStandard(client, input.standard);
    const notes = ["No new programmes or certificates can use it. This cannot be undone."];
    await client.confirm({ title: `Withdraw edition ${version} of ${code}`, lines: [], notes });
    return op("standard.withdraw", input);
  });
}

export interface AccreditationKey {
  readonly standard: Id<"stnd">;
  readonly holder: Id<"acct">;
  readonly office: Office;
}

export async function grantAccreditation(
  client: WorkflowClient,
  input: AccreditationKey & { readonly validFor: Duration },
): Promise<{ readonly accreditation: Id<"accr"> }> {
  const { validFor, ...key } = input;
  const receipt = await client.submit("accreditation.grant", input, async () => {
    await requireOwnStandard(client, key.standard);
    return op("accreditation.grant", { ...key, until: client.after(validFor) });
  });
  return { accreditation: receipt.id("accr", "accreditation.granted", "accreditation") };
}

/** Suspends or revokes an accreditation. `document` gives the reason, and is public. */
export async function sanctionAccreditation(
  client: WorkflowClient,
  input: {
    readonly accreditation: Id<"accr">;
    readonly action: "suspend" | "revoke";
    readonly document: FileInput;
  },
): Promise<DocumentResult> {
  const { accreditation, action } = input;
  const { file } = await submitWithDocument(client, "accreditation.sanction", input, async (reason) => {
    const { standard, status } = await client.require(accreditations, accreditation);
    await requireActingAs(client, [(await client.require(standards, standard)).body], `${action} it`);
    const id = shortId("accr", accreditation);
    const allowed =
      action === "suspend" ? (["ACTIVE"] as const) : (["ACTIVE", "SUSPENDED", "EXPIRED"] as const);
    requireStatus(`accreditation ${id}`, status, allowed, `Run \`touchmark accreditation show ${id}\`.`);
    return { readers: "public", ops: op(`accreditation.${action}`, { accreditation, reason }) };
  });
  return { file };
}

export async function reinstateAccreditation(
  client: WorkflowClient,
  input: { readonly accreditation: Id<"accr"> },
): Promise<void> {
  await client.submit("accreditation.reinstate", input, () => op("accreditation.reinstate", input));
}

/** The standard for which the caller is accredited in one of these offices: `standard`, or the only one. */
export async function accreditedStandard(
  client: WorkflowClient,
  offices: readonly Office[],
  standard: Id<"stnd"> | undefined,
): Promise<Id<"stnd">> {
  const holder = await client.me();
  const chosen = standard ?? (await onlyAccreditedStandard(client, offices));
  for (const office of offices) {
    const id = chosen && (await client.get(accreditationHolders, { standard: chosen, holder, office }));
    if (chosen && id && (await client.require(accreditations, id)).status === "ACTIVE") return chosen;
  }
  const code = chosen && (await client.require(standards, chosen)).code;
  const fix = `certification accreditation create ${shortId("acct", holder)} --standard ${code ?? "CODE"} --office ${offices[0]}`;
  throw new InputError(
    `${await participantName(client, holder)} is not accredited as ${offices.join(" or ")} for ${code ?? "any standard"}`,
    `The standards body can run \`touchmark ${fix}\`.`,
    "NOT_ACCREDITED",
  );
}

async function onlyAccreditedStandard(client: WorkflowClient, offices: readonly Office[]) {
  const held = await findMine(
    client,
    accreditations,
    (it, me) => equalBytes(it.holder, me) && it.status === "ACTIVE" && offices.includes(it.office),
  );
  const choices = new Map<string, Id<"stnd">>();
  for (const { record } of held) {
    const { code, version, status } = await client.require(standards, record.standard);
    if (status !== "WITHDRAWN")
      choices.set(`${shortId("stnd", record.standard)}  ${code}, edition ${version}`, record.standard);
  }
  return onlyChoice([...choices], { plural: "standards", flag: "--standard" }, ([label]) => label)?.[1];
}
