/** Counts pieces into batches, from a machine's running total. */
import type { ConfigSection } from "@touchmark/client";
import { DAY, Duration, HOUR, integer, Nanos, optional, SECOND, tuple } from "@touchmark/core";
import { STOCK_PIECES_MAX } from "@touchmark/state";
import type { Observation } from "../machine-data/input.ts";
import { formatTimestamp, isClockError, now } from "../machine-data/time.ts";
import {
  isOneOf,
  loadState,
  numberOf,
  type Rule,
  type RuleContext,
  type RuleRun,
  readName,
  saveState,
  toInteger,
} from "./rule.ts";

const PREFIX_BYTES_MAX = 32;

interface BatchSettings {
  readonly counter: string;
  readonly size: number;
  readonly idle: Duration;
  readonly prefix: string;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `from` and `to` are the machine's times of the first and the last piece. `seenAt` is the gateway's time. */
const openBatch = tuple({ pieces: count, from: Nanos.schema, to: Nanos.schema, seenAt: Nanos.schema });
const stateSchema = tuple({ total: optional(count), at: Nanos.schema, open: optional(openBatch) });

/**
 * Turns the increases of a piece counter into batches. The open batch ends when it has `size` pieces, after
 * `idle` without a piece, or when the counter or the clock goes back.
 */
function startRun({ counter, size, idle, prefix }: BatchSettings, context: RuleContext): RuleRun {
  const series = `batch ${context.input}`;
  let { total, at = Nanos.of(0n), open } = loadState(context, series, stateSchema) ?? {};

  const endBatch = () => {
    if (open === undefined) return;
    const { from, to, pieces } = open;
    // The same activity gives the same number, so the ledger refuses a replay into an empty buffer.
    const number = prefix + formatTimestamp(from).replace(/[-:Z]/g, "");
    const activity = { job: undefined, content: undefined, isImported: context.isFinite };
    context.queue.add({ series, from, to, body: { kind: "batch", ...activity, number, pieces } });
    open = undefined;
  };

  const update = ({ time }: Observation, value: number) => {
    // The first value is only the baseline. So is a lower one: counting it could count old pieces again.
    const added = value - (total ?? value);
    total = value;
    at = time;

    if (open !== undefined && (added < 0 || time < open.to || time - open.to >= idle)) endBatch();
    if (added > STOCK_PIECES_MAX) {
      context.reject({ reason: `${counter} rose too far`, data: `${value}` });
    } else if (added > 0) {
      open = { pieces: (open?.pieces ?? 0) + added, from: open?.from ?? time, to: time, seenAt: now() };
    }
    if (open !== undefined && open.pieces >= size) endBatch();
  };

  return {
    apply(item) {
      if (item.kind !== "observation" || !isOneOf(item.name, [counter])) return;
      // A redelivered value would look like a reset. The next total includes any piece that is skipped here.
      if (item.time <= at && !isClockError(at, item.time)) return;

      const value = numberOf(context, item);
      if (value === undefined) return;
      if (Number.isSafeInteger(value) && value >= 0) update(item, toInteger(value));
      else context.reject({ reason: `${counter} is not a count`, data: `${value}` });
    },
    flush(isEnd) {
      if (open !== undefined && (isEnd || now() - open.seenAt >= idle)) endBatch();
    },
    save: () => saveState(context, series, stateSchema, { total, at, open }),
  };
}

export function readBatchRule(section: ConfigSection): { readonly rule: Rule; readonly counter: string } {
  const settings = {
    counter: section.text("counter") ?? section.missing("counter"),
    size: section.integer("size", 1, STOCK_PIECES_MAX) ?? section.missing("size"),
    idle: section.duration("idle", Duration.of(SECOND), Duration.of(DAY)) ?? Duration.of(HOUR),
    prefix: readName(section, "prefix", PREFIX_BYTES_MAX) ?? "",
  };
  return { counter: settings.counter, rule: (context) => startRun(settings, context) };
}
