/** N-199: the owner shares a file's key again (F-8), passes it to a buyer (F-10), or changes it (F-11). */
import { bytesToKey, equalBytes, type Id, idToText, must } from "@touchmark/core";
import { attachments, designs, designVersions, fileCustody, files, participants } from "@touchmark/state";
import type { EncryptionKeyPair } from "../custody/encryption-keys.ts";
import { InputError } from "../errors.ts";
import { TransactionError } from "../submission/failure.ts";
import { op } from "../transaction.ts";
import type { WorkflowClient } from "./client.ts";
import { type Custodians, currentCustodians, shareKey } from "./custodians.ts";
import { pendingDesignOffer } from "./design-lookup.ts";
import { verifyKey, withPlaintext } from "./fetch-file.ts";
import { type FileRef, fileOwnerOf } from "./file-access.ts";
import { bindingOf, isFileFault, keyFromOwnCopy, recoverKey, requestKey } from "./file-key.ts";
import { shortId } from "./ids.ts";
import { ownEncryptedFile } from "./manage-file.ts";
import { findMine, linkedRecords } from "./related.ts";
import type { Run } from "./run.ts";
import { storeFile } from "./store-file.ts";

interface AboutFile {
  readonly file: Id<"file">;
}

/** The key from the caller's own copy, if that copy decrypts the stored file. */
async function verifiedOwnKey(client: WorkflowClient, file: FileRef): Promise<EncryptionKeyPair | undefined> {
  const key = await keyFromOwnCopy(client, file);
  try {
    if (key !== undefined) await verifyKey(client, file, key);
    return key;
  } catch (error) {
    if (error instanceof InputError && error.code === "FILE_MISMATCH") return undefined;
    throw error;
  }
}

/** New shares and copies replace the only record of the key, so a wrong key would lose the file. */
async function verifiedKey(client: WorkflowClient, run: Run, file: FileRef): Promise<EncryptionKeyPair> {
  const own = await verifiedOwnKey(client, file);
  if (own !== undefined) return own;
  const key = await recoverKey(client, file, await requestKey(client, run, file, {}));
  await verifyKey(client, file, key);
  return key;
}

export interface RekeyInput extends AboutFile {
  /** A buyer of the file's design, who also gets a copy of the key and can read the file from then on. */
  readonly buyer?: Id<"acct"> | undefined;
}

export interface RekeyResult {
  readonly threshold: number;
  readonly custodians: readonly Id<"acct">[];
}

/**
 * Shares the file's key among the current validators, and encrypts it to the owner's current key. The shares stay
 * bound to the registrant, so the buyer of a design can rekey a file that the seller registered.
 */
export async function rekeyFile(
  client: WorkflowClient,
  { file: id, buyer }: RekeyInput,
): Promise<RekeyResult> {
  const file = await ownEncryptedFile(client, id);
  const custodians = await currentCustodians(client);
  const owners = [await client.me(), ...(buyer === undefined ? [] : [buyer])];
  await client.run("file.rekey", { id, buyer }, (run) =>
    run.submit("rekey", async () => {
      const key = await verifiedKey(client, run, file);
      const custody = await shareKey(client, key, bindingOf(client, file), { ...custodians, owners });
      return op("file.rekey", { file: id, ...custody });
    }),
  );
  return { threshold: custodians.threshold, custodians: custodians.members.map((it) => it.custodian) };
}

/** Whether the file's shares are not those of the current custodians, or the caller's current key has no copy. */
export async function needsRekey(
  client: WorkflowClient,
  { file }: AboutFile,
  current?: Custodians,
): Promise<boolean> {
  const custody = await client.get(fileCustody, file);
  if (custody === undefined) return false;
  const { threshold, members } = current ?? (await currentCustodians(client));
  const { key } = await client.require(participants, await client.me());
  const holdersOf = (all: Custodians["members"]) =>
    all
      .map((it) => bytesToKey(it.custodian) + bytesToKey(it.key))
      .sort()
      .join();
  return (
    custody.threshold !== threshold ||
    holdersOf(custody.shares) !== holdersOf(members) ||
    !custody.ownerCopies.some((it) => equalBytes(it.key, key))
  );
}

/** The encrypted files of all versions of a design. The list is proven to be complete. */
async function encryptedFilesOf(client: WorkflowClient, design: Id<"dsgn">): Promise<readonly FileRef[]> {
  const found: FileRef[] = [];
  let version: Id<"vers"> | undefined = (await client.require(designs, design)).head;
  while (version !== undefined) {
    for (const { file: id } of (await client.get(attachments, { kind: "version", id: version })) ?? []) {
      const record = await client.require(files, id);
      if (record.plainDigest !== undefined) found.push({ id, record });
    }
    version = (await client.require(designVersions, version)).previous;
  }
  return found;
}

