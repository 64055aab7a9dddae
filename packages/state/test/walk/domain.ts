import { bytesToHex, type Id, type Nanos } from "@touchmark/core";
import type { DecodedStore } from "@touchmark/engine/testing";
import type { Op } from "../../src/ledger/ledger.ts";
import type { DisputeCheck } from "./hostile/disputes.ts";
import type { Lifecycle } from "./lifecycle.ts";
import type { DirectTest, PlantedFault } from "./planted-faults/planting.ts";
import type { ActionTable } from "./world.ts";

/** What an optional domain adds to the random walks. */
export interface WalkDomain {
  readonly name: string;
  /** The invariants of its own records. */
  violations(store: DecodedStore): readonly string[];
  /** I-12: the participant that each open entity counts against. */
  openEntities?(store: DecodedStore): Iterable<Id<"acct">>;
  /** I-12: a participant, once for each entity that pays it or depends on it. */
  dependents?(store: DecodedStore): Iterable<Id<"acct">>;
  /** L-10: the `timerName` of each timer that must exist. */
  timers?(store: DecodedStore): Iterable<string>;
  readonly lifecycles?: readonly Lifecycle[];
  /** AR-5: checks its disputes in the hostile walks. */
  readonly disputes?: DisputeCheck;
  readonly plantedFaults?: readonly (readonly [name: string, fault: PlantedFault])[];
  /** A test for each of its planted faults, by the fault's name. */
  readonly directTests?: Readonly<Record<string, DirectTest>>;
  /** Actions for the walks that concentrate on making products. A repeated table has twice the weight. */
  readonly productActions?: readonly Partial<ActionTable<Op["kind"]>>[];
}

export function timerName(kind: string, due: Nanos, ...ids: readonly Uint8Array[]): string {
  return [kind, due, ...ids.map(bytesToHex)].join(" ");
}
