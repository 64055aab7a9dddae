/**
 * K-4, K-5: the directory through which operators exchange statements, data and votes. Anyone may have written
 * its files, so invalid ones are reported and skipped. A file's name is derived from its content, so copies of
 * the directory can be merged.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Chain,
  cutDigest,
  cut as cutSchema,
  finalBody,
  recoveryVoteDigest,
  validatorKey,
  WalCodec,
  type WalEntry,
} from "@touchmark/consensus";
import {
  binary,
  boolean,
  bytesToHex,
  type Digest,
  encode,
  equalBytes,
  fromJson,
  Height,
  isRejection,
  Nanos,
  optional,
  packList,
  type Schema,
  SIGNATURE_BYTES,
  type Signer,
  toJson,
  tuple,
  unpackList,
  type ValueOf,
  View,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { chainDigest, choice } from "@touchmark/state";
import { syncDirectoryOf, syncPath } from "../runtime/durable-file.ts";

const signatureSchema = binary(SIGNATURE_BYTES);

const statementFields = {
  recoveryKey: validatorKey,
  /** The validator key that replaces the retired one. */
  nextKey: validatorKey,
  /** When the operator retired its key. */
  at: Nanos.schema,
  /** The highest block that the operator had executed. */
  height: Height.schema,
  /** Whether the operator still has every vote that its validator signed. */
  hasWal: boolean,
} as const;
const statementBody = tuple(statementFields);
/** An operator's declaration that it has retired its validator key. The new key also signs it. */
const statement = tuple({
  ...statementFields,
  signature: signatureSchema,
  nextKeySignature: signatureSchema,
});
export type Statement = ValueOf<typeof statement>;

const ballot = tuple({
  phase: choice(["prevote", "precommit"]),
  round: View.schema,
  body: finalBody,
  /** The recovery block's cut. Absent in a vote that only certifies the last block of an epoch. */
  cut: optional(cutSchema),
  recoveryKey: validatorKey,
  signature: signatureSchema,
});
export type Ballot = ValueOf<typeof ballot>;

/** Consensus records and transaction bodies from one node. */
export interface ChainData {
  readonly records: readonly WalEntry[];
  readonly bodies: readonly Uint8Array[];
}

const NAME_DIGITS = 16;

export function statementDigest(chain: Chain, body: ValueOf<typeof statementBody>): Digest {
  return chainDigest(chain, "recovery-statement", encode(statementBody, body));
}

function isSigned(publicKey: Uint8Array, message: Digest, signature: Uint8Array): boolean {
  return nativeVerifier.verify({ algorithm: "ed25519", publicKey, message, signature });
}

export class SharedDirectory {
  readonly path: string;
  private readonly chain: Chain;
  private readonly codec: WalCodec;
  /** The names of the files that were skipped. */
  readonly invalid = new Set<string>();

  constructor(path: string, chain: Chain) {
    this.path = path;
    this.chain = chain;
    this.codec = new WalCodec(chain);
    mkdirSync(path, { recursive: true });
  }

  get statements(): readonly Statement[] {
    return this.readJson("statement", statement, (it) => {
      const digest = statementDigest(this.chain, it);
      return (
        isSigned(it.recoveryKey, digest, it.signature) && isSigned(it.nextKey, digest, it.nextKeySignature)
      );
    });
  }

  get ballots(): readonly Ballot[] {
    return this.readJson("vote", ballot, ({ phase, round, body, cut, recoveryKey, signature }) => {
      if (cut !== undefined && !equalBytes(cutDigest(this.chain, body.epoch, cut), body.digest)) return false;
      return isSigned(recoveryKey, recoveryVoteDigest(this.chain, phase, round, body), signature);
    });
  }

  /** The records are decoded, but their signatures are not verified. Repeated records are returned once. */
  get data(): ChainData {
    const [records, bodies] = [new Map<string, WalEntry>(), new Map<string, Uint8Array>()];
    const nameOf = (bytes: Uint8Array) => bytesToHex(this.chain.hasher.sha256(bytes));
    const files = this.read("data", (bytes) => {
      const [packedRecords, packedBodies] = (unpackList(bytes) ?? []).map(unpackList);
      const decoded = packedRecords && this.codec.decode(packedRecords, () => undefined);
      if (packedRecords === undefined || packedBodies === undefined || decoded === undefined)
        return undefined;
      return isRejection(decoded) ? undefined : { packedRecords, decoded, packedBodies };
    });
    for (const { packedRecords, decoded, packedBodies } of files) {
      for (const [i, record] of decoded.entries())
        if (record.kind !== "checkpoint") records.set(nameOf(packedRecords[i] ?? new Uint8Array()), record);
      for (const body of packedBodies) bodies.set(nameOf(body), body);
    }
    return { records: [...records.values()], bodies: [...bodies.values()] };
  }

  addStatement(body: ValueOf<typeof statementBody>, recoveryKey: Signer, nextKey: Signer): void {
    const digest = statementDigest(this.chain, body);
    const signatures = { signature: recoveryKey.sign(digest), nextKeySignature: nextKey.sign(digest) };
    this.writeJson("statement", statement, { ...body, ...signatures });
  }

  addBallot(vote: Omit<Ballot, "signature">, recoveryKey: Signer): void {
    const digest = recoveryVoteDigest(this.chain, vote.phase, vote.round, vote.body);
    this.writeJson("vote", ballot, { ...vote, signature: recoveryKey.sign(digest) });
  }

  addData({ records, bodies }: ChainData): void {
    const encoded = records.flatMap((it) => this.codec.encode(it).records);
    this.write("data", "bin", packList([packList(encoded), packList(bodies)]));
  }

  private readJson<T>(kind: string, schema: Schema<T>, isValid: (value: T) => boolean): readonly T[] {
    return this.read(kind, (bytes) => {
      const value = fromJson(schema, JSON.parse(bytes.toString("utf8")));
      return !isRejection(value) && isValid(value) ? value : undefined;
    });
  }

  private read<T>(kind: string, parse: (bytes: Buffer) => T | undefined): readonly T[] {
    const names = readdirSync(this.path).filter((it) => it.startsWith(`${kind}-`));
    return names.sort().flatMap((name) => {
      try {
        const value = parse(readFileSync(join(this.path, name)));
        if (value !== undefined) return [value];
      } catch {
        // An unreadable file must not stop the other operators' files from being used.
      }
      this.invalid.add(name);
      return [];
    });
  }

  private writeJson<T>(kind: string, schema: Schema<T>, value: T): void {
    this.write(kind, "json", Buffer.from(`${JSON.stringify(toJson(schema, value), undefined, 1)}\n`));
  }

  private write(kind: string, extension: string, bytes: Uint8Array): void {
    const name = `${kind}-${bytesToHex(this.chain.hasher.sha256(bytes)).slice(0, NAME_DIGITS)}.${extension}`;
    const [temporary, path] = [join(this.path, `.${name}.${process.pid}`), join(this.path, name)];
    writeFileSync(temporary, bytes);
    syncPath(temporary);
    renameSync(temporary, path);
    syncDirectoryOf(path);
  }
}
