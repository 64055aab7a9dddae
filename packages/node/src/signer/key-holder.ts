import {
  batchDigest,
  type Chain,
  cutDigest,
  finalDigest,
  type LogRecord,
  newViewDigest,
  type SignedOnce,
  viewChangeDigest,
  voteDigest,
} from "@touchmark/consensus";
import { type Digest, equalBytes, type Hasher, type Signer } from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import type { OpenedHome } from "../config/home.ts";
import type { LogPort } from "../consensus/ports.ts";
import { RemoteSigner } from "./remote-signer.ts";

/** Who has the validator's key: this process, or another one (N-102). */
export interface KeyHolder {
  readonly signer: Signer;
  /** By which everything is hashed that is signed. */
  readonly hasher: Hasher;
  guard(log: LogPort): LogPort;
  /** What the log says was signed, told again at each start. */
  recall(chain: Chain, records: readonly LogRecord[]): void;
  close(): Promise<void>;
}

export async function openKeyHolder({ config, validatorKey }: OpenedHome): Promise<KeyHolder> {
  if (validatorKey !== undefined) {
    return {
      signer: nativeSigner(validatorKey),
      hasher: nativeHasher,
      guard: (log) => log,
      recall: () => undefined,
      close: () => Promise.resolve(),
    };
  }
  const signer = await RemoteSigner.open(config["signer.socket"]);
  return {
    signer,
    hasher: signer.hasher,
    guard: (log) => signer.guard(log),
    recall: (chain, records) => recall(signer, chain, records),
    close: () => signer.close(),
  };
}

/**
 * A signer that was killed may not have bound the last of what this node has in its log, and will send again. Signed
 * once more, it is bound with the next thing that leaves; and a log that contradicts the signer is found out here.
 */
function recall(signer: Signer, chain: Chain, records: readonly LogRecord[]): void {
  for (const record of records) {
    if (record.kind === "sent") signer.sign(digestOf(chain, record.message));
    // A copy, since a batch's digest is remembered, and then nothing is hashed.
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
