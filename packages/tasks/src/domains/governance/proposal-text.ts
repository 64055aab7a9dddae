/** Describes the action of a governance proposal in words. */

import { scheduleToText } from "@touchmark/api";
import { formatParameter, formatTimestamp } from "@touchmark/client/text";
import { bytesToHex, idToText } from "@touchmark/core";
import {
  type Action,
  type ConsensusSettings,
  catalog,
  PARAMETER_NAMES,
  type ParameterName,
  type Proposal,
  parameterOf,
  parkedTimers,
  recalls,
  rulesDigestOf,
  type UpgradeAction,
  upgradeOf,
} from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import { operationName } from "../../records/record-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { parkedSubjects } from "./parked-timers.ts";

/** The parameter that an action sets, and its new value as text. Undefined unless it sets a known parameter. */
export function parameterChangeOf(
  action: Action,
): { readonly name: ParameterName; readonly value: string } | undefined {
  if (action.kind === "fundBps") return { name: "fundBps", value: `${action.bps}` };
  if (action.kind !== "params.set") return undefined;
  const name = PARAMETER_NAMES.find((it) => parameterOf(it).number === action.parameter);
  return name && { name, value: formatParameter(action.value.value) };
}

const CONSENSUS_PARAMETERS: Readonly<Record<Exclude<keyof ConsensusSettings, "version">, true>> = {
  viewTimeout: true,
  idleInterval: true,
  blockTransactionsMax: true,
  blockBytesMax: true,
};

/** E-10: consensus adopts a setting only in its next epoch. */
export function describeSettingDelay({
  action,
  status,
}: Pick<Proposal, "action" | "status">): string | undefined {
  const isDelayed = (parameterChangeOf(action)?.name ?? "") in CONSENSUS_PARAMETERS;
  return isDelayed && ["OPEN", "PASSED", "EXECUTED"].includes(status)
    ? "Within five blocks of the execution, which is up to five minutes on an idle chain"
    : undefined;
}

/** The name of the participant, parameter, currency, operation or version that the action affects. */
export async function subjectOf(client: TaskClient, action: Action): Promise<string> {
  if ("participant" in action) return await participantName(client, action.participant);
  if ("operation" in action) return operationName(action.operation);
  switch (action.kind) {
    case "params.set":
      return catalog.parameterLabel(action.parameter);
    case "operator.add":
      return action.operator.name;
    case "member.add":
      return action.request.name ?? idToText("acct", action.request.account);
    case "follower.remove":
      return bytesToHex(action.key);
    case "domain.enable":
      return action.domain;
    case "fundBps":
      return "fundBps";
    case "fund.spend":
      return await participantName(client, action.to);
    case "recall.withdraw":
      return idToText("rcll", action.recall);
    case "redemption.release":
      return idToText("hold", action.hold);
    case "version.activate":
      return `${action.version}`;
    case "module.activate":
      return action.module.name;
    case "upgrade.cancel":
      return "upgrade";
    case "timer.retry":
      return "timers";
    case "timer.pause":
      return "deadlines";
    case "timer.refund":
      return `timer-${action.parked}`;
    default:
      return action.currency;
  }
}

function limitText(name: string, value: number, unit: string): string {
  return value === 0 ? `the standard ${name}` : `a ${name} of ${value} ${unit}`;
}

