/** N-375: chooses the time of an upgrade, and reports whether the validators are ready. */

import { getLedgerVersions, readinessToText, scheduleToText, validatorNames } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { timeToText } from "@touchmark/client/text";
import { Duration, durationToText, Nanos } from "@touchmark/core";
import {
  isSameUpgrade,
  quorumOf,
  type Upgrade,
  type UpgradeAction,
  upgradeOf,
  WAIVED_NOTICE_MIN,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";

export const TIMING_FIELDS = {
  start: field.deadline("Activate at", "A time, such as 2030-03-01T09:00Z").optional().flag("at"),
  notice: field
    .duration("Activate in", "A period from now. The default is twice the shortest notice")
    .optional()
    .flag("in"),
  waivesDelay: field
    .flag(
      "Waive the delay",
      "For a security fix: shorten the notice to 10 minutes. Every validator must vote yes",
    )
    .flag("waive-delay"),
};

/**
 * The default is twice the shortest notice, which leaves half of the time for the vote. An overdue
 * upgrade keeps its time, so that the vote confirms it (L-1002).
 */
export async function upgradeTiming(
  client: TaskClient,
  upgrade: Upgrade,
  { start, notice, waivesDelay }: Values<typeof TIMING_FIELDS>,
): Promise<Pick<UpgradeAction, "time" | "waivesDelay">> {
  if (start !== undefined && notice !== undefined)
    throw new InputError("both a time and a period are given", "Leave one of them out.");
  const { scheduled } = await client.ledgerVersions();
  const isOverdue = scheduled !== undefined && scheduled.time <= client.now();
  if ((start ?? notice) === undefined && isOverdue && isSameUpgrade(scheduled.upgrade, upgrade))
    return { time: scheduled.time, waivesDelay };
  const delay = await client.parameter("versionDelay");
  const shortest = waivesDelay && WAIVED_NOTICE_MIN < delay ? WAIVED_NOTICE_MIN : delay;
  return { time: client.after(start ?? notice ?? Duration.of(2n * shortest)), waivesDelay };
}

/** Catches a premature proposal before anyone votes on it. */
export async function requireSupport(client: TaskClient, version: number): Promise<void> {
  const { validators } = await client.api.call(getLedgerVersions);
  const lacking = validators.filter((it) => (it.supported ?? 0) < version);
  const [count, needed] = [validators.length - lacking.length, quorumOf(validators.length)];
  if (count >= needed) return;
  throw new InputError(
    `${count} of ${validators.length} validators are known to support ledger version ${version}, and ${needed} must`,
    `Wait until these validators have upgraded: ${validatorNames(lacking)}. You can also allow an unsupported version, which then waits for them.`,
  );
}

export interface ActivationOutlook {
  readonly expected: string;
  /** Absent for a module that is not scheduled yet, because nodes do not report what is installed. */
  readonly support: string | undefined;
  readonly warnings: readonly string[];
}

/** N-373: uses the reports of the node and the validators, which are not proven. */
export async function activationOutlook(
  client: TaskClient,
  action: UpgradeAction,
): Promise<ActivationOutlook> {
  const { scheduled, validators, readyNeeded } = await client.api.call(getLedgerVersions);
  const upgrade = upgradeOf(action);
  const isScheduled = scheduled !== undefined && isSameUpgrade(scheduled.upgrade, upgrade);
  const reports =
    upgrade.kind === "ledger" && !isScheduled
      ? validators.map((it) => ({ ...it, isReady: (it.supported ?? 0) >= upgrade.version }))
      : validators;
  const delay = await client.parameter("versionDelay");
  const needsNotice = !action.waivesDelay && !(isScheduled && action.time >= scheduled.time);
  const warnings = [
    scheduled !== undefined && !isScheduled && `This replaces the scheduled ${scheduleToText(scheduled)}.`,
    isScheduled &&
      action.time === scheduled.time &&
      `If the upgrade is overdue, this starts it once ${quorumOf(validators.length)} validators are ready. If one of them cannot run it, the chain stops until another has upgraded.`,
    action.waivesDelay &&
      `This waives the notice of ${durationToText(delay)}. Followers and clients may not be ready.`,
    needsNotice &&
      action.time > delay &&
      `The proposal fails unless it passes by ${timeToText(Nanos.of(action.time - delay))}.`,
  ];
  return {
    expected: `${timeToText(action.time)}, or later if too few validators are ready`,
    support: isScheduled || upgrade.kind === "ledger" ? readinessToText(reports, readyNeeded) : undefined,
    warnings: warnings.filter((it) => it !== false),
  };
}
