/**
 * N-421: where the followers are. Each follower signs one record of its addresses. Any node can relay a record,
 * but none can alter it.
 */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { isValidatorKey, type PeerKey, validatorKey } from "@touchmark/consensus";
import {
  assert,
  binary,
  bytesToKey,
  type Digest,
  decode,
  domainDigest,
  Epoch,
  encode,
  type Hasher,
  integer,
  isRejection,
  list,
  optional,
  type Rejection,
  reject,
  SIGNATURE_BYTES,
  type SignatureVerifier,
  type Signer,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { FOLLOWERS_MAX } from "@touchmark/engine";
import { ADDRESS_CHARS_MAX, ADDRESSES_MAX, isAddress } from "../config/config.ts";
import type { PeerAddress } from "../p2p/transport.ts";
import { trySign } from "../signer/key-holder.ts";

/** The request in which a node sends its own record and fetches the records that it lacks. */
export const DIRECTORY_REQUEST = "directory";

/** Allows for the node's own record, even if its state does not name it yet. */
const RECORDS_MAX = FOLLOWERS_MAX + 1;
const NO_EPOCH = Epoch.of(0);

const versionFields = {
  key: validatorKey,
  /** A newer record for the same key has a higher number. */
  number: integer(1, Number.MAX_SAFE_INTEGER),
} as const;
const recordFields = {
  ...versionFields,
  addresses: list(text(1, ADDRESS_CHARS_MAX), 0, ADDRESSES_MAX),
} as const;
const unsignedRecord = tuple({ ...recordFields, request: text(1, DIRECTORY_REQUEST.length) });
const recordSchema = tuple({ ...recordFields, signature: binary(SIGNATURE_BYTES) });
type DirectoryRecord = ValueOf<typeof recordSchema>;

export const directoryRecords = list(recordSchema, 0, RECORDS_MAX);
export const directoryRequest = tuple({
  own: optional(recordSchema),
  known: list(tuple(versionFields), 0, RECORDS_MAX),
});

export interface PeerDirectoryOptions {
  readonly chainId: string;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** Signs with the validator key. */
  readonly signer: Signer;
  /** The file in which records survive a restart. */
  readonly path: string;
  /** Whether the latest executed state names the key as a follower. */
  isPermitted(key: PeerKey): boolean;
  /** Milliseconds since the Unix epoch. */
  now(): number;
}

export class PeerDirectory {
  private readonly options: PeerDirectoryOptions;
  private readonly ownKey: PeerKey;
  private readonly records = new Map<string, DirectoryRecord>();
  private addresses: readonly string[] | undefined;
  private own: DirectoryRecord | undefined;
  /** The highest number of this node's key that it has seen, including those of earlier runs. */
  private ownNumber = 0;
  private isSaved = true;

  constructor(options: PeerDirectoryOptions) {
    const { publicKey } = options.signer;
    assert(isValidatorKey(publicKey), "a validator key must be an Ed25519 key");
    this.options = options;
    this.ownKey = publicKey;
  }

  /** Loads the saved records, so that a restart does not depend on the configured peers. */
  load(): void {
    try {
      this.merge(readFileSync(this.options.path));
    } catch {
      // No file yet. The records will come from peers.
    }
  }

  save(): void {
    if (this.isSaved) return;
    this.isSaved = true;
    const { path } = this.options;
    try {
      writeFileSync(`${path}.new`, encode(directoryRecords, [...this.records.values()]), { mode: 0o600 });
      renameSync(`${path}.new`, path);
    } catch {
      // Not fatal: the configured peers still work, and the WAL reports a failing disk (N-32).
    }
  }

  /** Sets this node's record. */
  announce(addresses: readonly string[]): void {
    this.addresses = addresses.slice(0, ADDRESSES_MAX);
    this.own = undefined;
  }

  /** The permitted followers whose addresses are known. */
  get followers(): readonly PeerAddress[] {
    return [...this.records.values()].flatMap(({ key, addresses }) =>
      addresses.length === 0 ? [] : [{ key, addresses }],
    );
  }

  /** Deletes the records of the followers that are no longer permitted. */
  prune(): void {
    for (const [name, { key }] of this.records) if (!this.options.isPermitted(key)) this.records.delete(name);
  }

  createRequest(): Uint8Array {
    const own = this.ownRecord();
    const known = [...this.records.values(), ...(own === undefined ? [] : [own])];
    return encode(directoryRequest, { own, known: known.map(({ key, number }) => ({ key, number })) });
  }

  /** Stores the requester's record, and returns the records that the requester lacks. */
  serve(body: Uint8Array): Uint8Array | Rejection<"DIRECTORY"> {
    const request = decode(directoryRequest, body);
    if (isRejection(request) || (request.own !== undefined && !this.store(request.own))) {
      return reject("DIRECTORY");
    }
    const known = new Map(request.known.map(({ key, number }) => [bytesToKey(key), number]));
    const own = this.ownRecord();
    const all = [...(own === undefined ? [] : [own]), ...this.records.values()];
    const newer = all.filter(({ key, number }) => number > (known.get(bytesToKey(key)) ?? 0));
    return encode(directoryRecords, newer);
  }

  /** Stores the records of a response. Returns false if it is invalid, which an honest peer's never is. */
  merge(bytes: Uint8Array): boolean {
    const records = decode(directoryRecords, bytes);
    if (isRejection(records)) return false;
    // Each further version of one record would cost the consensus thread a signature check and an update.
    const isDistinct = new Set(records.map((it) => bytesToKey(it.key))).size === records.length;
    return isDistinct && records.every((it) => this.store(it));
  }

  private store(record: DirectoryRecord): boolean {
    const name = bytesToKey(record.key);
    const isOwn = name === bytesToKey(this.ownKey);
    const known = isOwn ? this.ownNumber : this.records.get(name)?.number;
    if (record.number <= (known ?? 0) || !(isOwn || this.options.isPermitted(record.key))) return true;
    if (!this.isValid(record)) return false;

    if (isOwn) {
      // The clock was ahead in an earlier run. The next record supersedes that run's record.
      this.ownNumber = record.number;
      this.own = undefined;
      return true;
    }

    this.records.set(name, record);
    this.isSaved = false;
    return true;
  }

  /** Numbered by the clock, so that each run's record supersedes the previous one without stored state. */
  private ownRecord(): DirectoryRecord | undefined {
    if (this.own !== undefined || this.addresses === undefined) return this.own;
    const { signer, now } = this.options;
    const record = {
      key: this.ownKey,
      number: Math.max(now(), this.ownNumber + 1),
      addresses: this.addresses,
    };
    const signature = trySign(() => signer.sign(this.digestOf(record)));
    // N-102: the signer is unavailable. The next exchange tries again.
    if (signature === undefined) return undefined;
    this.ownNumber = record.number;
    this.own = { ...record, signature };
    return this.own;
  }

  private isValid(record: DirectoryRecord): boolean {
    const { key: publicKey, signature, addresses } = record;
    if (!addresses.every(isAddress)) return false;
    const message = this.digestOf(record);
    return this.options.verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
  }

  /** Shares its type with N-63, which remote signers already allow. The field counts tell the two apart. */
  private digestOf({ key, number, addresses }: Omit<DirectoryRecord, "signature">): Digest {
    const { hasher, chainId } = this.options;
    const fields = encode(unsignedRecord, { key, number, addresses, request: DIRECTORY_REQUEST });
    return domainDigest(hasher, { type: "address", chainId, epoch: NO_EPOCH }, fields);
  }
}
