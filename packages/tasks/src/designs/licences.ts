/** D-10: granting, taking and revoking licences. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Duration, equalBytes, type Id } from "@touchmark/core";
import { designs, designVersions, type FileSubject, kits, type Licence, licences } from "@touchmark/state";
import { requireOwnRole } from "../records/checks.ts";
import { quotedTitle } from "../records/design-lookup.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";

interface LicenceTerms {
  /** The number of units that may be made. */
  readonly quota: number;
  readonly validFor: Duration;
  /** Restricts the licence to one order. */
  readonly order?: Id<"ordr"> | undefined;
}

export interface GrantLicenceInput extends LicenceTerms {
  /** A licence for a kit only gives access to the kit's files, and has no quota. */
  readonly subject: FileSubject;
  readonly grantee: Id<"acct">;
  /** Restricts the licence to one machine. */
  readonly machine?: Id<"mach"> | undefined;
  /** Allowances for scrap and for test units, which pay no royalties. */
  readonly scrap?: number | undefined;
  readonly tests?: number | undefined;
}

export interface TakeLicenceInput extends LicenceTerms {
  readonly version: Id<"vers">;
}

interface NewLicence {
  readonly licence: Id<"licn">;
}

async function licensorOf(client: WorkflowClient, subject: FileSubject): Promise<Id<"acct">> {
  if (subject.kind === "kit") return (await client.require(kits, subject.id)).author;
  return (await client.require(designs, (await client.require(designVersions, subject.id)).design)).owner;
}

export async function grantLicence(client: WorkflowClient, input: GrantLicenceInput): Promise<NewLicence> {
  const { subject, grantee, machine, order, quota, scrap = 0, tests = 0, validFor } = input;
  const receipt = await client.submit("licence.grant", input, async () => {
    const licensor = await licensorOf(client, subject);
    if (!equalBytes(licensor, await client.me()))
      throw new InputError(
        `only ${await participantName(client, licensor)} can grant this licence`,
        "Ask for a licence, or take one with `touchmark licence take` if the design's policy is `licensed`.",
        "NOT_YOURS",
      );
    if (subject.kind === "kit" && quota + scrap + tests > 0)
      throw new InputError("a licence for a kit has no quota", "Leave out --qty, --scrap and --tests.");
    if (subject.kind === "version" && quota + tests === 0)
      throw new InputError("the licence would allow no units", "Give --qty, or --tests for test units only.");
    return op("licence.grant", {
      subject,
      grantee,
      machine,
      order,
      quota,
      scrap,
      tests,
      until: client.after(validFor),
    });
  });
  return { licence: receipt.id("licn", "licence.granted", "licence") };
}

/** Taking a licence is free. Royalties are due for each unit made, and the access fee when the file is fetched. */
export async function takeLicence(client: WorkflowClient, input: TakeLicenceInput): Promise<NewLicence> {
  const { version, order, quota, validFor } = input;
  const receipt = await client.submit("licence.take", input, async () => {
    await requireOwnRole(client, "maker");
    await requireSelfService(client, input);
    return op("licence.take", { version, order, quota, until: client.after(validFor) });
  });
  return { licence: receipt.id("licn", "licence.granted", "licence") };
}

async function requireSelfService(
  client: WorkflowClient,
  { version, quota }: TakeLicenceInput,
): Promise<void> {
  const { policy } = await client.require(designVersions, version);
  if (policy === "licensed") return;
  const [title, id] = [await quotedTitle(client, version), shortId("vers", version)];
  if (policy === "open")
    throw new InputError(
      `${title} is open, so it needs no licence`,
      `Run \`touchmark file get ${id}\`.`,
      "WRONG_STATUS",
    );
  const owner = await participantName(client, await licensorOf(client, { kind: "version", id: version }));
  const me = shortId("acct", await client.me());
  throw new InputError(
    `${title} is private, so only its owner can grant a licence`,
    `Ask ${owner} to run \`touchmark licence grant ${id} --to ${me} --qty ${quota}\`.`,
    "LICENCE_GRANT_REQUIRED",
  );
}

export async function mayRevoke(client: WorkflowClient, { subject, grantee }: Licence): Promise<boolean> {
  const me = await client.me();
  return equalBytes(grantee, me) || equalBytes(await licensorOf(client, subject), me);
}

/** Ends a licence, as its licensor or its holder. Units that are already reserved can still be made. */
export async function revokeLicence(
  client: WorkflowClient,
  input: { readonly licence: Id<"licn"> },
): Promise<void> {
  await client.submit("licence.revoke", input, async () => {
    const { status } = await client.require(licences, input.licence);
    if (status !== "ACTIVE")
      throw new InputError(`the licence is already ${status}`, "Nothing needs to be done.", "WRONG_STATUS");
    return op("licence.revoke", input);
  });
}
