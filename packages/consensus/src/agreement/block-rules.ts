/**
 * What a block contains, when it ends an epoch, and what its FINAL signs. All validators must compute these alike, so
 * the digest of the rules covers this file (L-1005). It does not cover `Delivery`, which only decides when they run.
 */
import { Height } from "@touchmark/core";
import { Lane } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { OrderPoint } from "../order/point.ts";
import type { Block, ExecutionResult } from "../protocol/block.ts";
import type { FinalBody } from "../protocol/messages.ts";
import { isSameSettings } from "../protocol/settings.ts";
import { blockHash, validatorsHash } from "../protocol/signing.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Checkpoints } from "../sync/checkpoints.ts";
import type { OpenCut } from "./open-chain.ts";

interface BlockContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly checkpoints: Pick<Checkpoints, "digestAt" | "isDue">;
}

/** The block of a valid cut that extends the last delivered one. */
export function blockOf(context: BlockContext, { cut, digest, bytes }: OpenCut, point: OrderPoint): Block {
  const { chain, committee, delivered } = context.state;
  return {
    epoch: committee.epoch,
    height: cut.height,
    cut,
    digest,
    parentBlockHash: delivered.blockHash,
    blockHash: blockHash(chain, committee.epoch, digest, delivered.blockHash, point.transactions),
    horizon: cut.horizon,
    timersUntil: point.timersUntil,
    transactions: point.transactions,
    isCheckpoint: context.checkpoints.isDue(cut, bytes),
    keyChanges: cut.recovery?.changes,
  };
}

/**
 * E-1, E-10: a suspension, new validators or new settings end the epoch `window` heights later. Voting at that
 * height requires this execution result (P-2), so no replica votes past the end.
 */
export function setEpochEnd({ state }: BlockContext, result: ExecutionResult): void {
  const keepsValidators = !result.suspends && result.nextValidators === undefined;
  if (keepsValidators && isSameSettings(result.nextSettings, state.settings)) return;

  state.endCalledAt ??= result.height;
  const end = result.height + state.params.window;
  if (end < state.epochEnd) state.epochEnd = Height.of(end);
}

/** E-1: a joiner's lane is part of the cuts from `window` heights later on. */
export function admitJoiners({ state, lanes }: BlockContext, { height, joiners }: ExecutionResult): void {
  for (const key of joiners) lanes.admit(key, Lane.genesisPosition(state.config.genesis.time));

  const outside = joiners.filter((key) => state.committee.indexOf(key) === undefined);
  state.joiners.admit(Height.of(height + state.params.window), outside, state.finalHeight);
}

export function finalBodyOf(
  { state, checkpoints }: BlockContext,
  block: Block,
  result: ExecutionResult,
): FinalBody {
  const { height } = block;
  // E-1: only an epoch's last certificate names the next validators, so no other can pass as a set change.
  const next = height === state.epochEnd ? (result.nextValidators ?? state.committee.keys) : undefined;
  return {
    epoch: block.epoch,
    height,
    digest: block.digest,
    blockHash: block.blockHash,
    stateRoot: result.stateRoot,
    validatorsSince: state.validatorsSince,
    nextValidatorsHash: next && validatorsHash(state.chain, block.epoch, next),
    liveHash: checkpoints.digestAt(height),
  };
}
