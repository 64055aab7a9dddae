/** F-4: chooses the custodians of a file's key, and gives each one its share. */

import { getCustodyOutlook } from "@touchmark/api";
import { ApiError, InputError } from "@touchmark/client";
import {
  defaultThreshold,
  type EncryptionKeyPair,
  encryptOwnerCopy,
  type ShareBinding,
  splitKey,
} from "@touchmark/client/files";
import { bytesToKey, type Id, must } from "@touchmark/core";
import {
  encryptionKeys,
  type FileCustody,
  type FileRecord,
  type Proposal,
  participants,
  SINGLETON_KEY,
  validatorSet,
  validators,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";

export interface Custodians {
  readonly threshold: number;
  readonly members: readonly { readonly custodian: Id<"acct">; readonly key: Uint8Array }[];
}

/** F-13: a direct file has none. A refused transaction would still show shares to the validators, so never make any. */
export async function custodiansFor(
  client: TaskClient,
  { isDirect }: Pick<FileRecord, "isDirect">,
): Promise<Custodians> {
  return isDirect ? { threshold: 0, members: [] } : await currentCustodians(client);
}

/** N-192: the operators of the current validators, with their keys. A node cannot substitute either, because both are proven. */
export async function currentCustodians(client: TaskClient): Promise<Custodians> {
  const { current } = must(await client.get(validatorSet, SINGLETON_KEY), "L-19: the validator set");
  const found = await Promise.all(
    current.map(async (validator) => {
      const custodian = (await client.get(validators, validator))?.participant;
      const key = custodian && (await client.get(encryptionKeys, custodian));
      return custodian === undefined || key === undefined ? [] : [{ custodian, key }];
    }),
  );
  const members = [...new Map(found.flat().map((it) => [bytesToKey(it.custodian), it])).values()];
  // The threshold depends on all validators. Otherwise missing keys would let f faulty ones decrypt.
  const threshold = defaultThreshold(current.length);
  if (members.length >= threshold) return { threshold, members };
  throw new InputError(
    `encryption needs ${threshold} validators with an encryption key, but ${members.length} have one`,
    "A validator registers its key once it is running and active. Try again then.",
    "TOO_FEW_CUSTODIANS",
  );
}

/** The fields of `file.register` and `file.rekey`: a share for each custodian, and a copy for each of `owners`. */
export async function shareKey(
  client: TaskClient,
  key: EncryptionKeyPair,
  binding: ShareBinding,
  { threshold, members, owners }: Custodians & { readonly owners: readonly Id<"acct">[] },
): Promise<Omit<FileCustody, "sharedAt">> {
  const shares =
    threshold === 0 ? [] : await splitKey(key, binding, { keys: members.map((it) => it.key), threshold });
  const copyFor = async (owner: Id<"acct">) =>
    encryptOwnerCopy(key, binding, (await client.require(participants, owner)).key);
  return {
    threshold,
    shares: shares.map((it, at) => ({ custodian: must(members[at], "custodian").custodian, ...it })),
    ownerCopies: await Promise.all(owners.map(copyFor)),
  };
}

/** F-8: how a pending proposal that removes a validator would affect encrypted files. It is the node's word. */
export async function describeCustodyImpact(
  client: TaskClient,
  record: Proposal,
): Promise<string | undefined> {
  const { action, status } = record;
  const isRemoval = action.kind === "validator.remove" || action.kind === "member.remove";
  if (!isRemoval || (status !== "OPEN" && status !== "PASSED")) return undefined;
  try {
    const { files, atRisk, unreadable } = await client.api.call(getCustodyOutlook, {
      without: action.participant,
      signal: client.signal,
    });
    const advice = atRisk === 0 ? "" : " Their owners can restore access by rekeying their files.";
    return `Of ${files} encrypted files, ${atRisk} would have fewer than k + f key shares among the validators, and ${unreadable} fewer than the k that a reader needs (not verified).${advice}`;
  } catch (error) {
    if (error instanceof ApiError) return `Unknown, because the node did not count them: ${error.message}`;
    throw error;
  }
}
