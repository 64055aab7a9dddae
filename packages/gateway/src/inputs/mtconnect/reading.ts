/** What adapter logs and agent streams have in common. */
import type { Nanos } from "@touchmark/core";
import type { Malformed } from "../../machine-data/input.ts";

const CONDITION_STATES = ["NORMAL", "WARNING", "FAULT", "UNAVAILABLE"] as const;
export type ConditionState = (typeof CONDITION_STATES)[number];

export interface ValueReading {
  readonly kind: "value";
  readonly time: Nanos;
  readonly name: string;
  readonly alias: string | undefined;
  readonly value: string;
}

export interface ConditionReading {
  readonly kind: "condition";
  readonly time: Nanos;
  readonly name: string;
  readonly state: ConditionState;
  /** The controller's alarm number. It may be empty. */
  readonly nativeCode: string;
  readonly message: string;
}

export type Reading = ValueReading | ConditionReading | Malformed;

export function conditionStateOf(text: string): ConditionState | undefined {
  return CONDITION_STATES.find((it) => it === text.toUpperCase());
}

/** Quotes the start of untrusted text for an error message. */
export function excerpt(text: string): string {
  return JSON.stringify(text.slice(0, 40));
}
