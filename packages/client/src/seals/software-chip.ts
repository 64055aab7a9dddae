/**
 * N-89: a software chip, for tests, demos and developing chip readers. It signs like a seal's real chip, with a
 * response counter and a tamper flag. Unlike a real chip, it can be cloned by copying its record.
 */
import {
  bytesToHex,
  hexToBytes,
  isSecretKey,
  portableHasher,
  portableSigner,
  propertiesOf,
  type SignatureAlgorithm,
  secretKeyFromSeed,
  toSecretKey,
} from "@touchmark/core";
import { SEED_BYTES } from "@touchmark/light";
import { type ChipResponse, counterDigest } from "@touchmark/state";
import { InputError } from "../errors.ts";
import type { ChipIdentity, SealChip } from "./seals.ts";

/** The contents of a chip file. */
export interface ChipRecord {
  readonly touchmarkChip: typeof VERSION;
  readonly profile: "challenge" | "counter";
  readonly algorithm: SignatureAlgorithm;
  readonly uid: string;
  readonly secret: string;
  readonly counter: number;
  readonly isOpened: boolean;
}

export type ChipType = Pick<ChipRecord, "profile" | "algorithm">;

/** Only a chip with a counter reveals cloning and tampering. */
export const DEFAULT_CHIP_TYPE: ChipType = { profile: "counter", algorithm: "p256" };

/**
 * Applies a change to the stored record under a lock, and resolves once the result is durable. Without the lock,
 * two readers could report the same counter value, which the ledger treats as evidence of a cloned chip.
 */
export type UpdateChip = (change: (record: ChipRecord) => ChipRecord) => Promise<ChipRecord>;

const VERSION = 1;
const UID_BYTES = 7;
const FIELD_COUNT = 7;

function randomBytes(length: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(length));
}

/** A chip with a random key and UID. */
export function newChipRecord({ profile, algorithm }: ChipType): ChipRecord {
  const secret = bytesToHex(secretKeyFromSeed(algorithm, randomBytes(SEED_BYTES)).bytes);
  const uid = bytesToHex(randomBytes(UID_BYTES));
  return { touchmarkChip: VERSION, profile, algorithm, uid, secret, counter: 0, isOpened: false };
}

function bytesOf(hex: unknown): Uint8Array {
  return (typeof hex === "string" ? hexToBytes(hex) : undefined) ?? new Uint8Array();
}

function isChipRecord(value: unknown): value is ChipRecord {
  const fields = propertiesOf(value);
  const { touchmarkChip, profile, algorithm, uid, secret, counter, isOpened } = fields;
  return (
    Object.keys(fields).length === FIELD_COUNT &&
    touchmarkChip === VERSION &&
    (profile === "challenge" || profile === "counter") &&
    (algorithm === "ed25519" || algorithm === "p256") &&
    bytesOf(uid).length === UID_BYTES &&
    isSecretKey(algorithm, bytesOf(secret)) &&
    typeof counter === "number" &&
    Number.isSafeInteger(counter) &&
    counter >= 0 &&
    typeof isOpened === "boolean"
  );
}

/** Parses a chip file. Undefined for any other text. */
export function parseChipRecord(text: string): ChipRecord | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    return isChipRecord(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The record to keep when a chip file is loaded. `known` is the record that is stored under the same UID,
 * and `ledgerCounter` is the last counter that the ledger accepted from the seal.
 */
export function admitChipRecord(
  loaded: ChipRecord,
  known: ChipRecord | undefined,
  ledgerCounter: number,
): ChipRecord {
  const { uid, secret, profile, algorithm } = known ?? loaded;
  if (loaded.secret !== secret || loaded.profile !== profile || loaded.algorithm !== algorithm) {
    throw new InputError(
      `another chip with the UID ${uid} is already stored`,
      "One of the two is a fake. To use this file, delete the stored chip first.",
      "DUPLICATE",
    );
  }
  const counter = Math.max(loaded.counter, known?.counter ?? 0);
  if (profile === "counter" && counter < ledgerCounter) {
    throw new InputError(
      `chip ${uid} is an old copy: its counter is ${counter}, but the ledger has accepted ${ledgerCounter}`,
      "Another copy of this chip is in use, and scanning this one could mark the seal as cloned. Ask for the current file, and do not accept the item without it.",
      "NOT_GENUINE",
    );
  }
  return { ...loaded, counter, isOpened: loaded.isOpened || known?.isOpened === true };
}

function signerOf({ algorithm, secret }: ChipRecord) {
  return portableSigner(toSecretKey(algorithm, bytesOf(secret)));
}

export function chipIdentity(record: ChipRecord): ChipIdentity {
  const { uid, profile: kind, algorithm } = record;
  return { uid: bytesOf(uid), chip: { kind, algorithm, key: signerOf(record).publicKey } };
}

export class SoftwareChip implements SealChip {
  private readonly update: UpdateChip;
  private record: ChipRecord;

  constructor(record: ChipRecord, update: UpdateChip) {
    this.record = record;
    this.update = update;
  }

  get uid(): Uint8Array {
    return bytesOf(this.record.uid);
  }

  get chip(): SealChip["chip"] {
    return chipIdentity(this.record).chip;
  }

  get counter(): number {
    return this.record.counter;
  }

  get isOpened(): boolean {
    return this.record.isOpened;
  }

  /** Sets the tamper flag permanently. */
  async tamper(): Promise<void> {
    this.record = await this.update((record) => ({ ...record, isOpened: true }));
  }

  /** Signs a challenge. The new counter value is stored before the response is returned, so it is never reused. */
  async respond(chainId: string, digest: Uint8Array): Promise<ChipResponse> {
    const signer = signerOf(this.record);
    if (this.record.profile === "challenge") return { kind: "challenge", signature: signer.sign(digest) };
    this.record = await this.update((record) => ({ ...record, counter: record.counter + 1 }));
    const { counter, isOpened: tampered } = this.record;
    const message = counterDigest({ chainId, hasher: portableHasher }, digest, { counter, tampered });
    return { kind: "counter", signature: signer.sign(message), counter, tampered };
  }
}
