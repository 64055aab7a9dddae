/**
 * L-1000: scheduling an upgrade. No rule here asks what the running binary supports, because old and new binaries
 * must reach the same result.
 */
import {
  addNanos,
  boolean,
  DAY,
  type Digest,
  Duration,
  digestSchema,
  durationToText,
  equalBytes,
  MINUTE,
  Nanos,
  trailing,
} from "@touchmark/core";
import { includesId, withoutId } from "../../execution/checks.ts";
import { type Context, event, operation } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import { readValidatorSet, validators } from "../../execution/validators.ts";
import {
  FIRST_VERSION_WITH_DIGEST,
  isSameDigest,
  isSameUpgrade,
  scheduledDigest,
  versionDigests,
  versionsOf,
} from "../../execution/versions.ts";
import { type Upgrade, upgradeSchema, type Versions, versions } from "../../execution/versions-record.ts";
import { channelLink } from "../../records/channel-link.ts";
import { CUSTOM_MODULES_MAX, withModule } from "../../records/custom.ts";
import type { UpgradeAction } from "../../records/governance.ts";
import { acct, publicKey } from "../../records/identity.ts";
import { hasFastPeriods } from "../../records/parameters.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";

/** N-155: longer than a transaction is valid, so that bytes that a node has finally rejected never execute. */
export const WAIVED_NOTICE_MIN = Duration.of(10n * MINUTE);
const NOTICE_MAX = Duration.of(365n * DAY);

export const upgradeScheduled = event(
  "upgrade.scheduled",
  1021,
  { upgrade: upgradeSchema, startsAt: Nanos.schema, digest: trailing(digestSchema) },
  "public",
);
export const upgradeCancelled = event("upgrade.cancelled", 4150, { upgrade: upgradeSchema }, "public");
const upgradeReadySet = event(
  "validator.upgradeReadySet",
  4151,
  { key: publicKey, participant: acct, isReady: boolean },
  "public",
);

export function upgradeOf(action: UpgradeAction): Upgrade {
  return action.kind === "version.activate"
    ? { kind: "ledger", version: action.version }
    : { kind: "module", module: action.module };
}

export function rulesDigestOf(action: UpgradeAction): Digest | undefined {
  return action.kind === "version.activate" ? action.digest : undefined;
}

/** L-1005: the same version with another digest is another upgrade. */
function isScheduled(ctx: Context, upgrade: Upgrade, digest: Digest | undefined): boolean {
  const { scheduled } = versionsOf(ctx);
  if (scheduled === undefined) return false;
  return isSameUpgrade(scheduled.upgrade, upgrade) && isSameDigest(scheduledDigest(ctx), digest);
}

/** Also removes the digest of a version that is no longer scheduled. */
function setScheduledDigest(ctx: Context, digest: Digest | undefined): void {
  const next = versionsOf(ctx).active + 1;
  if (digest !== undefined) ctx.put(versionDigests, next, digest);
  else if (scheduledDigest(ctx) !== undefined) ctx.remove(versionDigests, next);
}

function update(ctx: Context, changes: Partial<Versions>): void {
  ctx.put(versions, SINGLETON_KEY, { ...versionsOf(ctx), ...changes });
}

function requireScheduled(ctx: Context) {
  return versionsOf(ctx).scheduled ?? refuse("NOT_FOUND", { record: "scheduled upgrade" });
}

function requireNew(ctx: Context, upgrade: Upgrade, digest: Digest | undefined): void {
  const { active, modules } = versionsOf(ctx);
  if (upgrade.kind === "ledger") {
    check(upgrade.version === active + 1, "VERSION_ORDER");
    check(digest !== undefined || upgrade.version < FIRST_VERSION_WITH_DIGEST, "WRONG_STATUS", {
      reason: "the proposal must name the digest of the version's rules",
    });
    return;
  }
  check(ctx.get(channelLink, SINGLETON_KEY) !== undefined, "CHANNEL_ONLY");
  check(!modules.some((it) => equalBytes(it.digest, upgrade.module.digest)), "WRONG_STATUS", {
    reason: "the channel already runs this code",
  });
  check(withModule(modules, upgrade.module).length <= CUSTOM_MODULES_MAX, "WRONG_STATUS", {
    reason: `the channel already has ${CUSTOM_MODULES_MAX} modules`,
  });
}

function earliestStart(ctx: Context, waivesDelay: boolean, openedAt: Nanos): Nanos {
  if (!waivesDelay) return addNanos(ctx.now, ctx.parameter("versionDelay"));
  const { noWaiverUntil: until = ctx.now } = versionsOf(ctx);
  check(until <= ctx.now, "WAIVER_BLOCKED", { until });
  return hasFastPeriods(ctx) ? Nanos.min : addNanos(openedAt, WAIVED_NOTICE_MIN);
}

/** Replaces any scheduled upgrade. `openedAt` is when its proposal opened. */
export function scheduleUpgrade(ctx: Context, action: UpgradeAction, openedAt: Nanos): void {
  const { time, waivesDelay } = action;
  const upgrade = upgradeOf(action);
  const digest = rulesDigestOf(action);

  requireNew(ctx, upgrade, digest);
  check(time <= ctx.now + NOTICE_MAX, "DEADLINE_OUT_OF_BOUNDS", {
    field: "time",
    max: durationToText(NOTICE_MAX),
  });

  const same = isScheduled(ctx, upgrade, digest) ? versionsOf(ctx).scheduled : undefined;
  // A postponement only lengthens the notice that was given.
  if (same === undefined || time < same.time) {
    const earliest = earliestStart(ctx, waivesDelay, openedAt);
    check(time >= earliest, "NOTICE_TOO_SHORT", { earliest });
  }

  const isConfirmed = same?.time === time;
  // L-1002: an early copy looks like a confirmation to the voters, and its execution would reject the real one.
  check(!isConfirmed || time <= openedAt, "WRONG_STATUS", {
    reason: "the upgrade is already scheduled for this time",
  });

  setScheduledDigest(ctx, digest);
  update(ctx, { scheduled: { upgrade, time, ready: same?.ready ?? [], isConfirmed } });
  ctx.emit(upgradeScheduled, { upgrade, startsAt: time, digest });
}

export function cancelUpgrade(ctx: Context): void {
  ctx.emit(upgradeCancelled, { upgrade: requireScheduled(ctx).upgrade });
  setScheduledDigest(ctx, undefined);
  update(ctx, { scheduled: undefined });
}

export const setUpgradeReady = operation({
  name: "validator.setUpgradeReady",
  number: 4150,
  fields: { upgrade: upgradeSchema, isReady: boolean, digest: trailing(digestSchema) },
  who: "A validator key",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Declare whether this validator's node can run the scheduled upgrade. For a ledger version, `digest` must be the scheduled one. The upgrade starts only when enough validators are ready. A node sends the operation by itself.",
  events: [upgradeReadySet],
  alwaysAllowed: true,
  by: ["validator"],
  run(ctx, { upgrade, isReady, digest }) {
    const { sender: key } = ctx;
    const { participant } = ctx.require(validators, key);
    const scheduled = requireScheduled(ctx);
    check(isScheduled(ctx, upgrade, digest), "WRONG_STATUS", {
      reason: "another upgrade is scheduled",
    });
    check(includesId(scheduled.ready, key) !== isReady, "DUPLICATE");
    const { members } = readValidatorSet(ctx);
    const others = withoutId(scheduled.ready, key).filter((it) => includesId(members, it));
    update(ctx, { scheduled: { ...scheduled, ready: isReady ? [...others, key] : others } });
    ctx.emit(upgradeReadySet, { key, participant, isReady });
  },
});
