/** The machine's condition, from its own alarms, from thresholds and from gaps in its data. */
import type { ConfigSection } from "@touchmark/client";
import { CODE_BYTES_MAX, MESSAGE_BYTES_MAX, truncate } from "../buffer/event.ts";
import { CONDITION_SERIES_PREFIX } from "../buffer/queue.ts";
import type { Condition, Observation } from "../machine-data/input.ts";
import { isOneOf, numberOf, parseNumber, type Rule, type RuleContext, readName } from "./rule.ts";

const GAP_CODE = "DATA_GAP";

function bodyOf({ code, level, message }: Omit<Condition, "kind" | "time">) {
  return {
    kind: "condition",
    code: truncate(code, CODE_BYTES_MAX) || "UNKNOWN",
    level,
    message: truncate(message, MESSAGE_BYTES_MAX),
  } as const;
}

/**
 * Returns a function for one batch. It compares with the level at the condition's own time, so that a replay
 * finds no change. A level that returns at the same time is numbered, which a replay of the batch repeats.
 */
function reporter({ queue, input }: RuleContext): (condition: Omit<Condition, "kind">) => void {
  const lastLevels = new Map<string, string>();
  const counts = new Map<string, number>();
  return (condition) => {
    const { time, level } = condition;
    const body = bodyOf(condition);
    const series = `${CONDITION_SERIES_PREFIX}${input} ${body.code}`;
    const moment = `${time} ${series}`;
    const count = (counts.get(`${level} ${moment}`) ?? 0) + (lastLevels.get(moment) === level ? 0 : 1);
    counts.set(`${level} ${moment}`, count);
    lastLevels.set(moment, level);
    const before = queue.latest(series, time)?.body;
    if ((before?.kind === "condition" ? before.level : "normal") !== level) {
      queue.add({ series, from: time, to: time, tag: count === 1 ? level : `${level} ${count}`, body });
    }
  };
}

/** Applies to every input. */
export const reportedConditions: Rule = (context) => {
  const report = reporter(context);
  return {
    apply(item) {
      if (item.kind === "condition") report(item);
      if (item.kind !== "gap") return;
      context.warn(`data was lost: ${item.reason}`);
      const body = bodyOf({ code: GAP_CODE, level: "warning", message: item.reason });
      context.queue.add({ series: `gap ${context.input}`, from: item.time, to: item.time, body });
    },
  };
};

/** Returns whether the condition is active, or undefined if the observation has no usable value. */
function readTest(section: ConfigSection): (context: RuleContext, it: Observation) => boolean | undefined {
  const states = section.texts("is");
  const above = section.parsed("above", "a number", parseNumber);
  const below = section.parsed("below", "a number", parseNumber);
  if ((states === undefined) === ((above ?? below) === undefined)) {
    section.fail("observation", "expected either `is`, or one or both of `above` and `below`");
  }

  if (states !== undefined) return (_, { value }) => isOneOf(value, states);
  return (context, observation) => {
    const value = numberOf(context, observation);
    return value === undefined ? undefined : value > (above ?? value) || value < (below ?? value);
  };
}

export function readConditionRule(section: ConfigSection): Rule {
  const code = readName(section, "code", CODE_BYTES_MAX) ?? section.missing("code");
  const name = section.text("observation") ?? section.missing("observation");
  const level = section.choice("level", ["warning", "fault"]) ?? "warning";
  const test = readTest(section);
  return (context) => {
    const report = reporter(context);
    return {
      apply(item) {
        if (item.kind !== "observation" || !isOneOf(item.name, [name])) return;
        const isActive = test(context, item);
        const message = `${name} is ${item.value}`;
        if (isActive !== undefined) {
          report({ time: item.time, code, level: isActive ? level : "normal", message });
        }
      },
    };
  };
}
