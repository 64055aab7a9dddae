/** N-86, N-157: what a light client trusts, and what it remembers between runs. */
import { finalityCertificate, VALIDATORS_MAX, validatorKey } from "@touchmark/consensus";
import {
  Duration,
  digestSchema,
  Epoch,
  integer,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";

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
});

/** What a client has verified so far. */
export const trustState = tuple({
  ...setFields,
  /** When the set was last known to be current. */
  confirmedAt: Nanos.schema,
  /** The highest certificate verified. */
  latest: optional(finalityCertificate),
  /** Two certificates of the set that contradict each other. The client then verifies nothing more. */
  conflict: optional(list(finalityCertificate, 2, 2)),
});
export type TrustState = ValueOf<typeof trustState>;

/** Keeps one chain's state between clients and runs. Anyone who can alter it can deceive the client. */
export interface TrustStore {
  load(): TrustState | undefined;
  save(state: TrustState): void;
}

export interface TrustPoint extends ValueOf<typeof trustPoint> {
  /** A newer set in the store takes precedence over `validators`. */
  readonly store?: TrustStore | undefined;
}

/** Shares what clients have verified for the life of the process. */
export function memoryTrustStore(): TrustStore {
  let saved: TrustState | undefined;
  return {
    load: () => saved,
    save(state) {
      saved = state;
    },
  };
}
