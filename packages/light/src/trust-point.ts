/** N-86, N-157: what a light client trusts, and what it remembers between runs. */

import { finalityCertificate, VALIDATORS_MAX, validatorKey } from "@touchmark/consensus";
import {
  Duration,
  digestSchema,
  Epoch,
  fromJson,
  integer,
  isRejection,
  list,
  Nanos,
  optional,
  text,
  toJson,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { ClientError } from "./errors.ts";

export const WITNESSES_MAX = 16;
const URL_BYTES_MAX = 512;
const FORKS_MAX = 16;

/** Nodes of distinct organisations, and how many of them must report the same validator set. */
export const witnesses = tuple({
  urls: list(text(1, URL_BYTES_MAX), 1, WITNESSES_MAX),
  quorum: integer(1, WITNESSES_MAX),
});
export type Witnesses = ValueOf<typeof witnesses>;

const setFields = {
  /** The set's first epoch. */
  epoch: Epoch.schema,
  /** Public keys in ascending order. */
  validators: list(validatorKey, 1, VALIDATORS_MAX),
} as const;

/** The part of a trust point that the user supplies. Anyone who can alter it can deceive the client. */
export const trustPoint = tuple({
  chainId: text(1, 64),
  ...setFields,
  /** The set is trusted for `period` after `confirmedAt`. Absent if the caller knows that the set is current. */
  expiry: trailing(tuple({ confirmedAt: Nanos.schema, period: Duration.schema })),
  witnesses: trailing(witnesses),
  /** K-6: the fingerprints of the recovery manifests that are accepted without a quorum. */
  forks: trailing(list(digestSchema, 1, FORKS_MAX)),
  /** N-163: the set that the client trusted first, if `validators` is a later one. */
  firstSet: trailing(tuple(setFields)),
});

/** What a client has verified so far. */
export const trustState = tuple({
  ...setFields,
  /** When the set was last known to be current. */
  confirmedAt: Nanos.schema,
  /** When the witnesses or a checkpoint last confirmed the set. */
  witnessedAt: optional(Nanos.schema),
  /** The highest certificate verified. */
  latest: optional(finalityCertificate),
  /** Two certificates of the set that contradict each other. The client then verifies nothing more. */
  conflict: optional(list(finalityCertificate, 2, 2)),
});
export type TrustState = ValueOf<typeof trustState>;

export type EpochSet = Pick<TrustState, "epoch" | "validators">;

/** A validator set that is known to have been current at `confirmedAt`. */
export type Checkpoint = Pick<TrustState, keyof EpochSet | "confirmedAt">;

/** Keeps one chain's state between clients and runs. Anyone who can alter it can deceive the client. */
export interface TrustStore {
  load(): TrustState | undefined;
  save(state: TrustState): void;
}

export interface TrustPoint extends ValueOf<typeof trustPoint> {
  /** A newer set in the store takes precedence over `validators`. */
  readonly store?: TrustStore | undefined;
  /** Renews expired trust from a source that the caller has verified, such as a channel's anchor. */
  readonly readCheckpoint?: (() => Promise<Checkpoint | undefined>) | undefined;
}

/** Shares what clients have verified for the life of the process. */
export function memoryTrustStore(initial?: TrustState): TrustStore {
  let saved = initial;
  return {
    load: () => saved,
    save(state) {
      saved = state;
    },
  };
}

/** Gives the trust point a store if it has none, so that the clients of several nodes trust the same set. */
export function withSharedStore(point: TrustPoint): TrustPoint {
  return { ...point, store: point.store ?? memoryTrustStore() };
}

export interface TrustStorage {
  /** Identifies the storage in an error, such as a file's path. */
  readonly name: string;
  read(): string | undefined;
  /** Replaces the text atomically. If the storage is read-only and ignores this, the state stays in memory. */
  write(text: string): void;
}

/** Keeps the state as JSON in a storage that other processes may also write. */
export function jsonTrustStore(storage: TrustStorage): TrustStore {
  let lastRead: string | undefined;
  let state: TrustState | undefined;
  return {
    load() {
      const json = storage.read();
      if (json !== lastRead) state = json === undefined ? undefined : parseState(storage.name, json);
      lastRead = json;
      return state;
    },
    save(next) {
      storage.write(JSON.stringify(toJson(trustState, next)));
      state = next;
    },
  };
}

function parseState(name: string, json: string): TrustState {
  try {
    const state = fromJson(trustState, JSON.parse(json));
    if (!isRejection(state)) return state;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new ClientError("TRUST_STORE_DAMAGED", name);
}
