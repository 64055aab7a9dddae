/** N-375: chooses the time of an upgrade, and reports whether the validators are ready. */

import {
  digestsToText,
  getLedgerVersions,
  otherBuildsToText,
  readinessToText,
  scheduleToText,
  type ValidatorVersion,
  validatorNames,
} from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { formatTimestamp } from "@touchmark/client/text";
import { faultsTolerated } from "@touchmark/consensus";
import {
  type Digest,
  Duration,
  digestSchema,
  durationToText,
  hexToBytes,
  isRejection,
  Nanos,
  validate,
} from "@touchmark/core";
import {
  FIRST_VERSION_WITH_DIGEST,
  isSameDigest,
  isSameUpgrade,
  quorumOf,
  rulesDigestOf,
  type Upgrade,
  type UpgradeAction,
  upgradeOf,
  versionDigests,
  WAIVED_NOTICE_MIN,
} from "@touchmark/state";
import { field } from "../../fields/field.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";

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

export const DIGEST_FIELD = field
  .parsed<Digest>(
    "Digest",
    "The digest of the version's rules, from the release's notes. The default is the one that the validators report",
    { parse: parseDigest },
  )
  .optional();

function parseDigest(text: string): Digest {
  const digest = validate(digestSchema, hexToBytes(text));
  if (!isRejection(digest)) return digest;
  throw new InputError(`invalid digest ${JSON.stringify(text)}`, "Give 64 hexadecimal digits.");
}

/** L-1005: the same version with another digest is another upgrade. */
export async function isScheduledUpgrade(
  client: TaskClient,
  upgrade: Upgrade,
  digest: Digest | undefined,
): Promise<boolean> {
  const { scheduled } = await client.ledgerVersions();
  if (scheduled === undefined || !isSameUpgrade(scheduled.upgrade, upgrade)) return false;
  if (upgrade.kind === "module" || upgrade.version < FIRST_VERSION_WITH_DIGEST) return true;
  return isSameDigest(await client.get(versionDigests, upgrade.version), digest);
}

/**
 * The default is twice the shortest notice, which leaves half of the time for the vote. An overdue
 * upgrade keeps its time, so that the vote confirms it (L-1002).
 */
export async function upgradeTiming(
  client: TaskClient,
  upgrade: Upgrade,
  { start, notice, waivesDelay }: Values<typeof TIMING_FIELDS>,
  digest?: Digest,
): Promise<Pick<UpgradeAction, "time" | "waivesDelay">> {
  if (start !== undefined && notice !== undefined) {
    throw new InputError("both a time and a period are given", "Leave one of them out.");
  }
  const { scheduled } = await client.ledgerVersions();
  const isOverdue = scheduled !== undefined && scheduled.time <= client.now();
  const hasTime = (start ?? notice) !== undefined;
  if (!hasTime && isOverdue && (await isScheduledUpgrade(client, upgrade, digest))) {
    return { time: scheduled.time, waivesDelay };
  }

  const delay = await client.parameter("versionDelay");
  const shortest = waivesDelay && WAIVED_NOTICE_MIN < delay ? WAIVED_NOTICE_MIN : delay;
  return { time: client.after(start ?? notice ?? Duration.of(2n * shortest)), waivesDelay };
}

function supports(validator: ValidatorVersion, version: number, digest: Digest | undefined): boolean {
  if (digest === undefined) return (validator.supported ?? 0) >= version;
  return validator.supported === version && isSameDigest(validator.digest, digest);
}

/** L-1005: the scheduled digest, or else the one that all validators with this version report, at least f + 1. */
export async function defaultDigest(client: TaskClient, version: number): Promise<Digest | undefined> {
  if (version < FIRST_VERSION_WITH_DIGEST) return undefined;

  const scheduled = await client.get(versionDigests, version);
  if (scheduled !== undefined) return scheduled;

  const { validators } = await client.api.call(getLedgerVersions);
  const upgraded = validators.filter((it) => it.supported === version && it.digest !== undefined);
  const digest = upgraded[0]?.digest;
  if (!upgraded.every((it) => isSameDigest(it.digest, digest))) {
    throw new InputError(
      `the validators have different builds of ledger version ${version}: ${digestsToText(upgraded)}`,
      "Agree on one release, and give its digest.",
    );
  }

  // Fewer reports could all come from faulty validators.
  const needed = faultsTolerated(validators.length) + 1;
  if (upgraded.length >= needed) return digest;

  throw new InputError(
    `${upgraded.length} of ${validators.length} validators report a digest for ledger version ${version}, and ${needed} must`,
    "Wait until more validators have upgraded, or give the digest from the release's notes.",
  );
}

/** Catches a premature proposal before anyone votes on it. */
export async function requireSupport(
  client: TaskClient,
  version: number,
  digest: Digest | undefined,
): Promise<void> {
  const { validators } = await client.api.call(getLedgerVersions);
  const lacking = validators.filter((it) => !supports(it, version, digest));
  const count = validators.length - lacking.length;
  const needed = quorumOf(validators.length);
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

/** N-373: uses the reports of the node and the validators, which are not proven. `openedAt` is when the proposal opened. */
export async function activationOutlook(
  client: TaskClient,
  action: UpgradeAction,
  openedAt: Nanos = client.now(),
): Promise<ActivationOutlook> {
  const { scheduled, validators, readyNeeded } = await client.api.call(getLedgerVersions);
  const upgrade = upgradeOf(action);
  const digest = rulesDigestOf(action);
  const isScheduled = scheduled !== undefined && (await isScheduledUpgrade(client, upgrade, digest));
  // L-1002: a first proposal also has the scheduled time once it has executed, but it opened before that time.
  const isConfirmation = isScheduled && action.time === scheduled.time && action.time <= openedAt;

  const otherBuilds = otherBuildsToText(validators, upgrade, digest);
  const reports =
    upgrade.kind === "ledger" && !isScheduled
      ? validators.map((it) => ({ ...it, isReady: supports(it, upgrade.version, digest) }))
      : validators;
  const delay = await client.parameter("versionDelay");
  const needsNotice = !action.waivesDelay && !(isScheduled && action.time >= scheduled.time);
  const warnings = [
    scheduled !== undefined && !isScheduled && `This replaces the scheduled ${scheduleToText(scheduled)}.`,
    otherBuilds !== undefined &&
      `These validators have another build, and will not be ready: ${otherBuilds}.`,
    isConfirmation &&
      `This second vote starts the overdue upgrade once ${quorumOf(validators.length)} validators are ready. If one of them cannot run it, the chain stops until another has upgraded.`,
    action.waivesDelay &&
      `This waives the notice of ${durationToText(delay)}. Followers and clients may not be ready.`,
    needsNotice &&
      action.time > delay &&
      `The proposal fails unless it passes by ${formatTimestamp(Nanos.of(action.time - delay))}.`,
  ];
  return {
    expected: `${formatTimestamp(action.time)}, or later if too few validators are ready`,
    support: isScheduled || upgrade.kind === "ledger" ? readinessToText(reports, readyNeeded) : undefined,
    warnings: warnings.filter((it) => it !== false),
  };
}