/** Includes the files of designs that the caller bought. A node can omit some. */
async function ownEncryptedFiles(client: WorkflowClient): Promise<readonly Id<"file">[]> {
  const me = await client.me();
  const own = new Map<string, Id<"file">>();
  const linked = linkedRecords(client, files, idToText("acct", me), (it) => {
    return it.status === "LIVE" && it.plainDigest !== undefined;
  });
  for await (const { id, record } of linked)
    if (equalBytes(await fileOwnerOf(client, record), me)) own.set(bytesToKey(id), id);
  for (const design of await findMine(client, designs, (it) => equalBytes(it.owner, me)))
    for (const { id } of await encryptedFilesOf(client, design.id)) own.set(bytesToKey(id), id);
  return [...own.values()];
}

/** One file that cannot be rekeyed must not stop the others. Returns a line for each such file. */
async function rekeyEach(client: WorkflowClient, ids: readonly Id<"file">[], buyer?: Id<"acct">) {
  const failures: string[] = [];
  for (const [done, file] of ids.entries()) {
    client.progress({ message: "Sharing file keys", done, total: ids.length });
    try {
      await rekeyFile(client, { file, buyer });
    } catch (error) {
      const isOnOffer = error instanceof TransactionError && error.outcome.code === "WRONG_STATUS";
      if (!isOnOffer && !isFileFault(error)) throw error;
      failures.push(`${shortId("file", file)}: ${isOnOffer ? "its design is on offer" : error.message}`);
    }
  }
  return failures;
}

export interface RekeyAllResult {
  /** The caller's encrypted files, and how many of them needed new shares. */
  readonly files: number;
  readonly rekeyed: number;
}

/** Rekeys every file of the caller that needs it. Throws at the end if some of them failed. */
export async function rekeyAllFiles(client: WorkflowClient): Promise<RekeyAllResult> {
  const [own, custodians] = await Promise.all([ownEncryptedFiles(client), currentCustodians(client)]);
  const stale: Id<"file">[] = [];
  for (const file of own) if (await needsRekey(client, { file }, custodians)) stale.push(file);
  const failures = await rekeyEach(client, stale);
  if (failures.length === 0) return { files: own.length, rekeyed: stale.length };
  throw new InputError(
    `${failures.length} of ${stale.length} files were not rekeyed`,
    [...failures, "Fix or remove these files, then repeat. The others are done."].join("\n"),
    "KEY_UNAVAILABLE",
  );
}

/** Gives a buyer its own copy of the key of each of the design's files. */
export async function passFileKeys(
  client: WorkflowClient,
  design: Id<"dsgn">,
  buyer: Id<"acct">,
): Promise<void> {
  const ids = (await encryptedFilesOf(client, design)).map((it) => it.id);
  for (const it of await rekeyEach(client, ids, buyer)) client.warn(`The buyer gets no key for ${it}.`);
}

/** The ledger cannot check a seller's copies, so the buyer decrypts each file before it pays. */
export async function requireReadableFiles(client: WorkflowClient, design: Id<"dsgn">): Promise<void> {
  const unreadable: string[] = [];
  for (const file of await encryptedFilesOf(client, design))
    if ((await verifiedOwnKey(client, file)) === undefined) unreadable.push(shortId("file", file.id));
  if (unreadable.length === 0) return;
  throw new InputError(
    `the offer gives you no key that decrypts ${unreadable.join(", ")}`,
    "Use your participant key, or ask the seller to rescind the offer and make it again with the keys. To buy without this check, pass --unchecked.",
    "KEY_UNAVAILABLE",
  );
}

/** Encrypts the file again under a new key. Its id, grants, fee and access log stay, and nodes delete the old bytes. */
export async function reencryptFile(client: WorkflowClient, { file: id }: AboutFile): Promise<void> {
  await client.run("file.reencrypt", id, (run) =>
    run.submit("replace", async () => {
      const file = await ownEncryptedFile(client, id);
      const name = shortId("file", id);
      await requireReplaceable(client, name, file);
      const { plainDigest: digest, mediaType } = file.record;
      let replacement: Id<"file"> | undefined;
      await withPlaintext(client, file, await verifiedKey(client, run, file), async (source) => {
        replacement = (await storeFile(client, { source, name, digest, mediaType }, run)).id;
      });
      return op("file.replace", { file: id, replacement: must(replacement, "the new copy") });
    }),
  );
}

async function requireReplaceable(client: WorkflowClient, name: string, { record }: FileRef): Promise<void> {
  const { attachedTo, challenged } = record;
  const version =
    attachedTo?.kind === "version" ? await client.require(designVersions, attachedTo.id) : undefined;
  const isOffered = version !== undefined && (await pendingDesignOffer(client, version.design)) !== undefined;
  if (challenged === 0 && version?.status !== "CONTESTED" && !isOffered) return;
  throw new InputError(
    `${name} keeps its bytes while it is challenged, contested or on offer`,
    "Repeat this when the case or the offer has ended.",
    "WRONG_STATUS",
  );
}
