/** F-13, N-861: how a reader gets the key of a file that has no custodians. */

import { InputError, ignoreDenial } from "@touchmark/client";
import { decryptReleasedKey, type EncryptionKeyPair } from "@touchmark/client/files";
import { formatTimestamp, shortId } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import { type FileRequest, fileGrants, fileRequests } from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import { findMine } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { type FileRef, fileOwnerOf } from "./file-access.ts";
import {
  bindingOf,
  decryptionKeyOf,
  faultError,
  isLiveRequest,
  type KeyRequestOptions,
  keyFromOwnCopy,
  noOwnCopyError,
  requestKey,
  unlockKey,
} from "./file-key.ts";

/** The error code of a request that the owner has not answered yet. */
export const KEY_PENDING = "KEY_PENDING";

export interface ObtainedKey {
  readonly key: EncryptionKeyPair;
  /** Absent if the caller had the key without a request. */
  readonly request?: Id<"freq">;
}

async function keyFromGrant(client: TaskClient, file: FileRef): Promise<EncryptionKeyPair | undefined> {
  const { copy } =
    (await client.get(fileGrants, { file: file.id, grantee: await client.me() }).catch(ignoreDenial)) ?? {};
  const own = copy && decryptionKeyOf(await unlockKey(client, copy.key));
  return copy && own && decryptReleasedKey(own, bindingOf(client, file), copy.encrypted);
}

/** Requests the key unless the caller has it or waits for it. Without `run`, nothing is signed. */
export async function obtainDirectKey(
  client: TaskClient,
  file: FileRef,
  options: KeyRequestOptions,
  run: Run | undefined,
): Promise<ObtainedKey> {
  const { reason, machineSigner, machineKeys = [] } = options;
  const name = shortId("file", file.id);

  // F-7: an arbiter's request is the record that it has examined the file.
  const held =
    reason === undefined && ((await keyFromOwnCopy(client, file)) ?? (await keyFromGrant(client, file)));
  if (held) return { key: held };

  const own = decryptionKeyOf(machineSigner ?? (await unlockKey(client, await client.publicKey())));
  if (own === undefined) {
    throw new InputError(
      `your key can only sign, so it cannot receive the key of ${name}`,
      "Use a key file.",
    );
  }

  const recipientOf = ({ recipient }: FileRequest) =>
    [own, ...machineKeys].find((pair) => equalBytes(pair.publicKey, recipient));
  const fits = (candidate: FileRequest, me: Id<"acct">) =>
    equalBytes(candidate.file, file.id) &&
    equalBytes(candidate.requester, me) &&
    isLiveRequest(candidate, file) &&
    recipientOf(candidate) !== undefined;
  const earlier = reason === undefined ? await findMine(client, fileRequests, fits) : [];
  const reusable = earlier.find((it) => it.record.released) ?? earlier[0];
  const request = reusable?.id ?? (run && (await requestKey(client, run, file, options, own)).id);
  if (request === undefined) throw noOwnCopyError(file);

  const record = await client.require(fileRequests, request);
  const owner = await participantName(client, await fileOwnerOf(client, file.record));
  if (record.released === undefined) {
    throw new InputError(
      `${owner} has not released the key of ${name} yet`,
      `Your request waits in their inbox until ${formatTimestamp(record.statusAt)}. Repeat this later, at no further cost. If they do not answer, any access fee is refunded.`,
      KEY_PENDING,
    );
  }

  const key = decryptReleasedKey(
    recipientOf(record) ?? own,
    bindingOf(client, file),
    record.released.encrypted,
  );
  if (key !== undefined) return { key, request };
  throw faultError(file, `${owner} released an invalid key for ${name}`, "FILE_MISMATCH");
}