/** Includes every field that changes the effect, because voters decide on this text. */
export async function describeAction(client: TaskClient, action: Action): Promise<string> {
  const subject = await subjectOf(client, action);
  switch (action.kind) {
    case "validator.add":
      return `Add a validator operated by ${subject}, with the key ${bytesToHex(action.key)}`;
    case "validator.remove":
      return `Remove the validator of ${subject}`;
    case "operator.add": {
      const { country, key, legalDigest, validatorKey } = action.operator;
      const entity = `${country}, legal digest ${bytesToHex(legalDigest)}`;
      return `Add a validator operated by ${subject} (${entity}), with the account key ${bytesToHex(key)} and the validator key ${bytesToHex(validatorKey)}`;
    }
    case "member.add": {
      const { account, key, roles, validatorKey } = action.request;
      const keys = `the key ${bytesToHex(key)} and the validator key ${bytesToHex(validatorKey)}`;
      return `Add ${subject} (main-chain account ${idToText("acct", account)}) to the channel, with the roles ${roles.join(", ") || "none"}, ${keys}`;
    }
    case "follower.add":
      return `Send the whole ledger to a follower operated by ${subject}, with the key ${bytesToHex(action.key)}`;
    case "follower.remove":
      return `Remove the follower with the key ${subject}`;
    case "member.remove":
      return `Remove ${subject} from the channel, and withdraw its balances to the main chain`;
    case "params.set":
      return `Set ${subject} to ${formatParameter(action.value.value)}`;
    case "fundBps":
      return `Set ${subject} to ${action.bps}`;
    case "limits.set":
      return `Give ${subject} ${limitText("daily budget", action.dailyBudgetMiB, "MiB")}, ${limitText("state quota", action.stateQuotaMiB, "MiB")}, ${limitText("rate quota", action.quotaOps, "units")} and ${limitText("record limit", action.openObjectsMax, "open records")}`;
    case "role.grant":
      return `Grant ${subject} the role ${action.role}${action.until === undefined ? "" : ` until ${formatTimestamp(action.until)}`}`;
    case "role.withdraw":
      return `Revoke the role ${action.role} from ${subject}`;
    case "currency.license": {
      const [issuer, attestor] = await Promise.all(
        [action.issuer, action.attestor].map((it) => participantName(client, it)),
      );
      return `Create the currency ${subject} with ${action.decimals} decimals, issued by ${issuer} and attested by ${attestor}`;
    }
    case "currency.pause":
      return `Pause the currency ${subject}`;
    case "currency.resume":
      return `Resume the currency ${subject}`;
    case "participant.suspend":
      return `Suspend ${subject} indefinitely`;
    case "participant.reinstate":
      return `Reinstate ${subject}`;
    case "recovery.stop":
      return `Stop the recovery of ${subject}`;
    case "recall.withdraw": {
      const reason = (await getIfReadable(client, recalls, action.recall))?.reason;
      return `Cancel the recall ${subject}${reason ? ` (${JSON.stringify(reason)})` : ""}`;
    }
    case "recall.withdrawAll":
      return `Cancel all recalls of ${subject}`;
    case "redemption.release":
      return `Refund the locked withdrawal ${subject}`;
    case "version.activate":
    case "module.activate":
      return describeActivation(action);
    case "upgrade.cancel":
      return "Cancel the scheduled upgrade";
    case "kind.withdraw":
      return `Disable the operation ${subject}`;
    case "kind.restore":
      return `Enable the operation ${subject}`;
    case "domain.enable":
      return `Enable the domain ${subject} permanently`;
    case "fund.spend":
      return `Pay ${subject} ${await client.money(action.amount, action.currency)} from the community fund`;
    case "arbiter.add":
      return `Add ${subject} to the list of arbiters`;
    case "arbiter.remove":
      return `Remove ${subject} from the list of arbiters`;
    case "timer.retry":
      return "Run every parked timer again";
    case "timer.pause":
      return `Pause every period for a response for ${formatParameter(action.duration)}`;
    case "timer.refund": {
      const timer = await getIfReadable(client, parkedTimers, action.parked);
      const details = timer === undefined ? "" : ` (${timer.name} of ${parkedSubjects(timer)})`;
      return `Remove parked timer ${action.parked}${details}, and return its money to the payers`;
    }
  }
}

function describeActivation(action: UpgradeAction): string {
  const schedule = scheduleToText({ upgrade: upgradeOf(action), time: action.time });
  const digest = rulesDigestOf(action);
  const rules = digest === undefined ? "" : ` with the digest ${bytesToHex(digest)}`;
  const waiver = action.waivesDelay ? ", and waive the delay" : "";
  return `Activate ${schedule}${rules}${waiver}`;
}
