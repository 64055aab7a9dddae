/** F-6: finds the reason for which the acting participant may read a file. The ledger checks it again. */

import { InputError } from "@touchmark/client";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, type Nanos } from "@touchmark/core";
import {
  type AccessReason,
  type AccessTerms,
  accessTermsOf,
  certificateStatus,
  certificates,
  contests,
  currentArbiter,
  designVersions,
  type FileRecord,
  fileOwner,
  fileRequests,
  files,
  hasFileGrant,
  keys,
  type Licence,
  licences,
  machines,
  orders,
  participants,
  standards,
} from "@touchmark/state";
import { participantName } from "../records/names.ts";
import { linkedRecords } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { suggest } from "../runtime/task.ts";

export interface FileRef {
  readonly id: Id<"file">;
  readonly record: FileRecord;
}

/** A reason that holds now, or the version whose licence the participant may take. */
export type Entitlement =
  | Exclude<AccessReason, { readonly kind: "licence" }>
  | { readonly kind: "licence"; readonly licence: Id<"licn">; readonly machine: Id<"mach"> | undefined }
  | { readonly kind: "takeLicence"; readonly version: Id<"vers"> };

export function fileOwnerOf(client: TaskClient, record: FileRecord): Promise<Id<"acct">> {
  return withProvenState(client, (state) => fileOwner(state, record));
}

export function readAccessTerms(client: TaskClient, record: FileRecord): Promise<AccessTerms> {
  return withProvenState(client, (state) => accessTermsOf(state, record));
}

function isSame(id: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  return id !== undefined && other !== undefined && equalBytes(id, other);
}

export function isUsableLicence(
  { grantee, status, until }: Licence,
  holder: Id<"acct">,
  now: Nanos,
): boolean {
  return status === "ACTIVE" && now <= until && equalBytes(grantee, holder);
}

/** Prefers reasons that cost nothing. `signingKey` may be a machine's, which can only use a licence. */
export async function findEntitlement(
  client: TaskClient,
  file: FileRef,
  signingKey: Uint8Array,
): Promise<Entitlement> {
  const me = await client.me();
  const holder = await client.get(keys, signingKey);
  const machine = holder?.kind === "machine" ? holder.id : undefined;
  const owner = await fileOwnerOf(client, file.record);
  const roles =
    machine === undefined ? (await client.require(participants, me)).roles.map((it) => it.role) : [];
  if (machine === undefined) {
    if (equalBytes(owner, me)) return { kind: "owner" };
    if (await withProvenState(client, (state) => hasFileGrant(state, file.id, me))) return { kind: "grant" };
  }
  const openCase = roles.includes("arbiter") ? await findCase(client, file) : undefined;
  if (openCase !== undefined) return openCase;
  const subject = file.record.attachedTo;
  const covers = (it: Licence) =>
    isUsableLicence(it, me, client.now()) &&
    isSame(it.subject.id, subject?.id) &&
    (machine === undefined || it.machine === undefined || equalBytes(it.machine, machine));
  for await (const { id, record } of linkedRecords(client, licences, idToText("acct", me), covers)) {
    return { kind: "licence", licence: id, machine: record.machine };
  }
  if (subject?.kind === "version" && roles.includes("maker")) {
    const { policy } = await client.require(designVersions, subject.id);
    if (policy === "licensed") return { kind: "takeLicence", version: subject.id };
  }
  const name = await participantName(client, me);
  const ownerName = await participantName(client, owner);
  const licence = subject === undefined ? "" : `A maker needs an active licence for the ${subject.kind}. `;
  throw new InputError(
    `${name} may not read ${shortId("file", file.id)}`,
    machine === undefined
      ? `${licence}Its owner ${ownerName} can grant access.`
      : "A machine needs an active licence of its owner. Repeat the command with the owner's key first.",
    "NOT_ENTITLED",
    {
      fix: machine
        ? undefined
        : {
            ...suggest("file.grant", idToText("file", file.id), { readers: shortId("acct", me) }),
            by: ownerName,
          },
    },
  );
}

/** Whether the acting participant has a reason to read an encrypted file, or may take a licence for it. */
export async function mayReadFile(client: TaskClient, file: FileRef): Promise<boolean> {
  try {
    await findEntitlement(client, file, await client.publicKey());
    return true;
  } catch (error) {
    if (error instanceof InputError && error.code === "NOT_ENTITLED") return false;
    throw error;
  }
}

