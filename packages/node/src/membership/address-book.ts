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
import { signedOrNot } from "../signer/signed-or-not.ts";

/** L-19: members of the chain at one time, and the node itself. */
const RECORDS_MAX = 65;
const NO_EPOCH = Epoch.of(0);

const said = {
  key: validatorKey,
  /** A later record of a key has a higher one. */
  number: integer(1, Number.MAX_SAFE_INTEGER),
  addresses: list(text(1, ADDRESS_CHARS_MAX), 0, ADDRESSES_MAX),
} as const;
const saidSchema = tuple(said);
const recordSchema = tuple({ ...said, signature: binary(SIGNATURE_BYTES) });
type AddressRecord = ValueOf<typeof recordSchema>;
/** N-63: what two nodes tell one another. */
export const addressRecords = list(recordSchema, 0, RECORDS_MAX);

export interface AddressBookOptions {
  readonly chainId: string;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** The validator's key. */
  readonly signer: Signer;
  /** Where the records are kept over a restart. */
  readonly path: string;
  /** Whose records are of use here. */
  isMember(key: PeerKey): boolean;
}

/**
 * N-63: where each member of the chain is reached, as it says itself: signed with its validator's key, so that anybody
 * can pass it on and nobody can change it.
 */
export class AddressBook {
  private readonly options: AddressBookOptions;
  private readonly own: PeerKey;
  private readonly records = new Map<string, AddressRecord>();
  /** What this node says of itself since its start. */
  private announced: readonly string[] | undefined;

  constructor(options: AddressBookOptions) {
    const { publicKey } = options.signer;
    assert(isValidatorKey(publicKey), "a validator's key is an Ed25519 key");
    this.options = options;
    this.own = publicKey;
    this.learn(this.readFile());
  }

  /** As this node says it of itself; the same addresses again are no news. */
  announce(addresses: readonly string[]): void {
    const { signer } = this.options;
    const known = this.records.get(bytesToKey(this.own));
    const listed = addresses.slice(0, ADDRESSES_MAX);
    this.announced = listed;
    if (known !== undefined && known.addresses.join() === listed.join()) return;
    const record = { key: this.own, number: (known?.number ?? 0) + 1, addresses: listed };
    const signature = signedOrNot(() => signer.sign(this.digestOf(record)));
    // N-102: the signer is away; it is said at the next occasion.
    if (signature === undefined) return;
    this.records.set(bytesToKey(this.own), { ...record, signature });
    this.writeFile();
  }

  addressesOf(key: PeerKey): readonly string[] {
    return this.records.get(bytesToKey(key))?.addresses ?? [];
  }

  /** Those of members; whoever has left is forgotten. */
  toBytes(): Uint8Array {
    for (const [name, { key }] of this.records) {
      if (!this.isWanted(key)) this.records.delete(name);
    }
    return encode(addressRecords, [...this.records.values()]);
  }

  /**
   * Takes what is newer than what is known, and says whether anything was. What is wrong ends the reading: a correct
   * peer has judged all that it passes on.
   */
  learn(bytes: Uint8Array): boolean | Rejection<"ADDRESSES"> {
    const records = decode(addressRecords, bytes);
    if (isRejection(records)) return reject("ADDRESSES");
    let isNews = false;
    for (const record of records) {
      const known = this.records.get(bytesToKey(record.key));
      if (!this.isWanted(record.key) || (known !== undefined && record.number <= known.number)) continue;
      if (!this.isGood(record)) return reject("ADDRESSES");
      this.records.set(bytesToKey(record.key), record);
      isNews = true;
    }
    if (isNews) this.writeFile();
    // Whose home was lost begins at 1 again, and hears from the others what it has said before.
    if (this.announced !== undefined) this.announce(this.announced);
    return isNews;
  }

  private isWanted(key: PeerKey): boolean {
    return equalBytes(key, this.own) || this.options.isMember(key);
  }

  private isGood(record: AddressRecord): boolean {
    const { key: publicKey, signature, addresses } = record;
    if (!addresses.every(isAddress)) return false;
    const message = this.digestOf(record);
    return this.options.verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
  }

  private digestOf({ key, number, addresses }: Omit<AddressRecord, "signature">): Digest {
    const { hasher, chainId } = this.options;
    const fields = encode(saidSchema, { key, number, addresses });
    return domainDigest(hasher, { type: "address", chainId, epoch: NO_EPOCH }, fields);
  }

  private readFile(): Uint8Array {
    try {
      return readFileSync(this.options.path);
    } catch {
      // There is none yet; what it had is learnt again.
      return encode(addressRecords, []);
    }
  }

  private writeFile(): void {
    const { path } = this.options;
    const records = encode(addressRecords, [...this.records.values()]);
    try {
      writeFileSync(`${path}.new`, records, { mode: 0o600 });
      renameSync(`${path}.new`, path);
    } catch {
      // The configuration's addresses lead to the others again; a disk that fails is told by whoever needs it (N-32).
    }
  }
}
