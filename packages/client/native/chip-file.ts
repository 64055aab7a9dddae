import { randomBytes } from "node:crypto";
import { readFile, rename } from "node:fs/promises";
import { type ChipResponse, counterDigest, type SealChip } from "@touchmark/client";
import {
  bytesToHex,
  hexToBytes,
  isSecretKey,
  portableHasher,
  type SecretKey,
  type SignatureAlgorithm,
  secretKeyFromSeed,
  toSecretKey,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { createJsonFile, errnoOf, isRecord, KeyFileError, syncParentDirectory } from "./files.ts";

/**
 * N-89: a software chip stored in a file, for tests, demos and developing chip readers. It signs like a
 * seal's real chip, with a response counter and a tamper flag. Unlike a real chip, it can be cloned by
 * copying the file.
 */
interface ChipRecord {
  readonly touchmarkChip: typeof VERSION;
  readonly profile: "challenge" | "counter";
  readonly algorithm: SignatureAlgorithm;
  readonly uid: string;
  readonly secret: string;
  readonly counter: number;
  readonly isOpened: boolean;
}

const VERSION = 1;
const UID_BYTES = 7;
const SEED_BYTES = 32;

function isChipRecord(value: unknown): value is ChipRecord {
  if (!isRecord(value) || Object.keys(value).length !== 7) return false;
  const { touchmarkChip, profile, algorithm, uid, secret, counter, isOpened } = value;
  return (
    touchmarkChip === VERSION &&
    (profile === "challenge" || profile === "counter") &&
    (algorithm === "ed25519" || algorithm === "p256") &&
    typeof uid === "string" &&
    hexToBytes(uid)?.length === UID_BYTES &&
    typeof secret === "string" &&
    typeof counter === "number" &&
    Number.isSafeInteger(counter) &&
    counter >= 0 &&
    typeof isOpened === "boolean"
  );
}

function parseSecret(path: string, { algorithm, secret }: ChipRecord): SecretKey {
  const bytes = hexToBytes(secret);
  if (bytes === undefined || !isSecretKey(algorithm, bytes))
    throw new KeyFileError("CHIP_FILE_FORMAT", { path });
  return toSecretKey(algorithm, bytes);
}

async function readRecord(path: string): Promise<ChipRecord> {
  let text: string;
  try {
    text = await readFile(path, "utf8");
  } catch (cause) {
    throw new KeyFileError("CHIP_FILE_IO", { path, cause });
  }
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw new KeyFileError("CHIP_FILE_FORMAT", { path, cause });
  }
  if (!isChipRecord(parsed)) throw new KeyFileError("CHIP_FILE_FORMAT", { path });
  return parsed;
}

/** Converts an error from creating a file. EEXIST becomes `existsCode`. */
function toChipFileError(
  cause: unknown,
  path: string,
  existsCode: "CHIP_FILE_EXISTS" | "CHIP_FILE_BUSY",
): KeyFileError {
  if (cause instanceof KeyFileError) return cause;
  return new KeyFileError(errnoOf(cause) === "EEXIST" ? existsCode : "CHIP_FILE_IO", { path, cause });
}

/** Implements `SealChip`. */
export class ChipFile {
  private readonly path: string;
  private readonly secret: SecretKey;
  private record: ChipRecord;

  private constructor(path: string, record: ChipRecord) {
    this.path = path;
    this.record = record;
    this.secret = parseSecret(path, record);
  }

  /** Creates a chip with a random key and UID. */
  static async create(
    path: string,
    { profile, algorithm }: Pick<ChipRecord, "profile" | "algorithm">,
  ): Promise<ChipFile> {
    const { bytes } = secretKeyFromSeed(algorithm, randomBytes(SEED_BYTES));
    const identity = { uid: bytesToHex(randomBytes(UID_BYTES)), secret: bytesToHex(bytes) };
    const record = {
      touchmarkChip: VERSION,
      profile,
      algorithm,
      ...identity,
      counter: 0,
      isOpened: false,
    } as const;
    try {
      await createJsonFile(path, () => record);
      await syncParentDirectory(path);
    } catch (cause) {
      throw toChipFileError(cause, path, "CHIP_FILE_EXISTS");
    }
    return new ChipFile(path, record);
  }

  static async open(path: string): Promise<ChipFile> {
    return new ChipFile(path, await readRecord(path));
  }

  get uid(): Uint8Array {
    return hexToBytes(this.record.uid) ?? new Uint8Array(UID_BYTES);
  }

  get chip(): SealChip["chip"] {
    const { profile: kind, algorithm } = this.record;
    return { kind, algorithm, key: nativeSigner(this.secret).publicKey };
  }

  get counter(): number {
    return this.record.counter;
  }

  get isOpened(): boolean {
    return this.record.isOpened;
  }

  /** Sets the tamper flag permanently. */
  async tamper(): Promise<void> {
    await this.update((record) => ({ ...record, isOpened: true }));
  }

  /**
   * Signs a challenge. The new counter value is written to disk before the response is returned, so it is
   * never reused.
   */
  async respond(chainId: string, digest: Uint8Array): Promise<ChipResponse> {
    const signer = nativeSigner(this.secret);
    if (this.record.profile === "challenge") return { kind: "challenge", signature: signer.sign(digest) };
    const next = await this.update((record) => ({ ...record, counter: record.counter + 1 }));
    const { counter, isOpened: tampered } = next;
    const message = counterDigest({ chainId, hasher: portableHasher }, digest, { counter, tampered });
    return { kind: "counter", signature: signer.sign(message), counter, tampered };
  }

  /**
   * Re-reads and updates the file under a lock. Without the lock, two processes could report the same counter
   * value, which the ledger treats as evidence of a cloned chip.
   */
  private async update(transform: (record: ChipRecord) => ChipRecord): Promise<ChipRecord> {
    const next = `${this.path}.next`;
    try {
      this.record = await createJsonFile(next, async () => transform(await readRecord(this.path)));
      await rename(next, this.path);
      await syncParentDirectory(this.path);
    } catch (cause) {
      throw toChipFileError(cause, this.path, "CHIP_FILE_BUSY");
    }
    return this.record;
  }
}
