/**
 * F-5, F-7: how a reader gets the key of an encrypted file. `store-file.ts` has put that key on the ledger, as a whole
 * copy for the owner and as encrypted shares for the custodians, which are the validators' operators. A reader gets it
 * in one of three ways:
 *
 * - The owner can open its own copy, which needs no transaction. If the file has custodians, a download still makes a
 *   request first, and uses the copy only if they fail.
 * - A reader puts a request on the ledger, and then collects a threshold of shares from the custodians.
 * - A direct file has no custodians. Its key comes with a grant, or the owner answers a request (`direct-key.ts`).
 *
 * A request states a reason, which is the reader's right to the file, such as a licence. It also names a recipient: the
 * public key to which the shares are encrypted, so that the nodes that relay them cannot read them. That is normally a
 * new key for each run, which is the stored state from which an interrupted task resumes (`runtime/run.ts`). The
 * recipient is the reader's own key for a direct file, and the machine's key for a file that is restricted to certified
 * machines.
 *
 * A request appears in the owner's access log, and the first one can cost a fee. So these rules must hold:
 *
 * - A new recipient's secret is stored in the run before the request is signed. Otherwise a resumed run could not open
 *   the shares of a request that it has made.
 * - A resumed run uses its earlier request, unless that is no longer valid or its recipient key is not available.
 * - The restriction and the balance are checked, and the user confirms, before a licence is taken.
 *
 * Custodians and nodes are not trusted. A share counts only if it matches its digest in the proven record. That does
 * not show that the owner split the right key, so the caller must still check the decrypted file against its digest.
 */

import { ApiError, ClientError, InputError, op } from "@touchmark/client";
import {
  type CustodianOutcome,
  collectShares,
  combineShares,
  decryptOwnerCopy,
  type EncryptionKeyPair,
  encryptionKeyPairOf,
  newEncryptionKeyPair,
  type ShareBinding,
} from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { DAY, Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type AccessReason,
  balances,
  type FileRequest,
  feeOfFirstRequest,
  fileCustody,
  fileRequests,
  firstRequests,
  keys,
  licences,
} from "@touchmark/state";
import { quotedTitle } from "../../records/design-lookup.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import {
  type Entitlement,
  type FileRef,
  fileOwnerOf,
  findEntitlement,
  meetRestriction,
} from "./file-access.ts";

export interface KeyRequestOptions {
  /** Overrides the reason that the task would find. */
  readonly reason?: Entitlement | undefined;
  /** The encryption keys of local machines, for a file that is restricted to certified machines. */
  readonly machineKeys?: readonly EncryptionKeyPair[] | undefined;
  /** A machine's key, which signs the request instead of the client's key. */
  readonly machineSigner?: AsyncSigner | undefined;
}

export interface KeyRequest {
  readonly id: Id<"freq">;
  readonly recipient: EncryptionKeyPair;
}

/** A licence that is taken only to read a file covers one unit for this long. */
const READING_LICENCE_TERM = 30n * DAY;

/** Makes one request, or resumes the one that `run` has made unless it has expired. `lasting` replaces a new recipient key. */
export async function requestKey(
  client: TaskClient,
  run: Run,
  file: FileRef,
  options: KeyRequestOptions,
  lasting?: EncryptionKeyPair,
): Promise<KeyRequest> {
  const { machineKeys = [], machineSigner } = options;
  const own =
    lasting ?? encryptionKeyPairOf(await run.remember("recipient", () => newEncryptionKeyPair().secret));
  const build = async () => {
    const { reason, recipient = own, fee } = await prepareAccess(client, run, file, options);
    return op("file.request", { file: file.id, reason, recipient: recipient.publicKey, fee });
  };
  for (let attempt = 0; ; attempt++) {
    const step = `request ${attempt}`;
    const isResumed = await run.isSigned(step);
    const receipt = await run.submit(step, build, { signer: machineSigner });
    const id = receipt.event("file.requested").request;
    const request = await client.require(fileRequests, id);
    const recipient = [own, ...machineKeys].find((it) => equalBytes(it.publicKey, request.recipient));
    const isCurrent = file.record.isDirect
      ? isLiveRequest(request, file)
      : client.now() < request.until && request.at >= file.record.registeredAt;
    if (recipient !== undefined && (!isResumed || isCurrent)) return { id, recipient };
  }
}

/** F-14: whether a request for a direct file has the key of its current bytes, or may still get it. */
export function isLiveRequest({ status, released }: FileRequest, { record }: FileRef): boolean {
  if (released === undefined) return status === "WAITING";
  return status !== "REFUNDED" && equalBytes(released.digest, record.digest);
}

