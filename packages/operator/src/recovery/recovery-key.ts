/** K-1, K-4: an operator's offline recovery key, and the record of what it has signed. */
import { existsSync, readFileSync } from "node:fs";
import { readKeyFile } from "@touchmark/client/native";
import { isValidatorKey, NEW_VOTER, type RecoveryVoter, type ValidatorKey } from "@touchmark/consensus";
import {
  bytesToHex,
  type Digest,
  fromJson,
  isRejection,
  list,
  optional,
  type Signer,
  text,
  toJson,
  tuple,
  type ValueOf,
  View,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";
import { refused } from "./stopped-node.ts";

const hex = text(64, 64);
const RECOVERIES_MAX = 1_024;

/** One entry for each validator set that the recovery key has voted to replace, by the set's fingerprint. */
const signedVotes = list(
  tuple({
    set: hex,
    round: View.schema,
    prevote: optional(hex),
    lock: optional(tuple({ round: View.schema, manifest: hex })),
  }),
  0,
  RECOVERIES_MAX,
);

export class RecoveryKey {
  readonly signer: Signer;
  readonly publicKey: ValidatorKey;
  private readonly votesPath: string;

  private constructor(path: string, signer: Signer, publicKey: ValidatorKey) {
    this.signer = signer;
    this.publicKey = publicKey;
    this.votesPath = `${path}.votes`;
  }

  static async read(path: string, passphrase: () => Promise<string>): Promise<RecoveryKey> {
    const signer = nativeSigner(await readKeyFile(path, passphrase));
    if (!isValidatorKey(signer.publicKey)) throw refused("a recovery key must be an Ed25519 key.", path);
    return new RecoveryKey(path, signer, signer.publicKey);
  }

  voter(set: Digest): RecoveryVoter {
    return this.entries().find((it) => it.set === bytesToHex(set)) ?? NEW_VOTER;
  }

  /** Makes the state durable. Call it before publishing the votes. */
  save(set: Digest, { round, prevote, lock }: RecoveryVoter): void {
    const entry = {
      set: bytesToHex(set),
      round: View.of(round),
      prevote,
      lock: lock && { ...lock, round: View.of(lock.round) },
    };
    const entries = [...this.entries().filter((it) => it.set !== entry.set), entry];
    writePrivateFile(this.votesPath, `${JSON.stringify(toJson(signedVotes, entries))}\n`);
  }

  private entries(): ValueOf<typeof signedVotes> {
    if (!existsSync(this.votesPath)) return [];
    try {
      const entries = fromJson(signedVotes, JSON.parse(readFileSync(this.votesPath, "utf8")));
      if (!isRejection(entries)) return entries;
    } catch {
      // Reported below.
    }
    throw refused(
      "the record of this key's votes is damaged, so the key must not vote. Restore the file.",
      this.votesPath,
    );
  }
}
