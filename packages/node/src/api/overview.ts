import type { Overview, OverviewValidator, StatusResponse } from "@touchmark/api";
import { equalBytes, must, toDigest } from "@touchmark/core";
import {
  hasFastPeriods,
  participants,
  SINGLETON_KEY,
  SUPPORTED_VERSION,
  secretRotations,
  validatorSet,
  validators,
} from "@touchmark/state";
import type { NodeStatus } from "./node-link.ts";
import type { Service } from "./service.ts";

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
    clockFault: status.clockFault,
  };
}

/** N-535: the validators' health would show an attacker which of them to target, so only the operator gets it. */
export async function overviewOf(service: Service, isOperator: boolean): Promise<Overview> {
  const { link, chain, finality } = service;
  const { members, ...network } = await link.network();
  const status = await link.status();
  const { view } = chain;
  const set = must(view.get(validatorSet, SINGLETON_KEY), "the validator set");
  const items = set.members.flatMap((key): OverviewValidator[] => {
    const record = view.get(validators, key);
    if (record === undefined) return [];
    const item = {
      key,
      name: view.get(participants, record.participant)?.name,
      status: record.status,
      isInSet: set.current.some((it) => equalBytes(it, key)),
      hasRecoveryKey: record.recovery !== undefined,
      nextSecret: record.nextSecret,
      health: isOperator ? members.find((it) => equalBytes(it.key, key))?.health : undefined,
    };
    return [item];
  });
  return {
    ...network,
    status: statusOf(service, status),
    networkHeight: status.networkHeight,
    ledger: {
      ...chain.versions,
      supported: SUPPORTED_VERSION,
      secret: view.get(secretRotations, SINGLETON_KEY)?.at(-1),
    },
    activity: finality.activity.report("5m"),
    validators: items,
  };
}
