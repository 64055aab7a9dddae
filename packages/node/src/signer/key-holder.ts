import {
  batchDigest,
  type Chain,
  cutDigest,
  finalDigest,
  newViewDigest,
  type SignedOnce,
  viewChangeDigest,
  voteDigest,
  type WalEntry,
} from "@touchmark/consensus";
import { type Digest, equalBytes, type Hasher, type SecretKey, type Signer } from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import type { WalPort } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { RemoteSigner } from "./remote-signer.ts";

/** Access to the validator key, which is either local or held by a remote signer (N-102). */
export interface KeyHolder {
  readonly signer: Signer;
  /** Everything that is signed must be hashed with this hasher. */
  readonly hasher: Hasher;
  guard(wal: WalPort): WalPort;
  /** Re-signs the messages in the WAL at startup. */
  resign(chain: Chain, records: readonly WalEntry[]): void;
  close(): Promise<void>;
}

export async function openKeyHolder(validatorKey: SecretKey | undefined, socket: string): Promise<KeyHolder> {
  if (validatorKey !== undefined) {
    return {
      signer: nativeSigner(validatorKey),
      hasher: nativeHasher,
      guard: (wal) => wal,
      resign: () => undefined,
      close: () => Promise.resolve(),
    };
  }
  const signer = await RemoteSigner.open(socket);
  return {
    signer,
    hasher: signer.hasher,
    guard: (wal) => signer.guard(wal),
    resign: (chain, records) => resign(signer, chain, records),
    close: () => signer.close(),
  };
}

/**
 * A signer that crashed may not have persisted the last messages in the node's WAL, which the node is about
 * to resend. Signing them again gets them persisted, and detects a WAL that conflicts with the signer.
 */
function resign(signer: Signer, chain: Chain, records: readonly WalEntry[]): void {
  for (const record of records) {
    if (record.kind === "sent") signer.sign(digestOf(chain, record.message));
    // Copy the batch to bypass the digest cache. The remote signer needs to see the payload being hashed.
    else if (record.kind === "batch" && equalBytes(record.batch.lane, signer.publicKey))
      signer.sign(batchDigest(chain, { ...record.batch }));
  }
}

function digestOf(chain: Chain, message: SignedOnce): Digest {
  switch (message.kind) {
    case "preprepare": {
      const { epoch, view, cut } = message;
      const at = { epoch, view, height: cut.height, digest: cutDigest(chain, epoch, cut) };
      return voteDigest(chain, "preprepare", at);
    }
    case "prepare":
    case "commit":
      return voteDigest(chain, message.kind, message);
    case "final":
      return finalDigest(chain, message);
    case "viewChange":
      return viewChangeDigest(chain, message);
    case "newView":
      return newViewDigest(chain, message);
  }
}

/** N-102: Returns undefined while the signer is unavailable. For signatures that can be retried later. */
export function trySign(sign: () => Uint8Array): Uint8Array | undefined {
  try {
    return sign();
  } catch (error) {
    if (error instanceof NodeError) return undefined;
    throw error;
  }
}
