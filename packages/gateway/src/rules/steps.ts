/** Finds the steps in an input, and collects their telemetry. */
import type { ConfigSection } from "@touchmark/client";
import {
  boolean,
  DAY,
  type Digest,
  Duration,
  digestSchema,
  idToText,
  integer,
  list,
  Nanos,
  optional,
  portableHasher,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { JOB_TEXT_BYTES_MAX, STEP_NAME_BYTES_MAX, truncate } from "../buffer/event.ts";
import type { QueuedEvent } from "../buffer/queue.ts";
import { type Sample, TELEMETRY_BYTES_MAX, Telemetry } from "../buffer/telemetry.ts";
import type { Item, Observation, StepDefaults, StepStart } from "../machine-data/input.ts";
import { formatTimestamp, isClockError } from "../machine-data/time.ts";
import {
  isOneOf,
  loadState,
  type Rule,
  type RuleContext,
  type RuleRun,
  readName,
  saveState,
} from "./rule.ts";

const PARAMETERS_MAX = 64;
const PARAMETER_BYTES_MAX = 1_024;
const NO_DEFAULTS: StepDefaults = { state: [], running: [], completed: [], interrupted: [], parameters: [] };

interface StepSettings extends StepDefaults {
  readonly name: string | undefined;
  /** The observation that holds the job's id. */
  readonly job: string | undefined;
  readonly minDuration: Duration;
}

const parameterText = text(0, PARAMETER_BYTES_MAX);
const parameterList = list(tuple({ name: parameterText, value: parameterText }), 0, PARAMETERS_MAX);
type ParameterList = ValueOf<typeof parameterList>;
const jobText = optional(text(0, JOB_TEXT_BYTES_MAX));

const openStep = tuple({
  from: Nanos.schema,
  /** The time of the latest observation. */
  to: Nanos.schema,
  name: optional(text(1, STEP_NAME_BYTES_MAX)),
  job: jobText,
  content: optional(digestSchema),
  parameters: parameterList,
  bytes: integer(0, Number.MAX_SAFE_INTEGER),
  /** Many controllers return to the same idle state after a fault as after a good cycle. */
  isFaulted: boolean,
});
type OpenStep = ValueOf<typeof openStep>;

/** `job` and `parameters` are the machine's last values, which the next step starts with. */
const stateSchema = tuple({
  open: optional(openStep),
  job: jobText,
  parameters: parameterList,
  /** The time of the machine's last fault. A start with the same time can be listed after the fault. */
  faultedAt: optional(Nanos.schema),
});

function withParameter(parameters: ParameterList, name: string, value: string): ParameterList {
  const entry = { name: truncate(name, PARAMETER_BYTES_MAX), value: truncate(value, PARAMETER_BYTES_MAX) };
  return [...parameters.filter((it) => it.name !== entry.name), entry].slice(-PARAMETERS_MAX);
}

function parametersJson(parameters: ParameterList): Readonly<Record<string, string>> {
  const sorted = parameters.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return Object.fromEntries(sorted.map((it) => [it.name, it.value]));
}

function digestOfJson(value: unknown): Digest {
  return portableHasher.sha256(new TextEncoder().encode(JSON.stringify(value)));
}

class StepRun implements RuleRun {
  private readonly settings: StepSettings;
  private readonly context: RuleContext;
  private readonly series: string;
  private readonly telemetry: Telemetry;
  private open: OpenStep | undefined;
  private job: string | undefined;
  private parameters: ParameterList;
  private faultedAt: Nanos | undefined;
  /** The times of the faults in the current batch. A fault can be listed after an end with the same time. */
  private faultTimes: ReadonlySet<Nanos> = new Set();
  private hasLateItems = false;

  constructor(settings: StepSettings, context: RuleContext) {
    this.settings = settings;
    this.context = context;
    this.series = `step ${context.input}`;
    this.telemetry = new Telemetry(context.database, this.series);
    const state = loadState(context, this.series, stateSchema);
    this.open = state?.open;
    this.job = state?.job;
    this.parameters = state?.parameters ?? [];
    this.faultedAt = state?.faultedAt;
  }

  preview(items: readonly Item[]): void {
    const faults = items.flatMap((it) => (it.kind === "condition" && it.level === "fault" ? it.time : []));
    this.faultTimes = new Set(faults);
  }

  apply(item: Exclude<Item, { readonly kind: "malformed" }>): void {
    if (this.open !== undefined && isClockError(this.open.from, item.time)) {
      this.end(this.open.to, "interrupted");
    }
    // A redelivered end of the previous step must not end this one.
    if (this.open !== undefined && item.time < this.open.from) this.hasLateItems = true;
    else if (item.kind === "observation") this.observe(item);
    else if (item.kind === "step-start") this.start(item);
    else if (item.kind === "step-end") this.end(item.time, item.outcome);
    else if (item.kind === "gap") this.collect({ time: item.time, gap: item.reason });
    else if (item.level === "fault") this.noteFault(item.time);
  }

  flush(isEnd: boolean): void {
    if (isEnd && this.open !== undefined) this.end(this.open.to, "interrupted");
  }

  save(): void {
    const { context, open, job, parameters, faultedAt } = this;
    if (this.hasLateItems) {
      context.warn(
        "ignored data from before the current step. Unless it was sent twice, check the machine's clock",
      );
    }
    saveState(context, this.series, stateSchema, { open, job, parameters, faultedAt });
  }

  private noteFault(time: Nanos): void {
    this.faultedAt = time;
    if (this.open !== undefined) this.open = { ...this.open, isFaulted: true };
  }

  private observe(observation: Observation): void {
    const { time, name, value } = observation;
    const { state, running, completed, interrupted } = this.settings;
    this.remember(observation);
    const isState = isOneOf(name, state);
    if (isState && this.open === undefined && isOneOf(value, running)) {
      this.start({ kind: "step-start", time });
    }
    this.collect({ time, name, value });
    if (isState && isOneOf(value, completed)) {
      this.end(time, this.open?.isFaulted || this.faultTimes.has(time) ? "interrupted" : "completed");
    } else if (isState && isOneOf(value, interrupted)) {
      this.end(time, "interrupted");
    }
  }

  /** A machine may report its state and its program in any order at one time, or report the program late. */
  private remember({ time, name, value }: Observation): void {
    const { open, settings } = this;
    if (settings.job !== undefined && isOneOf(name, [settings.job])) {
      this.job = isOneOf(value, ["", "UNAVAILABLE"]) ? undefined : truncate(`${value}`, JOB_TEXT_BYTES_MAX);
      if (open !== undefined && (time === open.from || open.job === undefined)) {
        this.open = { ...open, job: this.job };
      }
    } else if (isOneOf(name, settings.parameters)) {
      this.parameters = withParameter(this.parameters, name, `${value}`);
      if (open !== undefined && (time === open.from || !open.parameters.some((it) => it.name === name))) {
        this.open = { ...open, parameters: withParameter(open.parameters, name, `${value}`) };
      }
    }
  }

  private start({ time, step, job, content, parameters = {} }: StepStart): void {
    const { context, settings } = this;
    const earlier = context.queue.latest(this.series, time);
    // This time belongs to a step that was found before.
    if (this.open?.from === time || (earlier !== undefined && isWithin(earlier, time))) return;

    this.end(time, "interrupted");
    this.open = {
      from: time,
      to: time,
      name: truncate(step ?? "", STEP_NAME_BYTES_MAX) || settings.name,
      job: job === undefined ? this.job : idToText("job", job),
      content,
      parameters: Object.entries(parameters).reduce(
        (all, [name, value]) => withParameter(all, name, `${value}`),
        this.parameters,
      ),
      bytes: 0,
      isFaulted: this.faultedAt === time,
    };

    // Otherwise the job or the step is not certain yet, and the job starts when the step is recorded.
    if (job === undefined && (settings.job !== undefined || settings.minDuration > 0n)) return;
    const body = { kind: "jobStart", job: this.open.job, content, isImported: context.isFinite } as const;
    context.queue.add({ series: `start ${context.input}`, from: time, to: time, body });
  }

  private collect(sample: Sample): void {
    const full = this.open;
    // A step that never ends must not fill the disk.
    if (full !== undefined && full.bytes >= this.context.telemetryBytesMax && full.to > full.from) {
      this.end(full.to, "partial");
      this.open = { ...full, from: full.to, bytes: 0 };
    }
    const { open } = this;
    if (open === undefined) return;
    const to = sample.time > open.to && !isClockError(sample.time, open.to) ? sample.time : open.to;
    // A part is identified by its start time, so a file cannot end while the machine's clock stands still.
    if (to === open.from && open.bytes >= TELEMETRY_BYTES_MAX) {
      const data = JSON.stringify({ ...sample, time: formatTimestamp(sample.time) });
      this.context.reject({ reason: "too much data has the same time. Check the machine's clock", data });
      return;
    }
    this.open = { ...open, to, bytes: open.bytes + this.telemetry.add(sample) };
  }

  private end(to: Nanos, outcome: "completed" | "interrupted" | "partial"): void {
    const { context, open, series } = this;
    if (open === undefined) return;
    this.open = undefined;

    const { from, name, job, content } = open;
    const parameters = parametersJson(open.parameters);
    const telemetry = this.telemetry.take({ from, to }, { outcome, parameters });

    const previous = context.queue.latest(series, from);
    const isAdjacent = previous?.to === from;
    // A replay starts a step at the last timestamp of a step that was found before.
    if (isAdjacent && from === to && !isPartial(previous)) return;

    const paramsDigest = digestOfJson(parameters);
    const body = {
      kind: "step",
      name,
      outcome,
      job,
      content,
      paramsDigest,
      isImported: context.isFinite,
    } as const;
    const isWhole = outcome !== "partial" && !(isAdjacent && isPartial(previous));
    if (!isWhole || to - from >= this.settings.minDuration) {
      context.queue.add({ series, from, to, body, telemetry });
      return;
    }

    context.warn(`skipped the step of ${formatTimestamp(from)}, which is shorter than min-duration`);
    context.queue.add({ series, from, to, body }, "skipped");
  }
}

/** `time` must not be before the step's start. */
function isWithin({ from, to }: QueuedEvent, time: Nanos): boolean {
  return time === from || (time < to && !isClockError(to, time));
}

function isPartial({ body }: QueuedEvent): boolean {
  return body.kind === "step" && body.outcome === "partial";
}

/** Builds an input's step rule from its `steps` section and the defaults. Undefined for `steps: off`. */
export function readStepRule(input: ConfigSection, defaults: StepDefaults | undefined): Rule | undefined {
  if (input.isValue("steps") && input.choice("steps", ["off"]) === "off") return undefined;

  const section = input.section("steps");
  const texts = (key: keyof StepDefaults) => section.texts(key) ?? (defaults ?? NO_DEFAULTS)[key];
  const settings: StepSettings = {
    state: texts("state"),
    running: texts("running"),
    completed: texts("completed"),
    interrupted: texts("interrupted"),
    parameters: texts("parameters"),
    name: readName(section, "name", STEP_NAME_BYTES_MAX),
    job: section.text("job"),
    minDuration: section.duration("min-duration", Duration.of(0n), Duration.of(DAY)) ?? Duration.of(0n),
  };

  const { state, running, completed, interrupted } = settings;
  for (const key of ["running", "completed"] as const) {
    if (state.length > 0 && settings[key].length === 0) section.missing(key);
  }
  const both = running.find((it) => isOneOf(it, [...completed, ...interrupted]));
  if (both !== undefined) {
    section.fail(
      "running",
      `${both} also ends a step`,
      "Set `completed` and `interrupted` to lists without it.",
    );
  }

  return (context) => new StepRun(settings, context);
}
