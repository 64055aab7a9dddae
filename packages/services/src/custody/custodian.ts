/**
 * N-193: releases this node's share of a file's key for a request that the ledger accepted.
 *
 * The client that registers an encrypted file can split its key into shares, one for each custodian. A custodian is the
 * operator of a validator. The ledger stores each share, encrypted to its custodian's key. To read the file, a
 * participant sends a transaction that creates a request, which has a recipient key and an expiry time. Each custodian
 * then decrypts its share and encrypts it to the recipient, who combines enough shares to get the file's key.
 *
 * The ledger decided who may read the file when it accepted the request, and this code does not decide that again. It
 * does not identify the caller either. Only the holder of the recipient key can use a response, so any node may relay
 * one (`share-relay.ts`).
 *
 * A released share cannot be taken back. What must stay true:
 * - The request is final. The state is read first and finality is awaited afterwards, so the wait covers everything
 *   that was read. In the other order, a block that is not final could supply the request.
 * - The request has not expired, by the consensus time or by this host's clock. With the consensus time alone, a node
 *   that is cut off from the network would serve an old request forever.
 * - A share is bound to its chain, registrant and digest. Otherwise anyone could copy another file's encrypted shares
 *   into a record of their own, and request them.
 * - The cache is consulted only after all checks, so it never extends a request's life.
 */

import type { ShareResponse } from "@touchmark/api";
import { decryptShare, type EncryptionKeyPair, respondWith } from "@touchmark/client/files";
import { bytesToKey, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { fileCustody, fileRequests, files, type StateView } from "@touchmark/state";

export interface CustodianOptions {
  readonly chainId: string;
  /** All keys that this node has had, because a share stays encrypted to the key of its time. */
  readonly keys: readonly EncryptionKeyPair[];
  /** The latest executed state, which may not be final yet. */
  readonly state: StateView;
  /** Resolves to true once everything that `state` shows now is final, or to false after a timeout. */
  whenFinal(): Promise<boolean>;
  /** The later of the consensus time and this host's clock. A lagging node's consensus time is in the past. */
  now(): Nanos;
}

/** Repeating a request is free, so responses are cached. A new one costs the requester a transaction. */
const CACHED_RESPONSES_MAX = 4_096;

export class Custodian {
  private readonly options: CustodianOptions;
  private readonly responses = new Map<string, Promise<ShareResponse | undefined>>();

  constructor(options: CustodianOptions) {
    this.options = options;
  }

  /**
   * Returns the custodian's share of the file's key, encrypted to the request's recipient. Returns undefined if the
   * request is unknown, not final or expired, or if this node lacks the custodian's key.
   */
  async respond(id: Id<"freq">, custodian: Id<"acct">): Promise<ShareResponse | undefined> {
    const { chainId, keys, state, whenFinal, now } = this.options;
    const request = state.get(fileRequests, id);
    if (request === undefined) return undefined;

    const file = state.get(files, request.file);
    const custody = state.get(fileCustody, request.file);
    const share = custody?.shares.find((it) => equalBytes(it.custodian, custodian));
    const key = share && keys.find((it) => equalBytes(it.publicKey, share.key));
    if (file === undefined || share === undefined || key === undefined) return undefined;

    // F-11: a request for the previous bytes must not open the new ones.
    if (request.at < file.registeredAt) return undefined;
    if (!(await whenFinal()) || now() > request.until) return undefined;

    const binding = { chainId, registrant: file.registrant, digest: file.digest };
    const release = { binding, share, recipient: request.recipient };
    return await this.cached(
      [id, share.key, share.digest, share.encrypted].map(bytesToKey).join(),
      async () => respondWith(key, release, await decryptShare(key, binding, share)),
    );
  }

  private cached(name: string, make: () => Promise<ShareResponse | undefined>) {
    const response = this.responses.getOrInsertComputed(name, make);
    const oldest =
      this.responses.size > CACHED_RESPONSES_MAX ? this.responses.keys().next().value : undefined;
    if (oldest !== undefined) this.responses.delete(oldest);
    return response;
  }
}
