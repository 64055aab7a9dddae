/** Parses the lines that an MTConnect adapter sends (SHDR), such as `TIME|execution|ACTIVE|line|412`. */
import type { Nanos } from "@touchmark/core";
import { parseTimestamp } from "../../machine-data/time.ts";
import type { DataItem, Device } from "./devices.ts";
import { conditionStateOf, excerpt, type Reading } from "./reading.ts";

const MULTILINE = "--multiline--";
/** The number of fields that follow the key. A condition takes the rest of the line. */
const FIELD_COUNTS = { value: 1, message: 2, "time-series": 3 } as const;

/** A pipe within a value is written as `\|`, and the value is then in double quotes. */
function splitFields(line: string): readonly string[] {
  if (!line.includes("\\|")) return line.split("|").map((it) => it.trim());
  const fields: string[][] = [];
  for (const part of line.split("|")) {
    const last = fields.at(-1);
    if (last?.[0]?.startsWith('"') && last.at(-1)?.endsWith("\\")) last.push(part);
    else fields.push([part]);
  }
  return fields
    .map((it) => it.join("|").replaceAll("\\|", "|"))
    .map((it) => (it.includes("|") ? it.replace(/^"|"$/g, "") : it).trim());
}

/** A timestamp may end in `@` and the duration that a statistic covers. */
function timeOf(field: string): Nanos | undefined {
  return parseTimestamp(field.replace(/@[\d.]+$/, ""));
}

/**
 * Without a Devices file, a condition is recognised by its fields: state, code, severity, qualifier and message.
 * In a list of keys and values, the qualifier's place holds a key.
 */
function guessForm(fields: readonly string[], keyAt: number): DataItem["form"] {
  const isCondition =
    conditionStateOf(fields[keyAt + 1] ?? "") !== undefined &&
    /^(?:high|low|)$/i.test(fields[keyAt + 4] ?? "-");
  return isCondition ? "condition" : "value";
}

export class ShdrParser {
  /** The line that ends the asset document that is being skipped. Undefined outside such a document. */
  terminator: string | undefined;
  private readonly device: Device | undefined;
  private readonly deviceNames: readonly string[];

  /** Keys with the prefix of a device other than `deviceNames` are skipped. Without names, all keys are kept. */
  constructor(device: Device | undefined, deviceNames: readonly string[], terminator: string | undefined) {
    this.device = device;
    this.deviceNames = deviceNames;
    this.terminator = terminator;
  }

  /** `place` is the file and the line number. A malformed line still yields the values before its defect. */
  parse(line: string, place: string): readonly Reading[] {
    const text = line.trim();
    const fields = splitFields(text);
    const time = timeOf(fields[0] ?? "");
    const readings: Reading[] = [];
    const reject = (problem: string) =>
      readings.push({ kind: "malformed", reason: `${place}: ${problem}`, data: line });
    if (this.terminator !== undefined) {
      // A timestamp ends the document too. Otherwise one cut-off document would hide the rest of the log.
      if (time === undefined && text !== this.terminator) return [];
      if (time !== undefined) {
        reject(`the asset before this line does not end with ${excerpt(this.terminator)}`);
      }
      this.terminator = undefined;
      if (time === undefined) return [];
    }
    // Lines that start with "*" are commands to the agent, such as "* PONG".
    if (text === "" || text.startsWith("*")) return [];
    const defect =
      time === undefined
        ? `expected a timestamp such as 2024-05-01T08:00:00Z, got ${excerpt(fields[0] ?? "")}`
        : this.readFields(time, fields, readings);
    if (defect !== undefined) reject(defect);
    return readings;
  }

  /** Adds to `readings`, and returns the defect of the line if it has one. */
  private readFields(time: Nanos, fields: readonly string[], readings: Reading[]): string | undefined {
    if (fields.length === 1) return "the timestamp is not followed by a key and a value";
    if (fields[1]?.startsWith("@")) {
      this.terminator = fields.findLast((it) => it.startsWith(MULTILINE));
      return undefined;
    }
    // Some adapters end each line with a pipe.
    for (let at = 1; at < fields.length - (fields.at(-1) === "" && at > 1 ? 1 : 0);) {
      const read = this.readItem(time, fields, at);
      if (typeof read === "string") return read;
      readings.push(...read.readings);
      at = read.next;
    }
    return undefined;
  }

  private readItem(
    time: Nanos,
    fields: readonly string[],
    at: number,
  ): string | { readonly readings: readonly Reading[]; readonly next: number } {
    const field = fields[at] ?? "";
    if (field === "") return `field ${at + 1} should be a key, but is empty`;
    const key = this.ownKey(field);
    const known = this.device?.items.get(key ?? "");
    const { name = key ?? "", alias, form = guessForm(fields, at) } = known ?? {};
    if (form === "condition") {
      const [level = "", nativeCode = "", , , ...message] = fields.slice(at + 1);
      const state = conditionStateOf(level);
      if (state === undefined) {
        return `the condition ${excerpt(field)} is ${excerpt(level)}, not NORMAL, WARNING, FAULT or UNAVAILABLE`;
      }
      const reading = {
        kind: "condition",
        time,
        name,
        state,
        nativeCode,
        message: message.join("|"),
      } as const;
      return { readings: key === undefined ? [] : [reading], next: fields.length };
    }
    const last = at + FIELD_COUNTS[form];
    const value = fields[last];
    if (value === undefined) return `the key ${excerpt(field)} has no value`;
    return {
      readings: key === undefined ? [] : [{ kind: "value", time, name, alias, value }],
      next: last + 1,
    };
  }

  /** Removes the device prefix, as in `mill:execution`. Undefined for the key of another device. */
  private ownKey(field: string): string | undefined {
    const colon = field.indexOf(":");
    if (colon < 0 || this.deviceNames.length === 0 || this.device?.items.has(field)) return field;
    return this.deviceNames.includes(field.slice(0, colon)) ? field.slice(colon + 1) : undefined;
  }
}
