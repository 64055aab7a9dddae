/** F-4: chooses the custodians of a file's key, and gives each one its share. */
import { bytesToKey, type Id, must } from "@touchmark/core";
import { encryptionKeys, type FileCustody, SINGLETON_KEY, validatorSet, validators } from "@touchmark/state";
import type { EncryptionKeyPair } from "../custody/encryption-keys.ts";
import { defaultThreshold, type ShareBinding, splitKey } from "../custody/shares.ts";
import { InputError } from "../errors.ts";
import type { WorkflowClient } from "./client.ts";

export interface Custodians {
  readonly threshold: number;
  readonly members: readonly { readonly custodian: Id<"acct">; readonly key: Uint8Array }[];
}

/** N-192: the operators of the current validators, with their keys. A node cannot substitute either, because both are proven. */
export async function currentCustodians(client: WorkflowClient): Promise<Custodians> {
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

/** The fields of `file.register` and `file.rekey` that share a key among custodians. */
export async function shareKey(
  key: EncryptionKeyPair,
  binding: ShareBinding,
  { threshold, members }: Custodians,
): Promise<Pick<FileCustody, "threshold" | "shares">> {
  const shares = await splitKey(key, binding, { keys: members.map((it) => it.key), threshold });
  return {
    threshold,
    shares: shares.map((it, at) => ({ custodian: must(members[at], "custodian").custodian, ...it })),
  };
}
