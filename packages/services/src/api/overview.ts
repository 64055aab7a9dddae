import type { NamedValidator, Overview, OverviewValidator, StatusResponse } from "@touchmark/api";
import { equalBytes, must, toDigest } from "@touchmark/core";
import type { NodeStatus } from "@touchmark/node/app/node";
import { describeStall } from "@touchmark/node/membership/liveness";
import { supportedVersion } from "@touchmark/node/runtime/release";
import {
  currencies,
  findTradeGaps,
  hasFastPeriods,
  keys,
  participants,
  SINGLETON_KEY,
  type StateView,
  secretRotations,
  type TradeGap,
  validatorSet,
  validators,
} from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import type { NodeView } from "./node-view.ts";
import type { Service } from "./service.ts";
import { entryPage } from "./state-queries.ts";

export function statusOf({ finality, chain }: Service, status: NodeStatus): StatusResponse {
  const { chainId, genesis, version, key, isValidator, epoch, peers } = status;
  return {
    chainId,
    genesis: toDigest(genesis),
    version,
    key,
    isValidator,
    epoch,
    finalHeight: finality.finalHeight,
    horizon: finality.horizon,
    prunedUntil: finality.prunedUntil,
    earliestStateHeight: chain.earliestState,
    executedHeight: chain.height,
    validators: status.validators,
    peers,
    fastPeriods: hasFastPeriods(chain.view) || undefined,
    halted: finality.halted,
    stalled: describeStall(status.liveness),
    clockFault: status.clockFault,
    stateSync: status.stateSync,
    consensus: status.consensus && shownSettings(status.consensus),
  };
}

function shownSettings({ version, params }: NonNullable<NodeStatus["consensus"]>) {
  const { viewTimeout, inclusionDelay, batchInterval, minValidity, idleInterval } = params;
  const times = { viewTimeout, inclusionDelay, batchInterval, minValidity, idleInterval };
  const { blockTransactionsMax, blockBytesMax } = params;
  return { version, ...times, blockTransactionsMax, blockBytesMax };
}

/** The registry keeps every key, so this also names a validator that has left the set. */
export function namedValidatorOf(state: StateView, key: Uint8Array): NamedValidator {
  const holder = state.get(keys, key);
  return { key, name: holder?.kind === "validator" ? state.get(participants, holder.id)?.name : undefined };
}

/** How much a caller learns about the validators. Each level includes those before it. */
type OverviewAccess = "membership" | "voting" | "health";

/**
 * N-535, N-536: the validators' health and the view changes would show an attacker which validators to target, so
 * only this node's operator gets them. A current validator's operator can count the votes on its own node anyway.
 */
export function overviewAccessOf(viewer: Viewer, state: StateView): OverviewAccess {
  if (viewer.seesEverything) return "health";

  const { current } = must(state.get(validatorSet, SINGLETON_KEY), "the validator set");
  const operatesValidator = current.some((key) => {
    const record = state.get(validators, key);
    return viewer.is(record?.participant) && record?.suspendedAt === undefined;
  });
  return operatesValidator ? "voting" : "membership";
}

function votingOf({ voting }: NodeView["network"], key: Uint8Array): OverviewValidator["voting"] {
  const reported = voting.find((it) => equalBytes(it.key, key));
  if (reported === undefined) return "UNKNOWN";
  return reported.isVoting ? "VOTING" : "NOT_VOTING";
}

export async function overviewOf(service: Service, access: OverviewAccess): Promise<Overview> {
  const { link, chain, finality } = service;
  const { status, network: networkView } = await link.view();
  const { members, viewChanges, voting: _, ...network } = networkView;
  const isOperator = access === "health";

  const { view } = chain;
  const set = must(view.get(validatorSet, SINGLETON_KEY), "the validator set");
  const items = set.members.flatMap((key): OverviewValidator[] => {
    const record = view.get(validators, key);
    if (record === undefined) return [];

    const isInSet = set.current.some((it) => equalBytes(it, key));
    return [
      {
        ...namedValidatorOf(view, key),
        status: record.status,
        isInSet,
        hasRecoveryKey: record.recovery !== undefined,
        nextSecret: record.nextSecret,
        health: isOperator ? members.find((it) => equalBytes(it.key, key))?.health : undefined,
        voting: isInSet && access !== "membership" ? votingOf(networkView, key) : undefined,
      },
    ];
  });

  return {
    ...network,
    status: statusOf(service, status),
    networkHeight: status.networkHeight,
    ledger: {
      active: chain.versions.active,
      scheduled: chain.versions.scheduled,
      supported: supportedVersion(),
      secret: view.get(secretRotations, SINGLETON_KEY)?.at(-1),
    },
    activity: finality.activity.report("5m"),
    validators: items,
    viewChanges: isOperator
      ? viewChanges.map((it) => ({ ...it, previousLeader: namedValidatorOf(view, it.previousLeader) }))
      : undefined,
  };
}

const RECORDS_SEARCHED_MAX = 2_048;

/** What the network lacks before it can take an order, for `touchmark node doctor`. */
export async function tradeGapsOf({ chain, link }: Service): Promise<readonly TradeGap[]> {
  const query = { after: undefined, limit: RECORDS_SEARCHED_MAX };
  const { items, next } = await entryPage(chain, participants, query);
  return findTradeGaps({
    state: chain.view,
    now: (await link.view()).network.time,
    currencies: (await entryPage(chain, currencies, query)).items.map((it) => it.record),
    accounts:
      next === undefined ? items.filter((it) => it.record.roles.length > 0).map((it) => it.id) : undefined,
  });
}
