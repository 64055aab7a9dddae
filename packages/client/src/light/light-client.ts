import { isValidatorKey, type SetChange } from "@touchmark/consensus";
import {
  decode,
  Epoch,
  encode,
  equalBytes,
  fromJson,
  type Hasher,
  isRegistrableKey,
  isRejection,
  portableHasher,
  portableVerifier,
} from "@touchmark/core";
import { genesisSchema, initialStateOf, type Keyspace, storeKey } from "@touchmark/state";
import type { ProofResponse, SetChangesResponse } from "../api-schemas.ts";
import { ClientError } from "../errors.ts";
import { type LightCrypto, TrustedSet, type TrustPoint } from "./trusted-set.ts";

/** The part of `Api` that a light client uses. */
export interface LightSource {
  readonly url: string;
  setChanges(from: Epoch): Promise<SetChangesResponse>;
  proof(key: Uint8Array): Promise<ProofResponse>;
}

/** A verified entry of a final state. */
export interface Proven<V> {
  /** Undefined if the entry is proven not to exist. */
  readonly value: V | undefined;
  readonly height: number;
}

export const PORTABLE_CRYPTO: LightCrypto = { hasher: portableHasher, verifier: portableVerifier };

/** Stops a malicious node from serving validator set changes forever. */
const CHANGES_MAX = 100_000;

/** L-20: derives the initial trust point from parsed genesis.json. */
export function trustGenesis(json: unknown, crypto: LightCrypto = PORTABLE_CRYPTO): TrustPoint {
  const genesis = fromJson(genesisSchema, json);
  if (isRejection(genesis)) throw new ClientError("GENESIS_INVALID", "genesis", `${genesis}`);
  const start = initialStateOf({ ...crypto, isRegistrableKey }, encode(genesisSchema, genesis));
  if (isRejection(start)) throw new ClientError("GENESIS_INVALID", "genesis", `${start}`);
  return { chainId: start.chainId, epoch: Epoch.of(0), validators: start.validators.filter(isValidatorKey) };
}

/** N-87: reads verified state through an untrusted node. */
export class LightClient {
  private readonly source: LightSource;
  private readonly hasher: Hasher;
  private readonly set: TrustedSet;

  constructor(source: LightSource, trusted: TrustPoint, crypto: LightCrypto = PORTABLE_CRYPTO) {
    this.source = source;
    this.hasher = crypto.hasher;
    this.set = new TrustedSet(trusted, crypto);
  }

  /** Save this and pass it to a later `LightClient`, to avoid verifying old set changes again. */
  get trusted(): TrustPoint {
    return this.set.trusted;
  }

  /** The context needed to compute this chain's digests. */
  get chain(): { readonly chainId: string; readonly hasher: Hasher } {
    return { chainId: this.trusted.chainId, hasher: this.hasher };
  }

  /** Follows all validator set changes up to the present. */
  async followSet(): Promise<void> {
    for (let count = 0; count < CHANGES_MAX; ) {
      const { items } = await this.source.setChanges(this.trusted.epoch);
      if (items.length === 0) return;
      for (const change of items) this.follow(change);
      count += items.length;
    }
    throw this.unproven("too many validator set changes");
  }

  /** Reads and verifies one state entry. Throws UNPROVEN if the proof does not verify. */
  async read<K, V>(space: Keyspace<K, V>, key: K): Promise<Proven<V>> {
    const { value: bytes, height } = await this.readEntry(storeKey(space, key));
    if (bytes === undefined) return { value: undefined, height };
    const value = decode(space.value, bytes);
    if (isRejection(value))
      throw this.unproven(
        `cannot decode a ${space.name} entry (${value}); this client may be older than the chain`,
      );
    return { value, height };
  }

  /** Like `read`, but takes an encoded key and returns the encoded value. */
  async readEntry(key: Uint8Array): Promise<Proven<Uint8Array>> {
    const response = await this.source.proof(key);
    if (!equalBytes(response.key, key)) throw this.unproven("got the proof of a different entry");
    // The validator set may have changed since the trusted epoch.
    if (response.finality.epoch > this.trusted.epoch) await this.followSet();
    const verified = this.set.verifyEntry(response);
    if (isRejection(verified)) throw this.unproven(`${verified}`);
    return { value: response.value, height: response.height };
  }

  private follow(change: SetChange): void {
    const followed = this.set.follow(change);
    if (isRejection(followed)) throw this.unproven(`${followed}`);
  }

  private unproven(detail: string): ClientError {
    return new ClientError("UNPROVEN", this.source.url, detail);
  }
}
