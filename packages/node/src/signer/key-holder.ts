import { batchDigest, type Chain, messageDigest, type WalEntry } from "@touchmark/consensus";
import { equalBytes, type Hasher, type SecretKey, type Signer } from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import type { WalPort } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { RemoteSigner } from "./remote-signer.ts";

/** Access to the validator key, which is either local or held by a remote signer (N-102). */
export interface KeyHolder {
  readonly signer: Signer;
  /** Use this hasher for anything you will sign. It keeps its last input, which a remote signer needs. */
  readonly hasher: Hasher;
  /**
   * P-7: Wraps the WAL so that a message is sent only after the remote signer has also persisted it. With a
   * local key, returns the WAL unchanged.
   */
  guard(wal: WalPort): WalPort;
  /** Signs the WAL's messages again at startup, so that a remote signer has a record of them. */
  signAgain(chain: Chain, records: readonly WalEntry[]): void;
  close(): Promise<void>;
}

export async function openKeyHolder(validatorKey: SecretKey | undefined, socket: string): Promise<KeyHolder> {
  if (validatorKey !== undefined) {
    return {
      signer: nativeSigner(validatorKey),
      hasher: nativeHasher,
      guard: (wal) => wal,
      signAgain: () => undefined,
      close: () => Promise.resolve(),
    };
  }
  const signer = await RemoteSigner.open(socket);
  return {
    signer,
    hasher: signer.hasher,
    guard: (wal) => signer.guard(wal),
    signAgain: (chain, records) => signAgain(signer, chain, records),
    close: () => signer.close(),
  };
}

/**
 * A signer that crashed may not have persisted the last messages in the node's WAL, which the node is about
 * to resend. Signing them again gets them persisted, and detects a WAL that conflicts with the signer.
 */
function signAgain(signer: Signer, chain: Chain, records: readonly WalEntry[]): void {
  for (const record of records) {
    if (record.kind === "sent") signer.sign(messageDigest(chain, record.message));
    // Copy the batch so that its cached digest is not used. The remote signer is sent the bytes that were
    // hashed last, so the batch must really be hashed here.
    else if (record.kind === "batch" && equalBytes(record.batch.lane, signer.publicKey))
      signer.sign(batchDigest(chain, { ...record.batch }));
  }
}

/**
 * N-102: Calls `sign`, but returns undefined instead of throwing if the remote signer is unavailable. Use
 * this only where the caller can skip the signature now and try again later.
 */
export function trySign(sign: () => Uint8Array): Uint8Array | undefined {
  try {
    return sign();
  } catch (error) {
    if (error instanceof NodeError) return undefined;
    throw error;
  }
}
