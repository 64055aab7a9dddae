import { assert } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { Agreement } from "./agreement.ts";
import { AtMostOnce } from "./at-most-once.ts";
import { boundedTime } from "./bounded-time.ts";
import { Checkpoints } from "./checkpoints.ts";
import { Complaints } from "./complaints.ts";
import { deterministicOrder } from "./deterministic-order.ts";
import { ElectionIsFollowed } from "./election.ts";
import { EvidenceIsReported } from "./evidence.ts";
import { IdleWork } from "./idle-work.ts";
import { inclusion } from "./inclusion.ts";
import { LaneCensorship } from "./lane-censorship.ts";
import { laneIntegrity } from "./lane-integrity.ts";
import { MessageValidity } from "./message-validity.ts";
import { NoDoubleSign } from "./no-double-sign.ts";
import { orderingLinearizability, orderingLinearizabilityArrivals } from "./ordering-linearizability.ts";
import { Progress } from "./progress.ts";
import {
  DETAILS_MAX,
  PROPERTY_NAMES,
  type Property,
  type PropertyName,
  type RunEnd,
  type RunSetup,
  type Violation,
} from "./property.ts";
import { RunLog } from "./run-log.ts";
import { validity } from "./validity.ts";
import { Voting } from "./voting.ts";

/**
 * The test oracle: checks the properties of a run from its events.
 *
 * The checker shares no protocol logic with the replica, or it would inherit the replica's bugs. Every rule
 * it needs is reimplemented here, simply and without regard for speed. It imports only message formats and
 * types from the consensus package.
 *
 * It trusts events recorded by the simulator and messages sent by correct hosts. It uses a replica's own
 * events only to exempt the replica from an obligation, to confirm that evidence was reported, and to learn
 * which NEW-VIEW the replica accepted and how many live sightings it counts.
 */
export class Checker {
  readonly kinds: ReadonlySet<RunEventKind>;
  private readonly log: RunLog;
  private readonly properties: readonly Property[];
  private readonly observers: ReadonlyMap<RunEventKind, readonly Property[]>;
  private isFinished = false;

  /** Checks all properties by default. Another protocol can name just those it guarantees. */
  constructor(setup: RunSetup, names: readonly PropertyName[] = PROPERTY_NAMES) {
    this.log = new RunLog(setup);
    this.properties = createProperties(this.log).filter((it) => names.includes(it.name));
    this.kinds = new Set([...RunLog.kinds, ...this.properties.flatMap((it) => it.kinds)]);
    this.observers = new Map(
      [...this.kinds].map((kind) => [kind, this.properties.filter((it) => it.kinds.includes(kind))]),
    );
  }

  observe(event: RunEvent): void {
    const observers = this.observers.get(event.kind);
    if (observers === undefined) return;
    this.log.observe(event);
    for (const property of observers) property.observe(event);
  }

  /** Returns the violations in the order of `PROPERTY_NAMES`. */
  finish(end: RunEnd): readonly Violation[] {
    assert(!this.isFinished, "finish() must be called only once per checker");
    this.isFinished = true;
    return this.properties.flatMap((property) =>
      property
        .finish(end)
        .slice(0, DETAILS_MAX)
        .map((detail) => ({ property: property.name, detail })),
    );
  }
}

function createProperties(log: RunLog): readonly Property[] {
  const properties: readonly Property[] = [
    new Agreement(log),
    new NoDoubleSign(log),
    new ElectionIsFollowed(log),
    new MessageValidity(log),
    new Voting(log),
    laneIntegrity(log),
    orderingLinearizability(log),
    orderingLinearizabilityArrivals(log),
    boundedTime(log),
    inclusion(log),
    new LaneCensorship(log),
    new AtMostOnce(log),
    validity(log),
    deterministicOrder(log),
    new Checkpoints(log),
    new EvidenceIsReported(log),
    new Complaints(log),
    new Progress(log),
    new IdleWork(log),
  ];
  assert(
    properties.every((it, i) => it.name === PROPERTY_NAMES[i]),
    "properties must be created in the order of PROPERTY_NAMES",
  );
  return properties;
}
