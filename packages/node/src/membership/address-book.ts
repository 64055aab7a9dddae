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
  equalBytes,
  type Hasher,
  integer,
  isRejection,
  list,
  type Rejection,
  reject,
  SIGNATURE_BYTES,
  type SignatureVerifier,
  type Signer,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { ADDRESS_CHARS_MAX, ADDRESSES_MAX, isAddress } from "../config/config.ts";
import { trySign } from "../signer/key-holder.ts";

/** L-19: the maximum number of members, plus this node. */
const RECORDS_MAX = 65;
const NO_EPOCH = Epoch.of(0);

const recordFields = {
  key: validatorKey,
  /** A newer record for the same key has a higher number. */
  number: integer(1, Number.MAX_SAFE_INTEGER),
  addresses: list(text(1, ADDRESS_CHARS_MAX), 0, ADDRESSES_MAX),
} as const;
const unsignedRecord = tuple(recordFields);
const recordSchema = tuple({ ...recordFields, signature: binary(SIGNATURE_BYTES) });
type AddressRecord = ValueOf<typeof recordSchema>;
/** N-63: the body of an address exchange, in both directions. */
export const addressRecords = list(recordSchema, 0, RECORDS_MAX);

export interface AddressBookOptions {
  readonly chainId: string;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** Signs with the validator key. */
  readonly signer: Signer;
  /** The file in which records survive a restart. */
  readonly path: string;
  /** Records of other keys are ignored. */
  isMember(key: PeerKey): boolean;
}

/**
 * N-63: the network addresses of the members. Each member signs its own record with its validator key, so any
 * node can relay a record but none can alter it.
 */
export class AddressBook {
  private readonly options: AddressBookOptions;
  private readonly ownKey: PeerKey;
  private readonly records = new Map<string, AddressRecord>();
  /** The addresses that this node has announced since startup. */
  private announced: readonly string[] | undefined;

  constructor(options: AddressBookOptions) {
    const { publicKey } = options.signer;
    assert(isValidatorKey(publicKey), "a validator key must be an Ed25519 key");
    this.options = options;
    this.ownKey = publicKey;
    this.merge(this.readFile());
  }

  /** Publishes this node's addresses. Does nothing if they are unchanged. */
  announce(addresses: readonly string[]): void {
    const { signer } = this.options;
    const known = this.records.get(bytesToKey(this.ownKey));
    const listed = addresses.slice(0, ADDRESSES_MAX);
    this.announced = listed;
    if (known !== undefined && known.addresses.join() === listed.join()) return;
    const record = { key: this.ownKey, number: (known?.number ?? 0) + 1, addresses: listed };
    const signature = trySign(() => signer.sign(this.digestOf(record)));
    // N-102: the signer is unavailable. The next exchange tries again.
    if (signature === undefined) return;
    this.records.set(bytesToKey(this.ownKey), { ...record, signature });
    this.writeFile();
  }

  addressesOf(key: PeerKey): readonly string[] {
    return this.records.get(bytesToKey(key))?.addresses ?? [];
  }

  /** Encodes the records of current members, and discards the others. */
  toBytes(): Uint8Array {
    for (const [name, { key }] of this.records) {
      if (!this.isRelevant(key)) this.records.delete(name);
    }
    return this.encodeRecords();
  }

  /** With the validators of a missed change (N-64) there can be too many. The ones added last are then kept. */
  private encodeRecords(): Uint8Array {
    return encode(addressRecords, [...this.records.values()].slice(-RECORDS_MAX));
  }

  /**
   * Stores the records that are newer than the known ones, and returns whether there were any. Returns a
   * rejection at the first invalid record, since an honest peer relays only records that it has verified.
   */
  merge(bytes: Uint8Array): boolean | Rejection<"ADDRESSES"> {
    const records = decode(addressRecords, bytes);
    if (isRejection(records)) return reject("ADDRESSES");
    let hasChanged = false;
    for (const record of records) {
      const known = this.records.get(bytesToKey(record.key));
      if (!this.isRelevant(record.key) || (known !== undefined && record.number <= known.number)) continue;
      if (!this.isValid(record)) return reject("ADDRESSES");
      this.records.set(bytesToKey(record.key), record);
      hasChanged = true;
    }
    if (hasChanged) this.writeFile();
    // A node that lost its data restarts its record numbers at 1. If a peer just sent its old record, publish
    // the current addresses with a higher number.
    if (this.announced !== undefined) this.announce(this.announced);
    return hasChanged;
  }

  private isRelevant(key: PeerKey): boolean {
    return equalBytes(key, this.ownKey) || this.options.isMember(key);
  }

  private isValid(record: AddressRecord): boolean {
    const { key: publicKey, signature, addresses } = record;
    if (!addresses.every(isAddress)) return false;
    const message = this.digestOf(record);
    return this.options.verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
  }

  private digestOf({ key, number, addresses }: Omit<AddressRecord, "signature">): Digest {
    const { hasher, chainId } = this.options;
    const fields = encode(unsignedRecord, { key, number, addresses });
    return domainDigest(hasher, { type: "address", chainId, epoch: NO_EPOCH }, fields);
  }

  private readFile(): Uint8Array {
    try {
      return readFileSync(this.options.path);
    } catch {
      // No file yet. The records will come from peers.
      return encode(addressRecords, []);
    }
  }

  private writeFile(): void {
    const { path } = this.options;
    const records = this.encodeRecords();
    try {
      writeFileSync(`${path}.new`, records, { mode: 0o600 });
      renameSync(`${path}.new`, path);
    } catch {
      // Not fatal: the configured peers still work, and the WAL reports a failing disk (N-32).
    }
  }
}
