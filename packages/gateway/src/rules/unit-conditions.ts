/** The minimum and maximum of a unit's condition, such as its temperature, in each interval. */
import type { ConfigSection } from "@touchmark/client";
import { idToText, integer, Nanos, tuple, type ValueOf } from "@touchmark/core";
import { MEASURED_BYTES_MAX, MEASURED_IN_BYTES_MAX, measure } from "../buffer/event.ts";
import { TELEMETRY_BYTES_MAX, Telemetry } from "../buffer/telemetry.ts";
import type { Observation } from "../machine-data/input.ts";
import { isClockError, now } from "../machine-data/time.ts";
import {
  isOneOf,
  loadState,
  numberOf,
  type Rule,
  type RuleContext,
  type RuleRun,
  readName,
  readScale,
  saveState,
  toInteger,
} from "./rule.ts";
import { readUnitSettings, type UnitSettings } from "./unit-settings.ts";

interface Settings extends UnitSettings {
  readonly observation: string;
  readonly measured: string;
  readonly in: string;
  readonly scale: (value: number) => number;
}

const intervalSchema = tuple({
  from: Nanos.schema,
  to: Nanos.schema,
  min: measure,
  max: measure,
  bytes: integer(0, Number.MAX_SAFE_INTEGER),
  /** The gateway's time at the first observation. */
  openedAt: Nanos.schema,
});

type Interval = ValueOf<typeof intervalSchema>;

/**
 * Collects one observation's samples into intervals, and queues each interval's range and telemetry as one
 * event. At most one interval is open, and it is saved with the rule's state. Samples at times that were
 * already reported are skipped.
 */
function startRun(settings: Settings, context: RuleContext): RuleRun {
  const { unit, every, measured } = settings;
  const series = `unit condition ${context.input} ${idToText("unit", unit)} ${measured}`;
  const telemetry = new Telemetry(context.database, series);
  let open = loadState(context, series, intervalSchema);

  const close = () => {
    if (open === undefined) return;
    const { from, to, min, max } = open;
    const body = { kind: "unitCondition", unit, measured, in: settings.in, min, max } as const;
    const file = telemetry.take(open, { unit: idToText("unit", unit), measured });
    context.queue.add({ series, from, to, body, telemetry: file });
    open = undefined;
  };

  const endsBefore = (interval: Interval, time: Nanos) => {
    if (isClockError(interval.to, time)) return true;
    if (time <= interval.to) return false;
    return time - interval.from >= every || interval.bytes >= context.telemetryBytesMax;
  };

  const add = ({ time, name, value }: Observation, scaled: number) => {
    if (open !== undefined && endsBefore(open, time)) close();
    const before = open ?? { from: time, to: time, min: scaled, max: scaled, bytes: 0, openedAt: now() };

    // Only a later time closes an interval. The value of a rejected sample still counts for the range.
    const isFull = before.bytes >= TELEMETRY_BYTES_MAX;
    if (isFull) {
      context.reject({
        reason: `the time of ${name} does not advance. Check the machine's clock`,
        data: `${value}`,
      });
    }

    const addedBytes = isFull ? 0 : telemetry.add({ time, name, value });
    open = {
      from: time < before.from ? time : before.from,
      to: time > before.to ? time : before.to,
      min: Math.min(before.min, scaled),
      max: Math.max(before.max, scaled),
      bytes: before.bytes + addedBytes,
      openedAt: before.openedAt,
    };
  };

  return {
    apply(item) {
      if (item.kind !== "observation" || !isOneOf(item.name, [settings.observation])) return;

      const number = numberOf(context, item);
      const earlier = context.queue.latest(series, item.time);
      // This time belongs to an interval that was reported before.
      if (number === undefined || (earlier !== undefined && item.time <= earlier.to)) return;

      const scaled = toInteger(settings.scale(number));
      if (Number.isSafeInteger(scaled)) add(item, scaled);
      else context.reject({ reason: `${item.name} is too large`, data: `${item.value}` });
    },
    flush(isEnd) {
      if (open !== undefined && (isEnd || now() - open.openedAt >= every)) close();
    },
    save: () => saveState(context, series, intervalSchema, open),
  };
}

export function readUnitConditionRule(section: ConfigSection): Rule {
  const settings: Settings = {
    ...readUnitSettings(section),
    observation: section.text("observation") ?? section.missing("observation"),
    measured: readName(section, "measured", MEASURED_BYTES_MAX) ?? section.missing("measured"),
    in: readName(section, "in", MEASURED_IN_BYTES_MAX) ?? "",
    scale: readScale(section),
  };
  return (context) => startRun(settings, context);
}
