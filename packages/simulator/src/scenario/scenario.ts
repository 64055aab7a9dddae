import type { Message } from "@touchmark/consensus";
import type { PropertyName } from "../checker/property.ts";
import { STORAGE_STAGES } from "../world/events.ts";
import type { HostTraits } from "../world/host.ts";
import type { SettingsChange } from "../world/model-state.ts";
import type { SimTime } from "../world/time.ts";
import type { SenderKind } from "../world/transactions.ts";
import type { PlannedSetChange } from "../world/world.ts";

/** Selects packets. An undefined field matches everything. */
export interface TrafficFilter {
  readonly kinds: ReadonlySet<string> | undefined;
  readonly from: ReadonlySet<number> | undefined;
  readonly to: ReadonlySet<number> | undefined;
  readonly height: number | undefined;
  readonly view: number | undefined;
}

/** The last rule that matches a packet decides what happens to it. */
export interface TrafficRule {
  readonly filter: TrafficFilter;
  readonly action: "drop" | "pass" | "hold" | { readonly delay: SimTime };
  /** The probability that the rule applies to a packet that it matches. */
  readonly share: number;
}

/** An exact value, or a minimum if `orMore` is set. */
export interface ExpectedNumber {
  readonly number: number;
  readonly orMore: boolean;
}

/** A condition on the hosts in `at`, or on all running correct hosts. */
export type Expectation = { readonly at: readonly number[] | undefined } & (
  | { readonly of: "height" | "final" | "view" | "epoch"; readonly expected: ExpectedNumber }
  | { readonly of: "delivered" | "undelivered" | "order"; readonly names: readonly string[] }
  | { readonly of: "evidence"; readonly against: number }
  | { readonly of: "no fork" | "no view change" | "no complaint" | "recoverable" }
);

/** How far a message has come. */
export const STAGES = ["signed", "sent", "received"] as const;
type Stage = (typeof STAGES)[number];

/** Y-1: how far a checkpoint has come. A host adopts one after a download or a restart. */
export const CHECKPOINT_STAGES = ["written", ...STORAGE_STAGES, "adopted"] as const;

/** The bounds of a duration that is drawn at random. */
export interface Range {
  readonly min: SimTime;
  readonly max: SimTime;
}

export type Step = { readonly line: number; readonly text: string } & (
  | { readonly kind: "run"; readonly length: SimTime }
  | {
      readonly kind: "submit";
      readonly names: readonly string[];
      readonly count: number;
      readonly to: readonly number[];
      readonly every: SimTime;
      readonly validFor: SimTime | undefined;
      readonly bytes: number;
      readonly sender: SenderKind;
      readonly isInvalid: boolean;
    }
  | {
      readonly kind: "wait";
      readonly filter: TrafficFilter;
      readonly stage: Stage;
      readonly within: SimTime;
    }
  | {
      readonly kind: "waitForCheckpoint";
      readonly hosts: readonly number[] | undefined;
      readonly stage: (typeof CHECKPOINT_STAGES)[number];
      readonly within: SimTime;
    }
  | { readonly kind: "ready"; readonly host: number; readonly to: readonly number[] }
  | { readonly kind: "traffic"; readonly rule: TrafficRule }
  | { readonly kind: "release"; readonly filter: TrafficFilter | undefined }
  | { readonly kind: "heal" }
  | { readonly kind: "crash" | "restart"; readonly hosts: readonly number[] }
  | {
      readonly kind: "slowExecution" | "slowDisk" | "slowHost";
      readonly hosts: readonly number[];
      readonly factor: number;
    }
  | { readonly kind: "wipe"; readonly host: number; readonly keptRecords: number }
  | { readonly kind: "recovery"; readonly heights: number; readonly idleFor: SimTime }
  | { readonly kind: "waitForDisk"; readonly host: number }
  | { readonly kind: "clock"; readonly host: number; readonly by: number }
  | {
      readonly kind: "propose";
      readonly host: number;
      readonly view: number;
      readonly height: number;
      readonly ofView: number;
      readonly to: readonly number[];
    }
  | { readonly kind: "expect"; readonly expectation: Expectation; readonly within: SimTime }
);

/** How a planted fault is detected: by a checker property, a halted replica or an unmet expectation. */
export type ViolationName = PropertyName | "halt" | "expectation";

export interface ExpectedFailure {
  readonly plantedFault: string;
  readonly violation: ViolationName;
}

/** A parsed `.scenario` file. */
export interface Scenario {
  readonly validators: number;
  readonly seed: number;
  readonly window: number | undefined;
  /** Each direction of each link draws its delay once. */
  readonly links: Range;
  readonly jitter: SimTime;
  readonly reorders: boolean;
  readonly duplicates: boolean;
  readonly encodes: boolean;
  readonly execution: Range;
  /** P-11: the hosts that do not execute speculatively, or report the result late. */
  readonly speculation: ReadonlyMap<number, HostTraits["speculation"]>;
  readonly disk: Range;
  readonly verification: Range;
  readonly clockOffsetMax: SimTime;
  /** Parameter overrides by name. Durations are in nanoseconds. */
  readonly params: ReadonlyMap<string, bigint | number>;
  /** The Byzantine hosts, each with the name of its adversary if it has one. */
  readonly byzantine: ReadonlyMap<number, string | undefined>;
  /** The keys that get a second host. These hosts are numbered last, in this order. */
  readonly twins: readonly number[];
  readonly joiners: number;
  readonly setChanges: readonly PlannedSetChange[];
  readonly settingsChanges: readonly SettingsChange[];
  readonly expectedFailures: readonly ExpectedFailure[];
  readonly steps: readonly Step[];
}

/** A `Record`, so that the compiler reports any message kind missing here. */
const MESSAGES: Readonly<Record<Message["kind"], true>> = {
  batch: true,
  preprepare: true,
  prepare: true,
  commit: true,
  final: true,
  viewChange: true,
  newView: true,
  complaint: true,
  evidence: true,
  offer: true,
  getBatches: true,
  getCut: true,
  cut: true,
  getBlock: true,
  block: true,
  finality: true,
  ping: true,
  pong: true,
  getSnapshot: true,
  snapshot: true,
  setChanges: true,
  getChunks: true,
  chunk: true,
  committed: true,
  custom: true,
};

/** The kinds that traffic rules accept: all consensus messages, plus transaction body traffic. */
export const TRAFFIC: readonly string[] = [...Object.keys(MESSAGES), "body", "getBody"];
