/** Readings of a unit's meters, at most one per interval. */
import type { ConfigSection } from "@touchmark/client";
import { idToText, Nanos, optional, tuple } from "@touchmark/core";
import { METER_TOTAL_MAX, METERS } from "@touchmark/state";
import { meterValues } from "../buffer/event.ts";
import type { Observation } from "../machine-data/input.ts";
import { isClockError, now } from "../machine-data/time.ts";
import {
  isOneOf,
  loadState,
  numberOf,
  type Rule,
  type RuleContext,
  type RuleRun,
  readScale,
  saveState,
  toInteger,
} from "./rule.ts";
import { readUnitSettings, type UnitSettings } from "./unit-settings.ts";

interface MeterSource {
  readonly meter: string;
  readonly observation: string;
  readonly scale: (value: number) => number;
}

interface MeterSettings extends UnitSettings {
  readonly sources: readonly MeterSource[];
}

const stateSchema = tuple({
  values: meterValues,
  /** The time of the latest value. */
  at: Nanos.schema,
  /** The gateway's time when a value arrived that no reading has yet. */
  waitingSince: optional(Nanos.schema),
});

/**
 * Keeps the latest value of each of a unit's meters, and queues them together as one reading once all have a
 * value. Readings are `every` apart in the machine's time, unless values have waited that long or the data
 * ends.
 */
function startRun({ unit, every, sources }: MeterSettings, context: RuleContext): RuleRun {
  const series = `reading ${idToText("unit", unit)}`;
  let state = loadState(context, series, stateSchema) ?? {
    values: [],
    at: Nanos.of(0n),
    waitingSince: undefined,
  };

  const queueReading = (interval: bigint) => {
    const { at } = state;
    const values = sources.flatMap(({ meter }) => state.values.filter((it) => it.meter === meter));
    const last = context.queue.latest(series, at);
    if (values.length < sources.length || (last !== undefined && at - last.from < interval)) return;
    context.queue.add({ series, from: at, to: at, body: { kind: "reading", unit, values } });
    state = { ...state, waitingSince: undefined };
  };

  const update = ({ meter, scale }: MeterSource, observation: Observation) => {
    const number = numberOf(context, observation);
    if (number === undefined) return;

    const value = toInteger(Math.floor(scale(number)));
    if (value < 0 || value > METER_TOTAL_MAX) {
      context.reject({ reason: `${meter} must be from 0 to ${METER_TOTAL_MAX}`, data: `${value}` });
      return;
    }

    // A reading waits for the next timestamp, because the other meters may have values with the same one.
    if (state.waitingSince !== undefined && observation.time > state.at) queueReading(every);
    const values = [...state.values.filter((it) => it.meter !== meter), { meter, value }];
    state = { values, at: observation.time, waitingSince: state.waitingSince ?? now() };
  };

  return {
    apply(item) {
      if (item.kind !== "observation") return;
      // The ledger accepts only readings that are later than the last one.
      if (item.time < state.at && !isClockError(state.at, item.time)) return;
      for (const source of sources) if (isOneOf(item.name, [source.observation])) update(source, item);
    },
    flush(isEnd) {
      const { waitingSince } = state;
      if (waitingSince !== undefined) queueReading(isEnd || now() - waitingSince >= every ? 1n : every);
    },
    save: () => saveState(context, series, stateSchema, state),
  };
}

export interface MeterRule extends Pick<UnitSettings, "unit"> {
  readonly rule: Rule;
  /** The name of the meter device's key in the key store. */
  readonly key: string;
  readonly observations: readonly string[];
}

export function readMeterRule(section: ConfigSection): MeterRule {
  const values = section.section("values");
  const sources = METERS.filter((it) => values.has(it)).map((meter) => {
    const source = values.section(meter);
    const observation = source.text("observation") ?? source.missing("observation");
    return { meter, observation, scale: readScale(source) };
  });
  if (sources.length === 0) section.fail("values", `expected one or more of ${METERS.join(", ")}`);
  const settings = { ...readUnitSettings(section), sources };
  const key = section.text("key") ?? section.missing("key");
  const observations = sources.map((it) => it.observation);
  return { unit: settings.unit, key, observations, rule: (context) => startRun(settings, context) };
}
