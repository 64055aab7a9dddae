/**
 * L-1000: scheduling an upgrade. No rule here asks what the running binary supports, because old and new binaries
 * must reach the same result.
 */
import { addNanos, boolean, DAY, Duration, durationToText, equalBytes, MINUTE, Nanos } from "@touchmark/core";
import { includesId, withoutId } from "../../execution/checks.ts";
import { type Context, event, operation } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import { readValidatorSet, validators } from "../../execution/validators.ts";
import { isSameUpgrade, versionsOf } from "../../execution/versions.ts";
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
  { upgrade: upgradeSchema, startsAt: Nanos.schema },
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

function update(ctx: Context, changes: Partial<Versions>): void {
  ctx.put(versions, SINGLETON_KEY, { ...versionsOf(ctx), ...changes });
}

function requireScheduled(ctx: Context) {
  return versionsOf(ctx).scheduled ?? refuse("NOT_FOUND", { record: "scheduled upgrade" });
}

function requireNew(ctx: Context, upgrade: Upgrade): void {
  const { active, modules } = versionsOf(ctx);
  if (upgrade.kind === "ledger") {
    check(upgrade.version === active + 1, "VERSION_ORDER");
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
  requireNew(ctx, upgrade);
  check(time <= ctx.now + NOTICE_MAX, "DEADLINE_OUT_OF_BOUNDS", {
    field: "time",
    max: durationToText(NOTICE_MAX),
  });
  const { scheduled } = versionsOf(ctx);
  const same = scheduled !== undefined && isSameUpgrade(scheduled.upgrade, upgrade) ? scheduled : undefined;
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
  update(ctx, { scheduled: { upgrade, time, ready: same?.ready ?? [], isConfirmed } });
  ctx.emit(upgradeScheduled, { upgrade, startsAt: time });
}

export function cancelUpgrade(ctx: Context): void {
  ctx.emit(upgradeCancelled, { upgrade: requireScheduled(ctx).upgrade });
  update(ctx, { scheduled: undefined });
}

export const setUpgradeReady = operation({
  name: "validator.setUpgradeReady",
  number: 4150,
  fields: { upgrade: upgradeSchema, isReady: boolean },
  who: "A validator key",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Declare whether this validator's node can run the scheduled upgrade. The upgrade starts only when enough validators are ready. A node sends the operation by itself.",
  events: [upgradeReadySet],
  alwaysAllowed: true,
  by: ["validator"],
  run(ctx, { upgrade, isReady }) {
    const { sender: key } = ctx;
    const { participant } = ctx.require(validators, key);
    const scheduled = requireScheduled(ctx);
    check(isSameUpgrade(scheduled.upgrade, upgrade), "WRONG_STATUS", {
      reason: "another upgrade is scheduled",
    });
    check(includesId(scheduled.ready, key) !== isReady, "DUPLICATE");
    const { members } = readValidatorSet(ctx);
    const others = withoutId(scheduled.ready, key).filter((it) => includesId(members, it));
    update(ctx, { scheduled: { ...scheduled, ready: isReady ? [...others, key] : others } });
    ctx.emit(upgradeReadySet, { key, participant, isReady });
  },
});
