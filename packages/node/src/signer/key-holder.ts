import { batchDigest, type Chain, messageDigest, type WalEntry } from "@touchmark/consensus";
import { equalBytes, type Hasher, type Signer } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { KeyFileError, probeSigner } from "@touchmark/light/native";
import type { WalPort } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { isSignerAvailable, RemoteSigner } from "./remote-signer.ts";
import type { SignerEndpoint } from "./signer-endpoint.ts";

/** A key in a file or an HSM (N-570), or the remote signer that holds it (N-102). */
export type ValidatorKeySource = Signer | SignerEndpoint;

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
  /** Registers the callback for a lost connection to the remote signer. */
  onDisconnect(listener: (error: NodeError) => void): void;
  /** After a failure: whether a restarted node could sign. */
  isAvailable(): Promise<boolean>;
  close(): Promise<void>;
}

export async function openKeyHolder(source: ValidatorKeySource): Promise<KeyHolder> {
  if ("sign" in source) return localKeyHolder(source);
  const signer = await RemoteSigner.open(source);
  return {
    signer,
    hasher: signer.hasher,
    guard: (wal) => signer.guard(wal),
    signAgain: (chain, records) => signAgain(signer, chain, records),
    onDisconnect: (listener) => {
      signer.onDisconnect = listener;
      if (signer.failure !== undefined) listener(signer.failure);
    },
    isAvailable: () => isSignerAvailable(source),
    close: () => signer.close(),
  };
}

function localKeyHolder(key: Signer): KeyHolder {
  const sign = (digest: Uint8Array): Uint8Array => {
    try {
      return key.sign(digest);
    } catch (cause) {
      if (!(cause instanceof KeyFileError)) throw cause;
      throw new NodeError("HSM_FAILED", {
        at: cause.code,
        detail: `${cause.message}. ${cause.advice.slice(0, -1)}`,
        cause,
      });
    }
  };
  const signer: Signer = { algorithm: key.algorithm, publicKey: key.publicKey, sign };
  return {
    signer,
    hasher: nativeHasher,
    guard: (wal) => wal,
    signAgain: () => undefined,
    onDisconnect: () => undefined,
    isAvailable: () => Promise.resolve(trySign(() => probeSigner(signer)) !== undefined),
    close: () => Promise.resolve(),
  };
}

/**
 * A signer that crashed may not have persisted the last messages in the node's WAL, which the node is about
 * to resend. Signing them again gets them persisted, and detects a WAL that conflicts with the signer.
 */
function signAgain(signer: Signer, chain: Chain, records: readonly WalEntry[]): void {
  for (const record of records) {
    if (record.kind === "sent") {
      signer.sign(messageDigest(chain, record.message));
    }
    // Copy the batch so that its cached digest is not used. The remote signer is sent the bytes that were
    // hashed last, so the batch must really be hashed here.
    else if (record.kind === "batch" && equalBytes(record.batch.lane, signer.publicKey)) {
      signer.sign(batchDigest(chain, { ...record.batch }));
    }
  }
}

/**
 * N-102: Calls `sign`, but returns undefined instead of throwing if the signer or HSM is unavailable. Use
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
