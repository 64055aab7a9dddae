import type { Chain, Election, Genesis, Params, ValidatorKey } from "@touchmark/consensus";
import type { Duration, Nanos, SignatureVerifier } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";

/** The properties that must hold in every run, in reporting order: the most specific come first. */
export const PROPERTY_NAMES = [
  "agreement",
  "no-double-sign",
  "election",
  "message-validity",
  "voting",
  "lane-integrity",
  "ordering-linearizability",
  "ordering-linearizability-arrivals",
  "bounded-time",
  "inclusion",
  "lane-censorship",
  "at-most-once",
  "validity",
  "deterministic-order",
  "checkpoints",
  "evidence",
  "complaints",
  "progress",
  "idle-work",
] as const;

export type PropertyName = (typeof PROPERTY_NAMES)[number];

/** How quickly a cluster must recover after its faults are healed. */
export interface ProgressBound {
  /**
   * Maximum time until every host has delivered a transaction. It is measured from when the faults are
   * healed, or from when the cluster has accepted the transaction (`GuaranteedTransactions`) if that is
   * later.
   */
  readonly within: Duration;
  /** Maximum number of failed views between healing and the first new block. */
  readonly views: number;
  /** How far a correct host may trail the others at the end of the run. */
  readonly lag: Duration;
}

export interface RunSetup {
  readonly chain: Chain;
  readonly params: Params;
  readonly genesis: Genesis;
  /** All validator and joiner keys. A key is not correct if an adversary or two hosts run it. */
  readonly validators: readonly { readonly key: ValidatorKey; readonly correct: boolean }[];
  /** P-20: the election that the protocol declares for a ledger version. */
  readonly electionAt: (version: number) => Election;
  /** How many more views than f + 1 the election may need to reach a correct leader. None by default. */
  readonly extraViews?: number;
  /** Distinguishes signed batches from forged ones (S-5). */
  readonly verifier: SignatureVerifier;
  /** No faults occur after this time. Undefined disables the liveness check. */
  readonly healedAt: Nanos | undefined;
  /** The largest difference between a correct host's clock and simulated time. */
  readonly clockErrorMax: Duration;
  /** The maximum message delay after healing, if known. */
  readonly delayMax?: Duration;
  /** Defaults to `defaultProgress`. */
  readonly progress?: ProgressBound;
}

export interface RunEnd {
  readonly at: Nanos;
}

export interface Violation {
  readonly property: PropertyName;
  readonly detail: string;
}

export type RunEventOf<Kind extends RunEventKind> = Extract<RunEvent, { readonly kind: Kind }>;

/** A protocol property that is checked against the events of a run. */
export interface Property {
  readonly name: PropertyName;
  /** The event kinds passed to `observe`. `finish` reads everything else from the `RunLog`. */
  readonly kinds: readonly RunEventKind[];
  observe(event: RunEvent): void;
  /** Returns a description of each violation. */
  finish(end: RunEnd): readonly string[];
}

/** Creates a property that only inspects the `RunLog` at the end of the run. */
export function atEnd(name: PropertyName, finish: (end: RunEnd) => readonly string[]): Property {
  return { name, kinds: [], observe: () => undefined, finish };
}

/** Maximum violations reported per property. A failing run can violate one rule millions of times. */
export const DETAILS_MAX = 5;
