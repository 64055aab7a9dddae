/** N-199: the owner shares a file's key again (F-8), passes it to a buyer (F-10), or changes it (F-11). */

import { InputError, op, TransactionError } from "@touchmark/client";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  attachments,
  designs,
  designVersions,
  disputedOrderCounts,
  fileCustody,
  fileRequestCounts,
  files,
  participants,
  type Version,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { pendingDesignOffer } from "../../records/design-lookup.ts";
import type { Found } from "../../records/names.ts";
import { findMine, linkedRecords } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import {
  type Custodians,
  currentCustodians,
  custodiansFor,
  shareKey,
} from "../../shared/files/custodians.ts";
import { verifyKey, withPlaintext } from "../../shared/files/fetch-file.ts";
import { type FileRef, fileOwnerOf } from "../../shared/files/file-access.ts";
import {
  bindingOf,
  isFileFault,
  keyFromOwnCopy,
  noOwnCopyError,
  recoverKey,
  requestKey,
} from "../../shared/files/file-key.ts";
import { storeFile, WITHOUT_CUSTODIANS } from "../../shared/files/store-file.ts";
import { fileFields } from "./file-field.ts";
import { isOwnEncrypted, ownEncryptedFile } from "./manage-file.ts";

/** Each file has its own run, because one task can change many files, and a failure must not stop the others. */
function runName(action: string, file: Id<"file">): string {
  return `${action} ${idToText("file", file)}`;
}

