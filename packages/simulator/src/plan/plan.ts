import { defaultParams, type Params } from "@touchmark/consensus";
import type { HostTraits } from "../world/host.ts";
import type { SettingsChange } from "../world/model-state.ts";
import type { Bias, LinkQuality } from "../world/network.ts";
import type { Hardware } from "../world/resources.ts";
import { MICROS, MILLIS, SECONDS, type SimTime, toSimTime } from "../world/time.ts";
import type { SenderKind } from "../world/transactions.ts";
import type { PlannedSetChange } from "../world/world.ts";

/** A scheduled change to hosts, clocks, disks or links. */
export type Fault = { readonly at: SimTime } & (
  | { readonly kind: "crash"; readonly hosts: readonly number[] }
  | { readonly kind: "restart"; readonly hosts: readonly number[] }
  /** Replaces the disk of a stopped host with an old copy that holds `keptRecords` WAL records. */
  | { readonly kind: "wipe"; readonly host: number; readonly keptRecords: number }
  /** Disconnects links in one direction. */
  | { readonly kind: "disconnect"; readonly from: readonly number[]; readonly to: readonly number[] }
  | { readonly kind: "reconnect"; readonly from: readonly number[]; readonly to: readonly number[] }
  | { readonly kind: "slowHost"; readonly host: number; readonly factor: number }
  | { readonly kind: "slowDisk"; readonly host: number; readonly factor: number }
  | { readonly kind: "slowExecution"; readonly host: number; readonly factor: number }
  | { readonly kind: "bias"; readonly bias: Bias }
  | { readonly kind: "unbias"; readonly bias: Bias }
  | { readonly kind: "clockJump"; readonly host: number; readonly by: number }
  /** Permanently repairs all faults. */
  | { readonly kind: "heal" }
);

function hostList(hosts: Iterable<number>): string {
  return [...hosts].join(",");
}

function biasToText({ traffic, from, to, factor, loss }: Bias): string {
  const kinds = traffic === undefined ? "everything" : [...traffic].join(",");
  const sender = from === undefined ? "all" : hostList(from);
  const receiver = to === undefined ? "all" : hostList(to);
  return `${kinds} ${sender}>${receiver} x${factor} loss ${loss}`;
}

/** Describes a network fault for the trace. Returns undefined for a host fault. */
export function networkFaultToText(fault: Fault): string | undefined {
  switch (fault.kind) {
    case "disconnect":
    case "reconnect":
      return `${fault.kind} ${hostList(fault.from)}>${hostList(fault.to)}`;
    case "bias":
    case "unbias":
      return `${fault.kind} ${biasToText(fault.bias)}`;
    case "heal":
      return "everything";
    default:
      return undefined;
  }
}

/** A client creates a transaction and sends it to one or more hosts. */
export interface Submission {
  readonly at: SimTime;
  readonly to: readonly number[];
  /** Time from `at` until the transaction's validUntil. */
  readonly validFor: SimTime;
  readonly bytes: number;
  readonly sender: SenderKind;
  readonly isInvalid: boolean;
}

/** When a run's faults are repaired, and what the cluster must achieve afterwards. */
export interface Ending {
  /** No faults are active after this time, but adversaries continue. */
  readonly healedAt: SimTime;
  readonly deadline: SimTime;
  /** Every correct validator with an intact WAL must finalize this height before the run ends. */
  readonly targetHeight: number;
}

/** Describes a run as plain data: hosts, links, faults and workload. */
export interface Plan extends Ending {
  readonly seed: number;
  readonly params: Params;
  /** The size of the initial validator set. */
  readonly validators: number;
  readonly joiners: number;
  /** Validators, then joiners, then twins (second hosts that run an existing key). */
  readonly hosts: readonly HostTraits[];
  readonly links: LinkQuality;
  readonly setChanges: readonly PlannedSetChange[];
  readonly settingsChanges?: readonly SettingsChange[];
  readonly faults: readonly Fault[];
  /** Hosts whose faults never end. The run does not wait for them. */
  readonly absent?: readonly number[];
  readonly submissions: readonly Submission[];
  /** Whether messages are encoded and decoded in transit. */
  readonly encodes: boolean;
  /** Without it, hosts have unlimited CPU time and bandwidth. */
  readonly hardware?: Hardware;
}

export interface QuietPlanOptions {
  readonly seed: number;
  readonly validators: number;
  readonly params?: Params;
  /** The number of transactions, submitted 50 ms apart. */
  readonly transactions?: number;
}

const SUBMIT_EVERY = 50 * MILLIS;
const TRANSACTIONS = 40;
const BYTES = 200;

/** A fault-free plan to build on: links of 1 to 2 ms, exact clocks and fast disks. */
export function quietPlan(options: QuietPlanOptions): Plan {
  const { seed, validators } = options;
  const params = options.params ?? defaultParams(validators);
  const numbers = Array.from({ length: validators }, (_, number) => number);

  const count = options.transactions ?? TRANSACTIONS;
  const submissions = Array.from({ length: count }, (_, index): Submission => {
    const at = (index + 1) * SUBMIT_EVERY;
    const validFor = Math.floor(toSimTime(params.ttl) / 2);
    return { at, to: [index % validators], validFor, bytes: BYTES, sender: "known", isInvalid: false };
  });

  return {
    seed,
    params,
    validators,
    joiners: 0,
    hosts: numbers.map((key) => ({
      key,
      twinIndex: 0,
      adversary: undefined,
      clock: { offset: 0, driftPpm: 0 },
      disk: { min: 100 * MICROS, spread: 100 * MICROS },
      execution: { min: 100 * MICROS, spread: 100 * MICROS, perTransaction: 0 },
      bodyTiming: { checkMin: 100 * MICROS, checkSpread: 100 * MICROS },
    })),
    links: {
      minDelay: numbers.map(() => numbers.map(() => MILLIS)),
      spread: MILLIS,
      loss: 0,
      duplication: 0,
      reorders: false,
    },
    setChanges: [],
    faults: [],
    submissions,
    healedAt: 0,
    deadline: (count + 1) * SUBMIT_EVERY + 20 * SECONDS,
    targetHeight: 1,
    encodes: false,
  };
}
