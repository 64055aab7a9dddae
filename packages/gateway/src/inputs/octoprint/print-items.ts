/** The steps, telemetry and conditions that record a print. */
import { bytesToHex, Nanos } from "@touchmark/core";
import type { Condition, Item } from "../../machine-data/input.ts";
import { now, timeFromMs } from "../../machine-data/time.ts";
import type { Printer } from "./api.ts";
import type { PrintResult } from "./print-result.ts";
import type { Print } from "./state.ts";

const CODES = {
  printFailed: "PRINT_FAILED",
  extraPrint: "EXTRA_PRINT",
  fileMismatch: "FILE_MISMATCH",
} as const;
const RECENT_SAMPLES = 30;
const ALL_SAMPLES = 20_000;
/** OctoPrint takes a sample every few seconds. */
const SAMPLE_SPACING_SECONDS_MAX = 30;

/** OctoPrint's clock may be wrong, but every time in a step must be after its start and not in the future. */
function timeDuring({ requestedAt }: Print, seconds: number | undefined): Nanos {
  const current = now();
  const reported = timeFromMs((seconds ?? Number.NaN) * 1000) ?? current;
  const time = reported < current ? reported : current;
  return time > requestedAt ? time : Nanos.of(requestedAt + 1n);
}

function condition(time: Nanos, code: string, level: Condition["level"], message: string): Condition {
  return { kind: "condition", time, code, level, message };
}

export function mismatchCondition(message: string): Condition {
  return condition(now(), CODES.fileMismatch, "fault", message);
}

export function startItems(
  { isStepOpen, job, digest, requestedAt: time }: Print,
  step: string,
): readonly Item[] {
  if (isStepOpen) return [];
  return [
    // The gateway records only changes of a level, so the conditions of earlier prints must end.
    ...Object.values(CODES).map((code) => condition(time, code, "normal", "A new print has started")),
    {
      kind: "step-start",
      time,
      job,
      step,
      content: digest,
      parameters: { "gcode-sha256": bytesToHex(digest) },
    },
  ];
}

export function endItems(print: Print, { kind, prints, endedAt, error }: PrintResult): readonly Item[] {
  const time = timeDuring(print, endedAt);
  const items: Item[] = [
    { kind: "step-end", time, outcome: kind === "succeeded" ? "completed" : "interrupted" },
  ];
  if (kind !== "succeeded" && error !== undefined) {
    items.push(condition(time, CODES.printFailed, "fault", `The print failed: ${error}`));
  } else if (kind === "unknown") {
    items.push(
      condition(time, CODES.printFailed, "fault", "The print stopped, and OctoPrint has no result for it"),
    );
  } else if (kind === "failed") {
    items.push(
      condition(
        time,
        CODES.printFailed,
        "warning",
        "The print was cancelled or the printer was disconnected",
      ),
    );
  }
  if (prints > 1) {
    items.push(
      condition(time, CODES.extraPrint, "warning", `The file was printed ${prints} times in OctoPrint`),
    );
  }
  return items;
}

/**
 * Reads at most one sample per second from OctoPrint's history, which also covers the time that the gateway was
 * down. `until` is in seconds by OctoPrint's clock.
 */
export async function temperatureItems(
  printer: Printer,
  print: Print,
  until = Number.POSITIVE_INFINITY,
): Promise<{ readonly items: readonly Item[]; readonly sampledTo: number }> {
  let { sampledTo } = print;
  let samples = await printer.temperatures(RECENT_SAMPLES);
  if ((samples[0]?.time ?? sampledTo) > sampledTo) samples = await printer.temperatures(ALL_SAMPLES);

  const items: Item[] = [];
  const resumesAt = Math.min(samples[0]?.time ?? until, until);
  if (Number.isFinite(resumesAt) && resumesAt > sampledTo + SAMPLE_SPACING_SECONDS_MAX) {
    const reason = `OctoPrint no longer has ${Math.round(resumesAt - sampledTo)} seconds of the print's temperatures`;
    items.push({ kind: "gap", time: timeDuring(print, resumesAt), reason });
  }

  for (const sample of samples) {
    if (sample.time <= sampledTo || sample.time > until) continue;
    sampledTo = sample.time;
    const time = timeDuring(print, sample.time);
    for (const [name, value] of sample.values) items.push({ kind: "observation", time, name, value });
  }
  return { items, sampledTo };
}