/** The key from the caller's own copy, if that copy decrypts the stored file. */
async function verifiedOwnKey(client: TaskClient, file: FileRef): Promise<EncryptionKeyPair | undefined> {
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
async function verifiedKey(client: TaskClient, run: Run, file: FileRef): Promise<EncryptionKeyPair> {
  const own = await verifiedOwnKey(client, file);
  if (own !== undefined) return own;
  if (file.record.isDirect) throw noOwnCopyError(file);
  const key = await recoverKey(client, file, await requestKey(client, run, file, {}));
  await verifyKey(client, file, key);
  return key;
}

interface RekeyResult {
  readonly threshold: number;
  readonly custodians: readonly Id<"acct">[];
}

/**
 * Shares the file's key among the current validators, and encrypts it to the owner's current key. The shares stay
 * bound to the registrant, so the buyer of a design can rekey a file that the seller registered.
 * `buyer` also gets a copy of the key, and can read the file from then on.
 */
export async function shareKeyAgain(
  client: TaskClient,
  id: Id<"file">,
  buyer?: Id<"acct">,
): Promise<RekeyResult> {
  const file = await ownEncryptedFile(client, id);
  const custodians = await custodiansFor(client, file.record);
  const owners = [await client.me(), ...(buyer === undefined ? [] : [buyer])];
  await client.run(runName("file.rekey", id), { buyer }, (run) =>
    run.submit("rekey", async () => {
      await requireNotOnOffer(client, file);
      const key = await verifiedKey(client, run, file);
      const custody = await shareKey(client, key, bindingOf(client, file), { ...custodians, owners });
      return op("file.rekey", { file: id, ...custody });
    }),
  );
  return { threshold: custodians.threshold, custodians: custodians.members.map((it) => it.custodian) };
}

export function describeRekey({ threshold, custodians }: RekeyResult): string {
  if (threshold === 0) return "Encrypted the file's key to your current key. It still has no custodians.";
  return `Shared the key again. Reading needs ${threshold} of ${custodians.length} custodians.`;
}

/** Whether the file's shares are not those of the current custodians, or the caller's current key has no copy. */
export async function needsRekey(
  client: TaskClient,
  file: Id<"file">,
  current?: Custodians,
): Promise<boolean> {
  const custody = await client.get(fileCustody, file);
  if (custody === undefined) return false;

  const { key } = await client.require(participants, await client.me());
  if (!custody.ownerCopies.some((it) => equalBytes(it.key, key))) return true;
  if (custody.threshold === 0) return false;

  const { threshold, members } = current ?? (await currentCustodians(client));
  const holdersOf = (all: Custodians["members"]) =>
    all
      .map((it) => bytesToKey(it.custodian) + bytesToKey(it.key))
      .sort()
      .join();
  return custody.threshold !== threshold || holdersOf(custody.shares) !== holdersOf(members);
}

/** All versions of a design, newest first. The list is proven to be complete. */
export async function versionsOf(
  client: TaskClient,
  design: Id<"dsgn">,
): Promise<readonly Found<"vers", Version>[]> {
  const found: Found<"vers", Version>[] = [];
  let id: Id<"vers"> | undefined = (await client.require(designs, design)).head;
  while (id !== undefined) {
    const record: Version = await client.require(designVersions, id);
    found.push({ id, record });
    id = record.previous;
  }
  return found;
}

async function findEncryptedFiles(client: TaskClient, design: Id<"dsgn">): Promise<readonly FileRef[]> {
  const found: FileRef[] = [];
  for (const version of await versionsOf(client, design)) {
    for (const { file: id } of (await client.get(attachments, { kind: "version", id: version.id })) ?? []) {
      const record = await client.require(files, id);
      if (record.plainDigest !== undefined) found.push({ id, record });
    }
  }
  return found;
}

/** Oldest first. Includes the files of designs that the caller bought. A node can omit some. */
async function ownEncryptedFiles(client: TaskClient): Promise<readonly FileRef[]> {
  const me = await client.me();
  const own = new Map<string, FileRef>();
  const linked = linkedRecords(client, files, idToText("acct", me), (it) => {
    return it.status === "LIVE" && it.plainDigest !== undefined;
  });
  for await (const file of linked) {
    if (equalBytes(await fileOwnerOf(client, file.record), me)) own.set(bytesToKey(file.id), file);
  }
  for (const design of await findMine(client, designs, (it) => equalBytes(it.owner, me))) {
    for (const file of await findEncryptedFiles(client, design.id)) own.set(bytesToKey(file.id), file);
  }
  return [...own.values()].sort((a, b) => Number(a.record.registeredAt - b.record.registeredAt));
}

/** Refusals that concern one file, such as a file that is on offer or too large for the remaining quota. */
const FILE_REFUSALS: readonly string[] = ["WRONG_STATUS", "STORAGE_QUOTA"];

/** One file that cannot be changed must not stop the others. Returns a line for each such file. */
async function changeEach(
  client: TaskClient,
  all: readonly FileRef[],
  change: (file: Id<"file">) => Promise<unknown>,
): Promise<readonly string[]> {
  const failures: string[] = [];
  for (const [done, { id }] of all.entries()) {
    client.progress({ message: "Updating file keys", done, total: all.length });
    try {
      await change(id);
    } catch (error) {
      const isRefused =
        (error instanceof TransactionError && FILE_REFUSALS.includes(error.outcome.code ?? "")) ||
        (error instanceof InputError && FILE_REFUSALS.includes(error.code));
      if (!isRefused && !isFileFault(error)) throw error;
      failures.push(`${shortId("file", id)}: ${error.message}`);
    }
  }
  return failures;
}

function requireNoFailures(failures: readonly string[], total: number, taskName: string): void {
  if (failures.length === 0) return;
  throw new InputError(
    `${failures.length} of ${total} files could not be changed`,
    [...failures, "The others are done. Try each of these again later."].join("\n"),
    "KEY_UNAVAILABLE",
    { fix: suggest(taskName, undefined, { file: "FILE" }) },
  );
}

/** Rekeys every file of the caller that needs it. Throws at the end if some of them failed. */
async function rekeyAllFiles(client: TaskClient) {
  const [own, custodians] = await Promise.all([ownEncryptedFiles(client), currentCustodians(client)]);
  const stale: FileRef[] = [];
  for (const it of own) if (await needsRekey(client, it.id, custodians)) stale.push(it);
  requireNoFailures(
    await changeEach(client, stale, (file) => shareKeyAgain(client, file)),
    stale.length,
    "file.rekey",
  );
  return { files: own.length, rekeyed: stale.length };
}

/** Gives every encrypted file of the caller a new key. Throws at the end if some of them failed. */
async function reencryptAllFiles(client: TaskClient): Promise<{ readonly files: number }> {
  const own = await ownEncryptedFiles(client);
  const failures = await changeEach(client, own, async (file) => {
    // The list can include the temporary copy of an interrupted run, which resuming that run has removed.
    if ((await client.require(files, file)).status === "LIVE") await replaceKey(client, file);
  });
  requireNoFailures(failures, own.length, "file.reencrypt");
  return { files: own.length };
}

/** F-13: nobody could give a buyer the key of such a file after the sale. */
export async function hasDirectFiles(client: TaskClient, design: Id<"dsgn">): Promise<boolean> {
  return (await findEncryptedFiles(client, design)).some((it) => it.record.isDirect);
}

/** Gives `buyer` a copy of each key. Without one, renews stale shares, because a buyer then needs the custodians. */
export async function prepareKeysForSale(
  client: TaskClient,
  design: Id<"dsgn">,
  buyer: Id<"acct"> | undefined,
): Promise<void> {
  const failures = await changeEach(client, await findEncryptedFiles(client, design), async (file) => {
    if (buyer !== undefined || (await needsRekey(client, file))) await shareKeyAgain(client, file, buyer);
  });
  for (const it of failures) client.warn(`The buyer may get no key for ${it}.`);
}

/** Rekeys even the files that look current, because the seller may have made useless shares or copies. */
export async function rekeyBoughtFiles(client: TaskClient, design: Id<"dsgn">): Promise<void> {
  const bought = await findEncryptedFiles(client, design);
  for (const failure of await changeEach(client, bought, (file) => shareKeyAgain(client, file))) {
    client.warn(
      `You own the design, but could not take over the key of ${failure}. Rekey the file later, or ask the seller for the file.`,
    );
  }
}

/** The ledger cannot check a seller's copies, so the buyer decrypts each file before it pays. */
export async function requireReadableFiles(client: TaskClient, design: Id<"dsgn">): Promise<void> {
  const problems: string[] = [];
  for (const { id, record } of await versionsOf(client, design)) {
    const attached = (await client.get(attachments, { kind: "version", id })) ?? [];
    if (!attached.some((it) => it.role === "content")) {
      problems.push(`Version ${record.seq} has no stored design file.`);
    }
  }
  for (const file of await findEncryptedFiles(client, design)) {
    if ((await verifiedOwnKey(client, file)) === undefined) {
      problems.push(`The offer gives you no key that decrypts ${shortId("file", file.id)}.`);
    }
  }
  if (problems.length === 0) return;
  throw new InputError(
    "you cannot check the design's files before you pay",
    [
      ...problems,
      "Ask the seller for a new offer that shares the keys, and accept it with your participant key. If you trust the seller and the files have custodians, you can buy without checking. You then get no refund if a file is unusable.",
    ].join("\n"),
    "KEY_UNAVAILABLE",
    { fix: suggest("design.sale.accept", idToText("dsgn", design), { isUnchecked: "true" }) },
  );
}

/** Encrypts the file again under a new key. Its id, grants, fee and access log stay, and nodes delete the old bytes. */
async function replaceKey(client: TaskClient, id: Id<"file">, becomesDirect = false): Promise<void> {
  await client.run(runName("file.reencrypt", id), { becomesDirect }, (run) =>
    run.submit("replace", async () => {
      const file = await ownEncryptedFile(client, id);
      const name = shortId("file", id);
      await requireReplaceable(client, file);
      const { plainDigest: digest, mediaType, isDirect = becomesDirect } = file.record;
      const copy = await withPlaintext(client, file, await verifiedKey(client, run, file), (source) =>
        storeFile(client, { source, name, digest, mediaType, isDirect }, run),
      );
      return op("file.replace", { file: id, replacement: copy.id });
    }),
  );
}

async function versionOfFile(client: TaskClient, { record: { attachedTo } }: FileRef) {
  return attachedTo?.kind === "version" ? await client.require(designVersions, attachedTo.id) : undefined;
}

async function requireNotOnOffer(client: TaskClient, file: FileRef): Promise<void> {
  const version = await versionOfFile(client, file);
  if (version === undefined || (await pendingDesignOffer(client, version.design)) === undefined) return;
  throw new InputError(
    "the file cannot change while its design is on offer",
    "Cancel the offer first.",
    "WRONG_STATUS",
    { fix: suggest("design.sale.cancel", idToText("dsgn", version.design)) },
  );
}

async function requireReplaceable(client: TaskClient, file: FileRef): Promise<void> {
  await requireNotOnOffer(client, file);
  const { attachedTo } = file.record;
  const challenged = (await client.get(fileRequestCounts, file.id))?.challenged ?? 0;
  const isContested = (await versionOfFile(client, file))?.status === "CONTESTED";
  const disputes = attachedTo && (await client.get(disputedOrderCounts, attachedTo));

  if (challenged > 0) throw keptAsEvidence("a challenge");
  if (isContested) throw keptAsEvidence("a contest");
  if (disputes !== undefined) throw keptAsEvidence("the dispute of an order");
}

function keptAsEvidence(openCase: string): InputError {
  return new InputError(
    `the file is evidence in ${openCase}, so it keeps its bytes`,
    "Repeat this when the case has ended.",
    "WRONG_STATUS",
  );
}

function fileOrAll(hint: string) {
  const { file, kit } = fileFields({ where: isOwnEncrypted });
  return { file: file.optional(), kit, all: field.flag("All files", hint).hiddenBy("file") };
}

function requireFileOrAll(file: Id<"file"> | undefined, all: boolean): void {
  if ((file !== undefined) === all) throw new InputError("choose the files", "Name one file, or choose all.");
}

export const rekeyFile = task({
  name: "file.rekey",
  localReason: "fileKey",
  operations: ["file.rekey"],
  audience: ["verified"],
  title: "Renew key shares",
  summary: "Share the keys of your files among the current validators",
  details:
    "Do this after validators have left, or after you have replaced your key. It uses your own copy of each key, so it needs none of the former custodians. The file keys stay the same. After a leak, encrypt the files again instead.",
  examples: ['"Wheel hub" --as ada', "--all --as ada"],
  input: fileOrAll("Rekey every file of yours that needs it"),
  inbox: ["file.rekey"],
  async execute(client, { file, all }) {
    requireFileOrAll(file, all);
    return file === undefined ? await rekeyAllFiles(client) : await shareKeyAgain(client, file);
  },
  report: ({ result }) =>
    "threshold" in result ? describeRekey(result) : { message: "The keys of your files are up to date." },
  output: (out) => ({
    fileCount: out.optional.integer("File count", (it) =>
      "files" in it.result ? it.result.files : undefined,
    ),
    rekeyed: out.optional.integer("Rekeyed", (it) =>
      "rekeyed" in it.result ? it.result.rekeyed : undefined,
    ),
  }),
});

export const reencryptFile = task({
  name: "file.reencrypt",
  localReason: "fileKey",
  operations: ["file.replace"],
  audience: ["verified"],
  title: "Encrypt again",
  summary: "Encrypt a file again under a new key",
  details:
    "Do this after a key has leaked. The file keeps its id and its readers, and nodes delete the old bytes. Anyone who kept those bytes and can get their key, such as former custodians, can still read them.",
  examples: ['"Wheel hub" --as ada', "--all --as ada"],
  input: {
    ...fileOrAll("Give every encrypted file of yours a new key"),
    isDirect: WITHOUT_CUSTODIANS.hiddenBy("all"),
  },
  async execute(client, { file, all, isDirect }) {
    requireFileOrAll(file, all);
    if (all && isDirect) throw new InputError("files leave their custodians one at a time", "Name one file.");
    if (file === undefined) return await reencryptAllFiles(client);
    await replaceKey(client, file, isDirect);
    return { files: 1 };
  },
  report: ({ input }) =>
    `Encrypted ${input.all ? "your files under new keys" : "the file under a new key"}. Anyone who kept the old bytes and their key can still read them.`,
  output: (out) => ({ fileCount: out.integer("File count", (it) => it.result.files) }),
});
