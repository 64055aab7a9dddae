/** Turns MTConnect readings into the gateway's items. Its state is saved with the input's position. */
import type { Item, StepDefaults } from "../../machine-data/input.ts";
import type { ConditionReading, Reading, ValueReading } from "./reading.ts";

/** Beyond this many active alarms, the oldest is no longer cleared by a NORMAL without a code. */
const ACTIVE_ALARMS_MAX = 256;
const CODE_LENGTH_MAX = 128;
const PAUSED_STATES = ["INTERRUPTED", "FEED_HOLD"];

export const DEFAULT_STEPS: StepDefaults = {
  // The other names are those of common adapters, for logs without a Devices file.
  state: ["execution", "exec", "pexecution", "program_status"],
  running: ["ACTIVE"],
  completed: ["PROGRAM_COMPLETED", "READY"],
  interrupted: ["STOPPED", "PROGRAM_STOPPED", "UNAVAILABLE"],
  parameters: ["program", "program_name_running"],
};

export interface SavedMachineState {
  /** The codes of the active alarms. */
  readonly alarms: readonly string[];
  readonly isPaused: boolean;
}

export class MachineState {
  private readonly alarms: Set<string>;
  private isPaused: boolean;

  constructor({ alarms, isPaused }: SavedMachineState) {
    this.alarms = new Set(alarms);
    this.isPaused = isPaused;
  }

  save(): SavedMachineState {
    return { alarms: [...this.alarms], isPaused: this.isPaused };
  }

  apply(readings: readonly Reading[]): readonly Item[] {
    return readings.flatMap((it) => {
      if (it.kind === "malformed") return [it];
      return it.kind === "value" ? this.applyValue(it) : this.applyCondition(it);
    });
  }

  private applyValue({ time, name, alias, value }: ValueReading): readonly Item[] {
    const names = alias === undefined ? [name] : [name, alias];
    const observations = names.map((it): Item => ({ kind: "observation", time, name: it, value }));
    if (!DEFAULT_STEPS.state.includes((alias ?? name).toLowerCase())) return observations;
    // A program that goes from a pause to READY was reset. It did not reach its end.
    const isReset = this.isPaused && value.toUpperCase() === "READY";
    this.isPaused = PAUSED_STATES.includes(value.toUpperCase());
    return isReset ? [{ kind: "step-end", time, outcome: "interrupted" }, ...observations] : observations;
  }

  /** One data item can have several alarms. UNAVAILABLE clears none, because their state is then unknown. */
  private applyCondition({ time, name, state, nativeCode, message }: ConditionReading): readonly Item[] {
    const observation: Item = { kind: "observation", time, name, value: state };
    const code = (nativeCode === "" ? name : `${name}:${nativeCode}`).slice(0, CODE_LENGTH_MAX);
    if (state === "UNAVAILABLE") return [observation];

    if (state === "NORMAL") {
      const others = nativeCode === "" ? [...this.alarms].filter((it) => it.startsWith(`${name}:`)) : [];
      const cleared = [code, ...others].filter((it) => this.alarms.delete(it));
      return [
        observation,
        ...cleared.map((it): Item => ({ kind: "condition", time, code: it, level: "normal", message })),
      ];
    }

    this.alarms.add(code);
    const [oldest = ""] = this.alarms;
    if (this.alarms.size > ACTIVE_ALARMS_MAX) this.alarms.delete(oldest);
    return [
      observation,
      { kind: "condition", time, code, level: state === "FAULT" ? "fault" : "warning", message },
    ];
  }
}