interface Access {
  readonly reason: AccessReason;
  readonly recipient?: EncryptionKeyPair | undefined;
  readonly fee?: FileRequest["fee"];
}

/** Checks everything that the request needs before it asks for confirmation and takes a licence. */
async function prepareAccess(
  client: TaskClient,
  run: Run,
  file: FileRef,
  { reason, machineKeys = [], machineSigner }: KeyRequestOptions,
): Promise<Access> {
  const signingKey = machineSigner?.publicKey ?? (await client.publicKey());
  const found = reason ?? (await findEntitlement(client, file, signingKey));
  if (found.kind !== "licence" && found.kind !== "takeLicence") return { reason: found };

  const machine = found.kind === "licence" ? found.machine : undefined;
  const { certificate, recipient } = await meetRestriction(client, file.record, machine, machineKeys);

  const requester = await client.me();
  const isFirst = (await client.get(firstRequests, { file: file.id, requester })) === undefined;
  // A machine cannot read the requests that its owner signed.
  const fee = await withProvenState(
    client,
    (state) => (isFirst ? feeOfFirstRequest(state, file.record, requester) : undefined),
    { isDenialAbsent: true },
  );
  if (fee !== undefined || found.kind === "takeLicence") {
    await confirmAccess(client, file, fee, found.kind === "takeLicence");
  }

  const licence = found.kind === "licence" ? found.licence : await takeLicence(client, run, found.version);
  return { reason: { kind: "licence", licence, certificate }, recipient, fee };
}

async function confirmAccess(
  client: TaskClient,
  { id, record }: FileRef,
  fee: FileRequest["fee"],
  takesLicence: boolean,
): Promise<void> {
  const subject = record.attachedTo;
  const design = subject?.kind === "version" ? ` of ${await quotedTitle(client, subject.id)}` : "";
  const title = `${takesLicence ? "Take a licence for one unit, and read" : "Read"} ${shortId("file", id)}${design}`;

  const owner = await participantName(client, await fileOwnerOf(client, record));
  const notes = [`${owner} will see your request in the file's access log.`];
  if (record.isDirect) {
    notes.push(`You then wait until ${owner} releases the key. Otherwise any fee is refunded.`);
  }
  if (fee === undefined) {
    return await client.confirm({ title, lines: [{ label: "Access fee", value: "none" }], notes });
  }

  const { amount, currency } = fee;
  const value = await client.money(amount, currency);
  const free = (await client.get(balances, { account: await client.me(), currency }))?.free ?? 0;
  if (free < amount) {
    throw new InputError(
      `the access fee is ${value}, but you have ${await client.money(free, currency)}`,
      "Add money to your account, then repeat the command.",
      "INSUFFICIENT_FUNDS",
    );
  }

  notes.push(
    "You pay once, for every format. If the file is unavailable or wrong, you can ask an arbiter for a refund.",
  );
  const lines = [{ label: `You pay ${owner} (access fee)`, value }];
  await client.confirm({ title, lines, notes, terms: termsDigest(id, fee) });
}

async function takeLicence(client: TaskClient, run: Run, version: Id<"vers">): Promise<Id<"licn">> {
  const build = async () => {
    // Half of the maximum leaves a margin for a clock that is ahead of the validators' clocks.
    const longest = (await client.parameter("deadlineMax")) / 2n;
    const term = Duration.of(longest < READING_LICENCE_TERM ? longest : READING_LICENCE_TERM);
    return op("licence.take", { version, order: undefined, quota: 1, until: client.after(term) });
  };
  // The licence that an earlier attempt took may have ended since.
  for (let attempt = 0; ; attempt++) {
    const id = (await run.submit(`take licence ${attempt}`, build)).event("licence.granted").licence;
    if ((await client.require(licences, id)).status === "ACTIVE") return id;
  }
}

const FILE_FAULTS = ["KEY_UNAVAILABLE", "FILE_MISMATCH", "FILE_CORRUPT", "FILE_UNAVAILABLE", "FILE_BLOCKED"];

const OUTCOME_TEXTS = {
  valid: "sent a valid share",
  wrong: "sent a wrong share",
  declined: "reports that the file's record has no valid share for it",
  missing: "did not respond",
} as const;

async function describe(client: TaskClient, { custodian, outcome }: CustodianOutcome): Promise<string> {
  return `custodian ${await participantName(client, custodian)} ${OUTCOME_TEXTS[outcome.kind]}`;
}

