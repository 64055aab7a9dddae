import { randomBytes } from "node:crypto";
import { open, readFile, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { type Answer, countedDigest, type SealChip } from "@touchmark/client";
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

/**
 * N-89: a chip in a file, for tests, demos, and whoever builds a reader. It signs as the real ones do, with a counter and
 * a tamper bit; but a file can be copied, and the copy is the clone that a real chip is there to prevent.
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
const OWNER_ONLY = 0o600;
const UID_BYTES = 7;
const SEED_BYTES = 32;

const MESSAGES = {
  CHIP_FILE_EXISTS: "a chip file is there already, and is never overwritten: name another",
  CHIP_FILE_BUSY:
    "another program asks this chip just now; if none does, one has crashed: delete the file beside it that ends in .next",
  CHIP_FILE_FORMAT: "this is no chip file, or a damaged one",
  CHIP_FILE_IO: "the chip file can't be read or written",
} as const;

export class ChipFileError extends Error {
  override readonly name = "ChipFileError";
  readonly code: keyof typeof MESSAGES;

  constructor(code: keyof typeof MESSAGES, { at, cause }: { readonly at: string; readonly cause?: unknown }) {
    super(`${MESSAGES[code]}: ${at}`, { cause });
    this.code = code;
  }
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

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

function secretOf(path: string, { algorithm, secret }: ChipRecord): SecretKey {
  const bytes = hexToBytes(secret);
  if (bytes === undefined || !isSecretKey(algorithm, bytes))
    throw new ChipFileError("CHIP_FILE_FORMAT", { at: path });
  return toSecretKey(algorithm, bytes);
}

/** Makes the file, which nobody else can then, and writes what is to be in it by then. */
async function writeNew(path: string, recordOf: () => Promise<ChipRecord>): Promise<ChipRecord> {
  const handle = await open(path, "wx", OWNER_ONLY);
  try {
    const record = await recordOf();
    await handle.writeFile(`${JSON.stringify(record, undefined, 2)}\n`);
    await handle.sync();
    return record;
  } catch (error) {
    await rm(path);
    throw error;
  } finally {
    await handle.close();
  }
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(dirname(path), "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

async function readRecord(path: string): Promise<ChipRecord> {
  let text: string;
  try {
    text = await readFile(path, "utf8");
  } catch (cause) {
    throw new ChipFileError("CHIP_FILE_IO", { at: path, cause });
  }
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw new ChipFileError("CHIP_FILE_FORMAT", { at: path, cause });
  }
  if (!isChipRecord(parsed)) throw new ChipFileError("CHIP_FILE_FORMAT", { at: path });
  return parsed;
}

/** What went wrong with a file that was to be new; `taken` where it was there. */
function failureOf(cause: unknown, at: string, taken: "CHIP_FILE_EXISTS" | "CHIP_FILE_BUSY"): ChipFileError {
  if (cause instanceof ChipFileError) return cause;
  const isThere = cause instanceof Error && "code" in cause && cause.code === "EEXIST";
  return new ChipFileError(isThere ? taken : "CHIP_FILE_IO", { at, cause });
}

/** What `SealChip` of the client asks for. */
export class ChipFile {
  private readonly path: string;
  private readonly secret: SecretKey;
  private record: ChipRecord;

  private constructor(path: string, record: ChipRecord) {
    this.path = path;
    this.record = record;
    this.secret = secretOf(path, record);
  }

  /** A new chip, with a key and a UID that nobody has. */
  static async create(
    path: string,
    { profile, algorithm }: Pick<ChipRecord, "profile" | "algorithm">,
  ): Promise<ChipFile> {
    const { bytes } = secretKeyFromSeed(algorithm, randomBytes(SEED_BYTES));
    const names = { uid: bytesToHex(randomBytes(UID_BYTES)), secret: bytesToHex(bytes) };
    const record = {
      touchmarkChip: VERSION,
      profile,
      algorithm,
      ...names,
      counter: 0,
      isOpened: false,
    } as const;
    try {
      await writeNew(path, () => Promise.resolve(record));
      await syncDirectory(path);
    } catch (cause) {
      throw failureOf(cause, path, "CHIP_FILE_EXISTS");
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

  /** Somebody has opened it: it says so from now on, and nothing takes that back. */
  async tamper(): Promise<void> {
    await this.change((record) => ({ ...record, isOpened: true }));
  }

  /** The counter is on the disk before anybody sees the answer: so no number is ever shown twice. */
  async answer(chainId: string, digest: Uint8Array): Promise<Answer> {
    const signer = nativeSigner(this.secret);
    if (this.record.profile === "challenge") return { kind: "challenge", signature: signer.sign(digest) };
    const next = await this.change((record) => ({ ...record, counter: record.counter + 1 }));
    const { counter, isOpened: tampered } = next;
    const message = countedDigest({ chainId, hasher: portableHasher }, digest, { counter, tampered });
    return { kind: "counter", signature: signer.sign(message), counter, tampered };
  }

  /**
   * From what the file says now, and by one at a time: two that had read the same number would both show the next one, as
   * only clones do.
   */
  private async change(to: (record: ChipRecord) => ChipRecord): Promise<ChipRecord> {
    const next = `${this.path}.next`;
    try {
      this.record = await writeNew(next, async () => to(await readRecord(this.path)));
      await rename(next, this.path);
      await syncDirectory(this.path);
    } catch (cause) {
      throw failureOf(cause, this.path, "CHIP_FILE_BUSY");
    }
    return this.record;
  }
}
