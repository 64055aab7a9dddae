/** OP-1, OP-2: reads and extends a company's encrypted list of partners outside the network. */

import { InputError, ignoreDenial } from "@touchmark/client";
import {
  decryptReleasedKey,
  type EncryptionKeyPair,
  encryptionKeyPairOf,
  encryptReleasedKey,
  newEncryptionKeyPair,
  recipientOfSigningKey,
} from "@touchmark/client/files";
import { OUTSIDE_SUFFIX } from "@touchmark/client/text";
import {
  bytesToHex,
  concatBytes,
  type Digest,
  equalBytes,
  type Id,
  idToText,
  portableHasher,
  utf8ToBytes,
} from "@touchmark/core";
import {
  managedAccounts,
  type Op,
  outsidePartners,
  PARTNER_KEY_COPIES_MAX,
  PARTNERS_PER_OPERATION_MAX,
  participants,
  partnerIndexes,
  partnerKeys,
  partnerLists,
} from "@touchmark/state";
import { listEmployers, listStaff } from "../../records/staff.ts";
import { batchesOf } from "../../runtime/batches.ts";
import { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { type Run, storageName } from "../../runtime/run.ts";
import { decryptionKeyOf, unlockKey } from "./file-key.ts";

export const PARTNER_NAME_BYTES_MAX = 100;
export const PARTNER_CONTACT_BYTES_MAX = 600;
/** Validators see the size, which must not reveal the length of a name. */
const PADDING_BYTES = 128;
const SPACE = 0x20;
const NONCE_BYTES = 12;
/** Every reader can name a partner like this, even without the key. */
const NUMBERED = /^partner (\d+)$/i;

export interface Partner {
  readonly reference: Digest;
  readonly number: number;
  readonly name: string;
  readonly contact: string;
}

type PartnerChange = Extract<Op, { readonly kind: "partner.record" }>;

/** By signing key and list, for a host that does not keep them with a session. */
const unlockedKeys = new Map<string, EncryptionKeyPair>();

function derive({ secret }: EncryptionKeyPair, purpose: string): Digest {
  return portableHasher.sha256(concatBytes(portableHasher.sha256(utf8ToBytes(purpose)), secret));
}

function cipherKeyOf(key: EncryptionKeyPair, reference: Digest) {
  const bytes = new Uint8Array(derive(key, `details ${bytesToHex(reference)}`));
  return crypto.subtle.importKey("raw", bytes, "AES-GCM", false, ["encrypt", "decrypt"]);
}

async function encryptPartner(key: EncryptionKeyPair, { reference, name, contact }: Partner) {
  const plain = utf8ToBytes(`${name}\n${contact}`);
  const padded = new Uint8Array(Math.ceil(plain.length / PADDING_BYTES) * PADDING_BYTES).fill(SPACE);
  padded.set(plain);
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  const encrypted = await crypto.subtle.encrypt(
    { name: "AES-GCM", iv },
    await cipherKeyOf(key, reference),
    padded,
  );
  return { reference, details: concatBytes(iv, new Uint8Array(encrypted)) };
}

/** The ledger cannot check the details, so one damaged entry must not hide the others. */
async function decryptPartner(key: EncryptionKeyPair, reference: Digest, details: Uint8Array) {
  const bytes = new Uint8Array(details);
  const plain = await crypto.subtle
    .decrypt(
      { name: "AES-GCM", iv: bytes.slice(0, NONCE_BYTES) },
      await cipherKeyOf(key, reference),
      bytes.slice(NONCE_BYTES),
    )
    .catch(() => undefined);
  if (plain === undefined) return undefined;
  const [name = "", ...contact] = new TextDecoder().decode(plain).trimEnd().split("\n");
  return { name, contact: contact.join("\n") };
}

async function keepKey(client: TaskClient, { secret }: EncryptionKeyPair): Promise<void> {
  const kept = client.options.keptPartnerKeys;
  const company = idToText("acct", await client.me());
  if (!equalBytes(kept?.get(company) ?? new Uint8Array(), secret)) await kept?.set(company, secret);
}

/** Also tries the company's previous signing key, which this computer may still have. */
async function unlockList(
  client: TaskClient,
  fingerprint: Digest,
  companyKey: Uint8Array | undefined,
  pending: PartnerChange["copies"] = [],
) {
  const company = await client.me();
  const binding = { chainId: client.chainId, registrant: company, digest: fingerprint };

  const kept = client.options.keptPartnerKeys?.get(idToText("acct", company));
  const keptKey = kept && encryptionKeyPairOf(kept);
  if (keptKey && equalBytes(derive(keptKey, "fingerprint"), fingerprint)) return keptKey;

  const previous = companyKey && client.options.for === undefined ? [companyKey] : [];
  for (const signingKey of [await client.publicKey(), ...previous]) {
    const copy =
      (await client.get(partnerKeys, { company, key: signingKey })) ??
      pending.find((it) => equalBytes(it.key, signingKey))?.encrypted;
    if (copy === undefined) continue;

    const name = bytesToHex(concatBytes(signingKey, fingerprint, copy));
    if (unlockedKeys.has(name)) return unlockedKeys.get(name);

    // A client that only reads cannot unlock a key.
    const own = decryptionKeyOf(
      client.options.readingKey ?? (await unlockKey(client, signingKey).catch(() => undefined)),
    );
    const key = own && decryptReleasedKey(own, binding, copy);
    if (key === undefined || !equalBytes(derive(key, "fingerprint"), fingerprint)) continue;

    unlockedKeys.set(name, key);
    return key;
  }
  return undefined;
}

/** Keeps the keys of the caller's list and of its employers' lists. Call it while the caller's key is unlocked. */
export async function keepPartnerKeys(client: TaskClient): Promise<void> {
  const employers = (await listEmployers(client)).map(
    (it) => new TaskClient({ ...client.options, for: it.company }),
  );
  for (const reader of [client, ...employers]) {
    const head = await getIfReadable(reader, partnerLists, { company: await reader.me() });
    const key = head && (await unlockList(reader, head.fingerprint, undefined));
    if (key !== undefined) await keepKey(reader, key);
  }
}

/** A browser's sign-on key can only sign, so the server encrypts the list's key to a temporary one. */
async function unlockThroughServer(client: TaskClient, fingerprint: Digest) {
  const name = bytesToHex(concatBytes(await client.publicKey(), fingerprint));
  if (unlockedKeys.has(name)) return unlockedKeys.get(name);
  const own = newEncryptionKeyPair();
  // During an outage of the server, pages show numbers instead of failing.
  const copy = (await client.options.partnerKey?.(own.publicKey).catch(() => undefined))?.copy;
  const binding = { chainId: client.chainId, registrant: await client.me(), digest: fingerprint };
  const key = copy && decryptReleasedKey(own, binding, copy);
  if (key === undefined || !equalBytes(derive(key, "fingerprint"), fingerprint)) return undefined;
  unlockedKeys.set(name, key);
  return key;
}

/**
 * Encrypts the key of the company's partner list for a recipient. Undefined if the company has no list, or the caller
 * cannot decrypt it.
 */
export async function partnerKeyFor(
  client: TaskClient,
  recipient: Uint8Array,
): Promise<Uint8Array | undefined> {
  const company = await client.me();
  const head = await getIfReadable(client, partnerLists, { company });
  if (head === undefined) return undefined;
  const key = await unlockList(client, head.fingerprint, head.companyKey);
  const binding = { chainId: client.chainId, registrant: company, digest: head.fingerprint };
  return key && encryptReleasedKey(key, binding, recipient);
}

async function signingKeysOf(client: TaskClient, person: Id<"acct">): Promise<readonly Uint8Array[]> {
  const record = await getIfReadable(client, participants, person);
  if (record !== undefined) return [record.key];
  return (await getIfReadable(client, managedAccounts, person))?.devices.map((it) => it.key) ?? [];
}

/** The company, and as much of the first page of its staff as the caller may list. */
async function colleagues(client: TaskClient): Promise<readonly Id<"acct">[]> {
  const company = await client.me();
  const { staffGeneration } = await client.require(participants, company);
  const staff = staffGeneration === undefined ? undefined : await listStaff(client).catch(ignoreDenial);
  return [company, ...(staff?.items.map((it) => it.member) ?? [])];
}

function tidyName(name: string): string {
  return name.normalize("NFC").replace(/\s+/g, " ").trim();
}

export class PartnerList {
  private readonly client: TaskClient;
  private readonly key: EncryptionKeyPair | undefined;
  private readonly byReference = new Map<string, Partner>();
  private readonly byName = new Map<string, Partner>();
  private readonly unsaved = new Map<string, Partner>();

  private constructor(client: TaskClient, key: EncryptionKeyPair | undefined) {
    this.client = client;
    this.key = key;
  }

  /** Proven, and complete unless it is read for `only` one partner. A caller without the key gets numbers instead of names. */
  static async read(client: TaskClient, only?: Digest): Promise<PartnerList> {
    const company = await client.me().catch(() => undefined);
    const head = company && (await getIfReadable(client, partnerLists, { company }));
    if (company === undefined || head === undefined) return new PartnerList(client, newEncryptionKeyPair());

    const key = client.options.partnerKey
      ? await unlockThroughServer(client, head.fingerprint)
      : await unlockList(client, head.fingerprint, head.companyKey);
    if (key !== undefined) await keepKey(client, key);

    const list = new PartnerList(client, key);
    const indexes = only
      ? [(await client.get(partnerIndexes, { company, reference: only })) ?? []].flat()
      : Array.from({ length: head.count }, (_, index) => index);
    const entries = await client.getMany(
      outsidePartners,
      indexes.map((index) => ({ company, index })),
    );

    for (const [at, index] of indexes.entries()) {
      const entry = entries[at];
      if (entry === undefined) continue;
      const { reference, details } = entry;
      const number = index + 1;
      const known = key && (await decryptPartner(key, reference, details));
      list.keep({ reference, number, ...(known ?? { name: `Partner ${number}`, contact: "" }) });
    }
    return list;
  }

  /** The list as it will be after these operations, which have not executed. Only for showing names. */
  static async after(client: TaskClient, ops: readonly Op[]): Promise<PartnerList> {
    const changes = ops.filter((it) => it.kind === "partner.record");
    const stored = await PartnerList.read(client);
    const [first] = changes;
    const isNew = first !== undefined && stored.all.length === 0 && !client.options.partnerKey;
    const list = isNew
      ? new PartnerList(client, await unlockList(client, first.fingerprint, undefined, first.copies))
      : stored;
    for (const { reference, details } of changes.flatMap((it) => it.partners)) {
      const known = list.key && (await decryptPartner(list.key, reference, details));
      if (known) {
        list.keep({ reference, number: list.get(reference)?.number ?? list.all.length + 1, ...known });
      }
    }
    return list;
  }

  /** OP-2: like `sharing`, with a new key. The partners keep their numbers, but lose their details. */
  async sharingNewKey(people?: readonly Id<"acct">[]) {
    const client = this.client;
    const replaces = (await client.get(partnerLists, { company: await client.me() }))?.fingerprint;
    if (replaces === undefined) {
      throw new InputError("you have no outside partners", "Add one first.", "NOT_FOUND");
    }
    // A partner that has lost its name gets a second reference when that name is next used.
    if (!this.isLocked) {
      throw new InputError("you can still decrypt your list of partners", "Share it without a new key.");
    }
    await client.confirm({ title: "Replace the key, and lose all names and contact details", lines: [] });
    return { ...(await new PartnerList(client, newEncryptionKeyPair()).sharing(people)), replaces };
  }

  get all(): readonly Partner[] {
    return [...this.byReference.values()];
  }

  get isLocked(): boolean {
    return this.key === undefined;
  }

  /** The index gives references in hexadecimal. */
  get(reference: Digest | string): Partner | undefined {
    return this.byReference.get(typeof reference === "string" ? reference : bytesToHex(reference));
  }

  /** OP-1: a company chooses these names freely, so they never appear without this suffix. */
  describe(reference: Digest | string): string {
    return `${this.get(reference)?.name ?? "A partner"}${OUTSIDE_SUFFIX}`;
  }

  /** Finds a partner by its number, its name or the name with which it was created. */
  find(name: string): Partner | undefined {
    const number = NUMBERED.exec(name)?.[1];
    if (number !== undefined) return this.all[Number(number) - 1];
    return this.byName.get(tidyName(name).toLowerCase()) ?? this.get(this.referenceOf(name));
  }

  /** Unlike `find`, it also answers without the key. */
  has(name: string): boolean {
    return !this.isLocked && this.find(name) !== undefined;
  }

  resolve(name: string): Partner {
    const found = this.find(name);
    if (found !== undefined) return found;
    throw new InputError(
      `you have no outside partner ${JSON.stringify(name)}`,
      "Check the spelling, or list your partners.",
      "NOT_FOUND",
    );
  }

  /** A new partner is stored by the operations of `changes`. */
  findOrAdd(name: string): Partner {
    if (NUMBERED.test(name)) return this.resolve(name);
    return (
      this.find(name) ??
      this.change({ reference: this.referenceOf(name), number: this.byReference.size + 1, name, contact: "" })
    );
  }

  change(partner: Partner): Partner {
    const changed = { ...partner, name: tidyName(partner.name) };
    this.keep(changed);
    this.unsaved.set(bytesToHex(changed.reference), changed);
    return changed;
  }

  /** The operations that store the changed partners, and share the key with colleagues who lack it. */
  async changes(): Promise<readonly Op[]> {
    if (this.unsaved.size === 0) return [];
    const key = this.requireKey();
    const all = await Promise.all([...this.unsaved.values()].map((it) => encryptPartner(key, it)));
    const sharing = await this.sharing();
    return batchesOf(all, PARTNERS_PER_OPERATION_MAX).map((partners, at) => ({
      ...sharing,
      partners,
      copies: at === 0 ? sharing.copies : [],
    }));
  }

  /** Submits `changes` as steps of their own, for more partners than one transaction holds. */
  async save(run: Run): Promise<void> {
    const name = storageName([...this.unsaved.keys()]);
    for (const [at, change] of (await this.changes()).entries()) {
      await run.submit(`partners ${name} ${at}`, () => change);
    }
  }

  /** The operation that gives the key to the caller, and to `people` or else its colleagues. */
  async sharing(people?: readonly Id<"acct">[]) {
    const client = this.client;
    const listKey = this.requireKey();
    const company = await client.me();
    const fingerprint = derive(listKey, "fingerprint");
    const binding = { chainId: client.chainId, registrant: company, digest: fingerprint };

    // The key of a new list is not on the ledger yet.
    await keepKey(client, listKey);

    // A sign-on user reads through the server, and may be unable to list it as a colleague.
    const server = await client.options.partnerKey?.(newEncryptionKeyPair().publicKey);
    const found: Uint8Array[] = [server?.serverKey ?? (await client.publicKey())];
    for (const person of people ?? (await colleagues(client))) {
      found.push(...(await signingKeysOf(client, person)));
    }

    const wanted = [...new Map(found.map((key) => [bytesToHex(key), { company, key }])).values()];
    const stored = await client.getMany(partnerKeys, wanted);
    const copies = wanted
      .map(({ key }) => ({
        key,
        encrypted: encryptReleasedKey(listKey, binding, recipientOfSigningKey(key)),
      }))
      .filter((it, at) => !equalBytes(it.encrypted, stored[at] ?? new Uint8Array()))
      .slice(0, PARTNER_KEY_COPIES_MAX);
    return { kind: "partner.record", fingerprint, partners: [], copies } as const;
  }

  private keep(partner: Partner): void {
    this.byReference.set(bytesToHex(partner.reference), partner);
    // OP-2: staff can add entries freely, so a later one must not take over a name.
    const name = partner.name.toLowerCase();
    const first = this.byName.get(name);
    if (first === undefined || partner.number <= first.number) this.byName.set(name, partner);
  }

  /** Two colleagues who add the same name at once get the same partner. */
  private referenceOf(name: string): Digest {
    return derive(this.requireKey(), `name ${tidyName(name).toLowerCase()}`);
  }

  private requireKey(): EncryptionKeyPair {
    if (this.key !== undefined) return this.key;
    throw new InputError(
      "your key cannot decrypt the names of your company's outside partners",
      'Ask the company to share its list with you, or name a partner by its number, as in "Partner 3".',
    );
  }
}

/** Finds or creates a partner. Submit `ops` before the operation that names it. */
export async function partnerNamed(client: TaskClient, name: string | undefined) {
  if (name === undefined) return { reference: undefined, name: "", notes: [], ops: [] };
  const list = await PartnerList.read(client);
  const notes = list.find(name) ? [] : [`This adds ${name} to your partners outside the network.`];
  const { reference } = list.findOrAdd(name);
  return { reference, name: list.describe(reference), notes, ops: await list.changes() };
}

export async function describePartner(client: TaskClient, reference: Digest): Promise<string> {
  return (await PartnerList.read(client, reference)).describe(reference);
}

/** Gives new staff the key, if the company has a list and appoints them itself. */
export async function sharePartnersWith(client: TaskClient, run: Run, person: Id<"acct">): Promise<void> {
  if (client.options.for !== undefined) return;
  const list = await PartnerList.read(client);
  if (list.all.length === 0 || list.isLocked) return;
  const sharing = await list.sharing([person]);
  if (sharing.copies.length > 0) await run.submit("share partners", () => sharing);
}
