import { message as messageSchema } from "@touchmark/consensus";
import { encode } from "@touchmark/core";
import { expect, test } from "vitest";
import { type Plan, quietPlan } from "../../src/plan/plan.ts";
import type { RunEvent, RunListener } from "../../src/world/events.ts";
import { RUN_EPOCH, SECONDS, type SimTime } from "../../src/world/time.ts";
import { byTime, load, partition, range, runChecked } from "./plans.ts";

const VALIDATORS = 4;
const AWAY = VALIDATORS - 1;
const OTHERS = range(AWAY);
const CUT_AT = 3 * SECONDS;
const MINUTE = 60 * SECONDS;
/** How long the other hosts are measured after the reconnection. */
const SPAN = 20 * SECONDS;
const VALID_FOR = 100 * SECONDS;

/**
 * One transaction per minute, rising to one per second around the reconnection. Host 3 is partitioned for
 * `away`, or for good if `returns` is false.
 */
function planOf(away: SimTime, returns: boolean): Plan {
  const quiet = quietPlan({ seed: 1, validators: VALIDATORS, transactions: 20 });
  const backAt = CUT_AT + away;
  const end = backAt + 2 * SPAN;
  const submissions = byTime([
    ...quiet.submissions,
    ...load({ from: 5 * SECONDS, until: backAt - SPAN, every: MINUTE, to: OTHERS, validFor: VALID_FOR }),
    ...load({ from: backAt - SPAN, until: end, every: SECONDS, to: OTHERS, validFor: VALID_FOR }),
  ]);
  // Crash the leader, so that the others are in a later view when host 3 returns.
  const faults = byTime([
    { kind: "crash", hosts: [0], at: CUT_AT + SECONDS } as const,
    { kind: "restart", hosts: [0], at: CUT_AT + 20 * SECONDS } as const,
    ...partition([AWAY], OTHERS, CUT_AT, returns ? backAt : end + 1),
  ]);
  return { ...quiet, submissions, faults, healedAt: backAt, deadline: end, targetHeight: 1 };
}

/** Measures the other hosts for `SPAN` after the partition ends, or would have ended. */
class OthersWatch implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["sent", "delivered", "replicaEvent"]);
  private readonly backAt: SimTime;
  private newest = 0;
  /** Messages between the other hosts. */
  messages = 0;
  bytes = 0;
  /** Messages and bytes sent to the returning host. */
  bytesToAway = 0;
  heights = 0;
  viewChanges = 0;
  /** How long the returning host took to catch up. */
  caughtUpAfter: SimTime | undefined;

  constructor(backAt: SimTime) {
    this.backAt = backAt;
  }

  observe(event: RunEvent): void {
    const since = Number(event.at - RUN_EPOCH) - this.backAt;
    if (event.kind === "delivered") this.delivered(event.host, event.block.height, since);
    if (since < 0 || since > SPAN) return;
    if (event.kind === "replicaEvent" && event.replicaEvent.kind === "viewChange") this.viewChanges += 1;
    if (event.kind !== "sent" || event.host === AWAY || event.host === event.to) return;
    const bytes = encode(messageSchema, event.message).length;
    if (event.to === AWAY) {
      this.bytesToAway += bytes;
    } else {
      this.messages += 1;
      this.bytes += bytes;
    }
  }

  private delivered(host: number, height: number, since: SimTime): void {
    if (host !== AWAY) {
      if (height > this.newest && since > 0 && since <= SPAN) this.heights += 1;
      this.newest = Math.max(this.newest, height);
    } else if (since > 0 && height >= this.newest) this.caughtUpAfter ??= since;
  }
}

function watchOthers(away: SimTime, returns: boolean): OthersWatch {
  const watch = new OthersWatch(CUT_AT + away);
  const { violations } = runChecked(planOf(away, returns), { listeners: [watch] });
  // A host that never returns necessarily violates progress.
  if (returns) expect(violations).toEqual([]);
  return watch;
}

/**
 * S-4: however long the absence, the lane is at most LANE_AHEAD / 2 batches ahead, which bounds the extra
 * traffic.
 */
const EXTRA_MESSAGES_MAX = 1_000;
const EXTRA_BYTES_MAX = 500_000;
/** Allowance per missed height for the block, its certificate and normal traffic. */
const BYTES_PER_HEIGHT = 8_000;
const CATCH_UP_WITHIN = 5 * SECONDS;

export function longAbsenceTests(minutes: number): void {
  test(`P-5, S-4 trace (h): a replica that returns after ${minutes} min catches up within 5 s, with no view change and little extra traffic`, () => {
    const away = minutes * MINUTE;
    const without = watchOthers(away, false);
    const watch = watchOthers(away, true);
    expect(watch.viewChanges).toBe(0);
    expect(watch.caughtUpAfter).toBeLessThan(CATCH_UP_WITHIN);
    expect(watch.heights).toBeGreaterThanOrEqual(without.heights);
    expect(watch.messages - without.messages).toBeLessThan(EXTRA_MESSAGES_MAX);
    expect(watch.bytes - without.bytes).toBeLessThan(EXTRA_BYTES_MAX);
    const missed = minutes + 2 * watch.heights;
    expect(watch.bytesToAway).toBeLessThan(missed * BYTES_PER_HEIGHT);
  });
}
