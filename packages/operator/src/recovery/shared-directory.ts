/**
 * K-4, K-5: the directory through which operators exchange statements, data and votes. Anyone may have written
 * its files, so invalid ones are reported and skipped. A file's name is derived from its content, so copies of
 * the directory can be merged.
 */
import { randomUUID } from "node:crypto";
import { lstatSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Chain,
  cutDigest,
  cut as cutSchema,
  EPOCH_END_ROUND,
  endorsementDigest,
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
  toJson,
  tuple,
  unpackList,
  type ValueOf,
  View,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { syncDirectoryOf } from "@touchmark/node/runtime/durable-file";
import { chainDigest, choice } from "@touchmark/state";

const signatureSchema = binary(SIGNATURE_BYTES);

const statementFields = {
  /** The retired key. It stops the statement from being replayed in a later recovery. */
  validator: validatorKey,
  recoveryKey: validatorKey,
  /** The validator key that replaces the retired one. */
  nextKey: validatorKey,
  /** K-1: the new key's endorsement of the recovery key. It also proves possession of the new key. */
  endorsement: signatureSchema,
  /** When the operator retired its key. */
  at: Nanos.schema,
  /** The highest committed block that the operator had executed. */
  height: Height.schema,
  /** P-11: the view of the operator's prepare certificate for the next height, whose block may be final. */
  preparedView: optional(View.schema),
  /** Whether the operator still has every vote that its validator signed. */
  hasWal: boolean,
} as const;
const statementBody = tuple(statementFields);
/** An operator's declaration that it has retired its validator key. */
const statement = tuple({ ...statementFields, signature: signatureSchema });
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

const NAME_DIGITS = 32;
const JSON_BYTES_MAX = 64 * 1024;
/** The largest file that Node can read at once. */
const DATA_BYTES_MAX = 2 ** 31 - 1;

export function statementDigest(chain: Chain, body: ValueOf<typeof statementBody>): Digest {
  return chainDigest(chain, "recovery-statement", encode(statementBody, body));
}

function isSigned(publicKey: Uint8Array, message: Digest, signature: Uint8Array): boolean {
  return nativeVerifier.verify({ algorithm: "ed25519", publicKey, message, signature });
}

/** Reading a pipe, or a link to a device, might never end. */
function readRegularFile(path: string, bytesMax: number): Buffer | undefined {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  return stats?.isFile() === true && stats.size <= bytesMax ? readFileSync(path) : undefined;
}

export class SharedDirectory {
  readonly path: string;
  private readonly chain: Chain;
  private readonly codec: WalCodec;
  /** The names of the files that were skipped, escaped for a terminal. */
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
        isSigned(it.recoveryKey, digest, it.signature) &&
        isSigned(it.nextKey, endorsementDigest(this.chain, it.recoveryKey), it.endorsement)
      );
    });
  }

  get ballots(): readonly Ballot[] {
    return this.readJson("vote", ballot, ({ phase, round, body, cut, recoveryKey, signature }) => {
      if ((cut?.recovery === undefined) !== (round === EPOCH_END_ROUND)) return false;
      if (cut !== undefined && !equalBytes(cutDigest(this.chain, body.epoch, cut), body.digest)) return false;
      return isSigned(recoveryKey, recoveryVoteDigest(this.chain, phase, round, body), signature);
    });
  }

  /** The records are decoded, but their signatures are not verified. Repeated records are returned once. */
  get data(): ChainData {
    const records = new Map<string, WalEntry>();
    const bodies = new Map<string, Uint8Array>();
    const nameOf = (bytes: Uint8Array) => bytesToHex(this.chain.hasher.sha256(bytes));
    const files = this.read("data", DATA_BYTES_MAX, (bytes) => {
      const [packedRecords, packedBodies] = (unpackList(bytes) ?? []).map(unpackList);
      const decoded = packedRecords && this.codec.decode(packedRecords, () => undefined);
      if (packedRecords === undefined || packedBodies === undefined || decoded === undefined) {
        return undefined;
      }
      return isRejection(decoded) ? undefined : { packedRecords, decoded, packedBodies };
    });
    for (const { packedRecords, decoded, packedBodies } of files) {
      for (const [i, record] of decoded.entries()) {
        if (record.kind !== "checkpoint") records.set(nameOf(packedRecords[i] ?? new Uint8Array()), record);
      }
      for (const body of packedBodies) bodies.set(nameOf(body), body);
    }
    return { records: [...records.values()], bodies: [...bodies.values()] };
  }

  addStatement(signed: Statement): void {
    this.writeJson("statement", statement, signed);
  }

  addBallot(signed: Ballot): void {
    this.writeJson("vote", ballot, signed);
  }

  addData({ records, bodies }: ChainData): void {
    const encoded = records.flatMap((it) => this.codec.encode(it).records);
    this.write("data", "bin", packList([packList(encoded), packList(bodies)]));
  }

  private readJson<T>(kind: string, schema: Schema<T>, isValid: (value: T) => boolean): readonly T[] {
    return this.read(kind, JSON_BYTES_MAX, (bytes) => {
      const value = fromJson(schema, JSON.parse(bytes.toString("utf8")));
      return !isRejection(value) && isValid(value) ? value : undefined;
    });
  }

  private read<T>(kind: string, bytesMax: number, parse: (bytes: Buffer) => T | undefined): readonly T[] {
    const names = readdirSync(this.path).filter((it) => it.startsWith(`${kind}-`));
    return names.sort().flatMap((name) => {
      try {
        const bytes = readRegularFile(join(this.path, name), bytesMax);
        const value = bytes && parse(bytes);
        if (value !== undefined) return [value];
      } catch {
        // An unreadable file must not stop the other operators' files from being used.
      }
      this.invalid.add(encodeURIComponent(name));
      return [];
    });
  }

  private writeJson<T>(kind: string, schema: Schema<T>, value: T): void {
    this.write(kind, "json", Buffer.from(`${JSON.stringify(toJson(schema, value), undefined, 1)}\n`));
  }

  private write(kind: string, extension: string, bytes: Uint8Array): void {
    const name = `${kind}-${bytesToHex(this.chain.hasher.sha256(bytes)).slice(0, NAME_DIGITS)}.${extension}`;
    const temporary = join(this.path, `.${randomUUID()}`);
    const path = join(this.path, name);
    if (readRegularFile(path, bytes.length)?.equals(bytes) === true) return;
    // An existing file could be a link to one of the operator's keys.
    writeFileSync(temporary, bytes, { flag: "wx", flush: true });
    renameSync(temporary, path);
    syncDirectoryOf(path);
  }
}