/**
 * An open challenge, contest or dispute about the file that the acting participant arbitrates. Only the ledger can
 * tell whether the parties of a contest or dispute can read the file, because their licences are private.
 */
async function findCase(client: TaskClient, { id, record }: FileRef): Promise<Entitlement | undefined> {
  const me = await client.me();
  const of = idToText("acct", me);
  const subject = record.attachedTo;
  if (subject === undefined) return undefined;
  const challenges = linkedRecords(client, fileRequests, of, (it) => {
    const isOpen = it.status === "CHALLENGED" && !it.isMachineOnly;
    return isOpen && equalBytes(it.file, id) && isSame(it.challenge?.arbiter, me);
  });
  for await (const { id: request } of challenges) return { kind: "challenge", request };
  if (
    subject.kind === "version" &&
    isSame((await getIfReadable(client, contests, subject.id))?.arbiter, me)
  ) {
    return { kind: "contest", version: subject.id };
  }
  const disputes = linkedRecords(client, orders, of, (it) => {
    const isAbout = isSame(subject.kind === "kit" ? it.terms.kit : it.terms.version, subject.id);
    return isAbout && it.status === "DISPUTED" && equalBytes(currentArbiter(it), me);
  });
  for await (const { id: order } of disputes) return { kind: "dispute", order };
  return undefined;
}

export interface RestrictionProof {
  readonly certificate: Id<"cert"> | undefined;
  /** Set if the key may only be released to a certified machine. */
  readonly recipient: EncryptionKeyPair | undefined;
}

/** Finds a certificate that meets the file's restriction. `only` is the one machine that a licence allows. */
export async function meetRestriction(
  client: TaskClient,
  file: FileRecord,
  only: Id<"mach"> | undefined,
  machineKeys: readonly EncryptionKeyPair[],
): Promise<RestrictionProof> {
  const { restriction } = await readAccessTerms(client, file);
  if (restriction === undefined) return { certificate: undefined, recipient: undefined };
  const me = await client.me();
  const own = linkedRecords(client, machines, idToText("acct", me), (it) => {
    return it.status === "ACTIVE" && equalBytes(it.owner, me);
  });
  let isCertified = false;
  for await (const { id: machine } of own) {
    if (only !== undefined && !equalBytes(only, machine)) continue;
    const passes = linkedRecords(client, certificates, idToText("mach", machine), (it) => {
      const isAbout = equalBytes(it.subject.id, machine) && equalBytes(it.standard, restriction.standard);
      return isAbout && it.verdict === "PASS";
    });
    for await (const { id, record } of passes) {
      const status = await withProvenState(client, (state) => certificateStatus(state, id, client.now()));
      if (status !== "VALID") continue;
      if (restriction.kind === "certificate") return { certificate: id, recipient: undefined };
      isCertified = true;
      const recipient = machineKeys.find((it) => isSame(it.publicKey, record.encryptionKey));
      if (recipient !== undefined) return { certificate: id, recipient };
    }
  }
  const { code } = await client.require(standards, restriction.standard);
  throw new InputError(
    `the file is restricted to ${restriction.kind === "machine" ? "" : "makers with "}machines that are certified to ${code}`,
    isCertified
      ? "Run this on the certified machine, which has the encryption key that its certificate names."
      : `Ask a certifier for a certificate under ${code} for one of your machines.`,
    "RESTRICTION_UNMET",
  );
}

/**
 * No limit measures the worth of a stored design. The ledger cannot apply this rule, because it cannot distinguish
 * such a file from a document that the same caller has just uploaded, for example for a dispute.
 */
export async function requireMayDisclose(client: TaskClient, id: Id<"file">): Promise<void> {
  if (client.options.capsCost !== true) return;
  const record = await client.require(files, id);
  if (record.plainDigest === undefined || !equalBytes(await fileOwnerOf(client, record), await client.me())) {
    return;
  }
  throw new InputError(
    "a key with a spending limit cannot share or download the company's encrypted files",
    "Use a key without a limit.",
    "COST_UNKNOWN",
  );
}
