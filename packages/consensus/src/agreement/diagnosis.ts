/**
 * Explains to an operator what the lowest height that is not final waits for. Everything here only reads the
 * replica, and fills no cache, so monitoring cannot change the protocol's behaviour.
 */
import { equalBytes, Height } from "@touchmark/core";
import type { Sightings } from "../intake/sightings.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { PeerClocks } from "../lanes/peer-clocks.ts";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { ValidatorIndex, ValidatorKey } from "../protocol/committee.ts";
import type { Diagnosis } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Backoff } from "./backoff.ts";
import type { Complaints } from "./complaints.ts";
import type { Instance, Instances } from "./instance.ts";
import type { OpenChain, OpenCut } from "./open-chain.ts";
import type { ViewChanger } from "./view-change.ts";

interface DiagnosisContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly clocks: PeerClocks;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "find">;
  readonly sightings: Pick<Sightings, "dueSoon" | "hasUnordered">;
  readonly backoff: Pick<Backoff, "viewTimeout">;
  readonly complaints: Pick<Complaints, "isComplaining" | "own">;
  readonly views: Pick<ViewChanger, "hasLeft" | "hasRequested" | "quorumHasLeft">;
}

type Wait = Pick<Diagnosis, "phase" | "missing" | "rejection">;

const IDLE: Wait = { phase: "idle", missing: [] };

export function diagnose(context: DiagnosisContext): Diagnosis {
  const { state, backoff } = context;
  const height = Height.of(state.finalHeight + 1);
  return {
    height,
    view: state.view,
    leader: state.leaderKey,
    viewTimeout: backoff.viewTimeout,
    missingComplaints: missingComplaints(context),
    ...waitAt(context, height),
  };
}

/** Checks the latest steps of a block first, because they no longer depend on the view. */
function waitAt(context: DiagnosisContext, height: Height): Wait {
  const { state, instances, open } = context;
  const instance = instances.find(height);

  const isDelivered = state.delivered.height >= height;
  const isExecuting = state.executedHeight < Math.min(state.delivered.height, height);
  if (isExecuting) return { phase: "execution", missing: [] };
  if (isDelivered) return waitForResults(state, instance);

  const decided = instance?.decided;
  if (decided !== undefined || state.highestFinalHeight >= height) {
    return waitForData(state, decided && open.find(decided)) ?? { phase: "block", missing: [] };
  }

  // A follower receives no votes, so it cannot tell what the validators wait for.
  if (state.self === undefined) return IDLE;
  if (!state.viewActive) return waitForView(context);
  return waitForVotes(state, instance) ?? waitForProposal(context, instance);
}

function validatorsExcept(state: ReplicaState, isDone: (it: ValidatorIndex) => boolean): ValidatorKey[] {
  const { committee } = state;
  return committee.indexes.filter((it) => !isDone(it)).map((it) => committee.keyOf(it));
}

function waitForResults(state: ReplicaState, instance: Instance | undefined): Wait {
  const signers = instance?.body === undefined ? [] : instance.finals.signersOf(instance.body);
  return { phase: "final", missing: validatorsExcept(state, (it) => signers.includes(it)) };
}

/** V-1: the data that the latest evaluation of the cut lacked. */
function waitForData(state: ReplicaState, cut: OpenCut | undefined): Wait | undefined {
  const evaluation = cut?.missing?.evaluation;
  if (evaluation?.kind === "needsBodies") return { phase: "bodies", missing: [] };
  if (evaluation?.kind !== "needsBatches") return undefined;

  const isIncomplete = (key: ValidatorKey) => evaluation.ids.some((it) => equalBytes(it.lane, key));
  return { phase: "batches", missing: state.roster.filter(isIncomplete) };
}

function waitForView({ state, views }: DiagnosisContext): Wait {
  if (views.quorumHasLeft) return { phase: "newView", missing: [state.leaderKey] };
  return { phase: "viewChange", missing: validatorsExcept(state, (it) => views.hasRequested(it)) };
}

/** Undefined until this replica or a quorum has accepted a proposal in this view. */
function waitForVotes(state: ReplicaState, instance: Instance | undefined): Wait | undefined {
  const { view } = state;
  if (instance?.certificates.forView(view) !== undefined) {
    // P-13: a FINAL of this view takes the place of a COMMIT.
    const hasCommitted = (it: ValidatorIndex) =>
      instance.commits.has(it, view) || instance.finals.has(it, view);
    return { phase: "commit", missing: validatorsExcept(state, hasCommitted) };
  }

  if (instance?.preparedIn !== view) return undefined;
  return { phase: "prepare", missing: validatorsExcept(state, (it) => instance.prepares.has(it, view)) };
}

function waitForProposal(context: DiagnosisContext, instance: Instance | undefined): Wait {
  const { state, lanes, open, sightings } = context;
  const { committee, view } = state;

  // A proposal alone does not show that a block is needed, because a faulty leader can send a useless one.
  const oldest = sightings.dueSoon.find((it) => !state.isFinished(it));
  const forPings = oldest === undefined ? waitForPings(context) : undefined;
  if (forPings !== undefined) return forPings;

  const horizon = neededHorizon(context, oldest);
  if (horizon === undefined) return IDLE;

  const proposal = instance?.proposalOf(committee.leaderOf(view), view);
  const forData = waitForData(state, proposal && open.find(proposal.digest));
  if (forData !== undefined) return forData;

  // C-2: the horizon needs all but f of the lanes that count.
  const lagging = committee.keys.filter((key) => {
    const lane = lanes.get(key);
    return lane !== undefined && !lane.dead && lane.newest.head < horizon;
  });
  if (lagging.length > committee.f) return { phase: "lanes", missing: lagging };

  if (oldest !== undefined && oldest.metadata === undefined) return { phase: "bodies", missing: [] };
  return { phase: "proposal", missing: [state.leaderKey], rejection: proposal?.rejection };
}

/**
 * The lanes cannot show who is absent while only this replica has a transaction, or while an idle block is due.
 * Correct lanes lag then too, because they advance only for a transaction or once peers' clocks confirm the time.
 */
function waitForPings({ state, clocks, sightings }: DiagnosisContext): Wait | undefined {
  const { committee, delivered, now, params } = state;
  const isIdleBlockDue = now >= delivered.horizon + params.idleInterval;
  if (!isIdleBlockDue && !sightings.hasUnordered) return undefined;

  const missing = committee.keys.filter((key) => !state.isSelf(key) && !clocks.hasFreshSample(key, now));
  return committee.n - missing.length < committee.quorum ? { phase: "pings", missing } : undefined;
}

/** The time that the lanes must reach for the next block. Undefined if no block is needed. */
function neededHorizon(
  { state, clocks }: DiagnosisContext,
  oldest: TransactionRecord | undefined,
): bigint | undefined {
  const { params, delivered, now } = state;

  // Other validators may have given the transaction a later timestamp.
  const sightedAt = oldest?.arrived ?? oldest?.lowestTimestamp;
  if (sightedAt !== undefined) return sightedAt + params.clockAheadMax;

  // S-7: by a wrong clock, a block would always seem due.
  if (!clocks.isConfirmed) return undefined;
  const dueTimes = [state.timerDueAt(state.executedHeight), delivered.horizon + params.idleInterval];
  return dueTimes.find((it) => it !== undefined && it <= now);
}

function missingComplaints({ state, complaints, views }: DiagnosisContext): readonly ValidatorKey[] {
  if (complaints.own === undefined) return [];
  return validatorsExcept(
    state,
    (it) => it === state.self || complaints.isComplaining(it) || views.hasLeft(it),
  );
}
