/** A rule turns the items of one input into events. Its state is in the buffer, and changes with each batch. */
import type { ConfigSection } from "@touchmark/client";
import type { Schema } from "@touchmark/core";
import type { Database } from "../buffer/database.ts";
import type { Queue } from "../buffer/queue.ts";
import { fromStored, toStored } from "../buffer/stored-json.ts";
import type { Item, Malformed, Observation, Value } from "../machine-data/input.ts";

export interface RuleContext {
  readonly input: string;
  readonly isFinite: boolean;
  readonly database: Database;
  readonly queue: Queue;
  /** The size at which a telemetry file is closed and the next one begins. */
  readonly telemetryBytesMax: number;
  warn(message: string): void;
  reject(item: Omit<Malformed, "kind">): void;
}

/** The rule's work within one transaction. */
export interface RuleRun {
  /** Receives a batch before its items are applied. */
  preview?(items: readonly Item[]): void;
  apply(item: Exclude<Item, Malformed>): void;
  /** Queues the events that have waited for their interval, or with `isEnd` everything that is still open. */
  flush?(isEnd: boolean): void;
  save?(): void;
}

export type Rule = (context: RuleContext) => RuleRun;

export function loadState<T>({ database }: RuleContext, series: string, schema: Schema<T>): T | undefined {
  const text = database.setting(`rule ${series}`);
  return text === undefined ? undefined : fromStored(schema, text);
}

export function saveState<T>(context: RuleContext, series: string, schema: Schema<T>, state: T | undefined) {
  context.database.setSetting(`rule ${series}`, state === undefined ? undefined : toStored(schema, state));
}

/** Compares names and states in any case. */
export function isOneOf(value: Value, choices: readonly string[]): boolean {
  const text = `${value}`.toLowerCase();
  return choices.some((it) => it.toLowerCase() === text);
}

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;

export function parseNumber(value: Value): number | undefined {
  const text = `${value}`.trim();
  return DECIMAL.test(text) && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

/** A sensor without a value reports UNAVAILABLE, which is not an error. */
export function numberOf(context: RuleContext, { name, value }: Observation): number | undefined {
  const number = parseNumber(value);
  if (number === undefined && !isOneOf(value, ["UNAVAILABLE"])) {
    context.reject({ reason: `${name} is not a number`, data: `${value}` });
  }
  return number;
}

/** Converts a machine's unit of measure to the ledger's. */
export function readScale(section: ConfigSection): (value: number) => number {
  const factor = (key: string) =>
    section.parsed(key, "a positive number", (text) => {
      const number = parseNumber(text);
      return number !== undefined && number > 0 ? number : undefined;
    }) ?? 1;
  const multiplier = factor("multiply-by");
  const divisor = factor("divide-by");
  return (value) => (value * multiplier) / divisor;
}

export function readName(section: ConfigSection, key: string, bytesMax: number): string | undefined {
  return section.parsed(key, `at most ${bytesMax} bytes`, (text) =>
    Buffer.byteLength(text) <= bytesMax ? text : undefined,
  );
}

/** Rounds to the nearest integer. Adding 0 turns -0, which the ledger cannot encode, into 0. */
export function toInteger(value: number): number {
  return Math.round(value) + 0;
}