/** A failure that an arbiter can confirm. */
export function faultError({ id, record }: FileRef, message: string, code: string, advice = ""): InputError {
  if (record.attachedTo === undefined) {
    return new InputError(message, `${advice}Ask the file's owner to store it again.`, code);
  }
  return new InputError(message, `${advice}A licence holder can ask an arbiter to check the file.`, code, {
    fix: suggest("dispute.create.file", idToText("file", id)),
  });
}

/** N-196: skips wrong shares and names their custodians in a warning. */
export async function recoverKey(
  client: TaskClient,
  file: FileRef,
  { id: request, recipient }: KeyRequest,
): Promise<EncryptionKeyPair> {
  const { signal } = client;
  const name = shortId("file", file.id);
  const custody = await client.get(fileCustody, file.id);
  if (custody === undefined) throw removedError(file.id);

  client.progress({ message: "Collecting key shares" });
  const binding = bindingOf(client, file);
  const apis = await client.rankedApis();
  const outcomes = await collectShares(apis, { request, binding, custody, recipient, signal });
  const shares = outcomes.flatMap(({ outcome }) => (outcome.kind === "valid" ? [outcome.share] : []));
  if (shares.length < custody.threshold) {
    const lines = await Promise.all(outcomes.map(async (it) => `  ${await describe(client, it)}`));
    throw faultError(
      file,
      `the key of ${name} needs ${custody.threshold} valid shares, but the custodians sent ${shares.length}`,
      "KEY_UNAVAILABLE",
      `${lines.join("\n")}\nTry again later, or through another node. If the custodians have left, the owner can rekey the file. `,
    );
  }

  for (const answer of outcomes) {
    const { kind } = answer.outcome;
    if (kind === "wrong" || kind === "declined") client.warn(await describe(client, answer));
  }

  const key = await combineShares(shares.slice(0, custody.threshold));
  if (key !== undefined) return key;
  throw faultError(file, `the shares of ${name} do not form a key`, "FILE_MISMATCH");
}

export function bindingOf({ chainId }: TaskClient, { record }: FileRef): ShareBinding {
  return { chainId, registrant: record.registrant, digest: record.digest };
}

/** N-199: the key from the acting participant's own copy. Undefined if it has none, or no key that opens it. */
export async function keyFromOwnCopy(
  client: TaskClient,
  file: FileRef,
): Promise<EncryptionKeyPair | undefined> {
  const me = await client.me();
  const signingKey = await client.publicKey();
  for (const copy of (await client.get(fileCustody, file.id))?.ownerCopies ?? []) {
    const holder = await client.get(keys, copy.key);
    const isMine = holder?.kind === "participant" && equalBytes(holder.id, me);
    if (!isMine && !equalBytes(copy.key, signingKey)) continue;
    const own = decryptionKeyOf(await unlockKey(client, copy.key));
    const key = own && (await decryptOwnerCopy(own, bindingOf(client, file), copy));
    if (key !== undefined) return key;
  }
  return undefined;
}

/** The signer's key pair for decryption. Undefined for a key that can only sign. */
export function decryptionKeyOf(signer: AsyncSigner | undefined): EncryptionKeyPair | undefined {
  const secret = signer?.decryptionKey?.();
  return secret && encryptionKeyPairOf(secret);
}

export function noOwnCopyError({ id }: FileRef): InputError {
  return new InputError(
    `${shortId("file", id)} has no custodians, and your key does not open it`,
    "Use the participant key with which it was stored or last rekeyed. If that key is lost, store the original again.",
    "KEY_UNAVAILABLE",
  );
}

export async function unlockKey(client: TaskClient, publicKey: Uint8Array): Promise<AsyncSigner | undefined> {
  const { review, localKey } = client.options;
  const signer = await client.signer();
  if (equalBytes(signer.publicKey, publicKey)) return signer;
  // A browser signs with a session, and unlocks the participant's key only on request.
  const step = { ops: [], signer: undefined, refusal: undefined, isAuthorization: true };
  const isOwn = equalBytes(await client.publicKey(), publicKey);
  return await (isOwn ? review?.(step) : localKey?.(publicKey));
}

/** Whether the failure describes the file, unlike one of the caller's own connection or account. */
export function isFileFault(error: unknown): error is Error {
  const hasCode = error instanceof InputError || error instanceof ClientError || error instanceof ApiError;
  return hasCode && FILE_FAULTS.includes(error.code);
}

export function removedError(id: Id<"file">): InputError {
  return new InputError(
    `${shortId("file", id)} was removed`,
    "Ask its owner to store it again.",
    "NOT_FOUND",
  );
}
