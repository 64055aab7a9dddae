/** Turns the payload of a message into observations. */
import type { Nanos } from "@touchmark/core";
import { type Item, NAME_LENGTH_MAX, type Observation } from "../../machine-data/input.ts";
import { parseTimestamp, timeFromMs } from "../../machine-data/time.ts";
import type { Subscription } from "./settings.ts";

const PAYLOAD_BYTES_MAX = 64 * 1_024;
const DEPTH_MAX = 8;
const VALUES_MAX = 1_000;
/** A smaller number would be before 1974 in milliseconds, so it is in seconds. */
const MILLISECONDS_MIN = 1e11;
const MS_PER_SECOND = 1_000;

export interface Message {
  readonly topic: string;
  readonly payload: Uint8Array;
  readonly receivedAt: Nanos;
}

class PayloadError extends Error {
  override readonly name = "PayloadError";
}

function decode(payload: Uint8Array): string {
  if (payload.length > PAYLOAD_BYTES_MAX) {
    throw new PayloadError(`the payload has ${payload.length} bytes, but the limit is ${PAYLOAD_BYTES_MAX}`);
  }
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(payload);
  } catch (cause) {
    throw new PayloadError("the payload is not UTF-8 text", { cause });
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new PayloadError("the payload is not valid JSON. For plain values, set `format: text`", { cause });
  }
}

function timeOf(value: unknown, field: string): Nanos {
  const fromNumber = (it: number) => timeFromMs(it < MILLISECONDS_MIN ? Math.round(it * MS_PER_SECOND) : it);
  const time =
    typeof value === "number" ? fromNumber(value) : typeof value === "string" && parseTimestamp(value);
  if (typeof time === "bigint") return time;
  throw new PayloadError(`"${field}" must be an RFC 3339 timestamp, or Unix time in seconds or milliseconds`);
}

/** Nested fields get names with dots, such as `spindle.speed`. */
function* flatten(value: unknown, path: readonly string[], time: Nanos): Generator<Observation> {
  if (path.length > DEPTH_MAX) throw new PayloadError(`the JSON is nested deeper than ${DEPTH_MAX} levels`);
  if (typeof value === "number" && !Number.isFinite(value)) throw new PayloadError("a number is too large");
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") {
    const name = path.join(".");
    if (name.length > NAME_LENGTH_MAX) {
      throw new PayloadError(`a name has ${name.length} characters, but the limit is ${NAME_LENGTH_MAX}`);
    }
    yield { kind: "observation", time, name, value };
  } else for (const [key, it] of Object.entries(value ?? {})) yield* flatten(it, [...path, key], time);
}

function parse({ format, name, timeField }: Subscription, { topic, payload, receivedAt }: Message) {
  const text = decode(payload);
  const value = format === "text" ? text.trim() : parseJson(text);
  const topicName = name ?? topic.slice(topic.lastIndexOf("/") + 1);
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return [...flatten(value, [topicName], receivedAt)];
  }
  const fields = new Map<string, unknown>(Object.entries(value));
  const time = fields.has(timeField) ? timeOf(fields.get(timeField), timeField) : receivedAt;
  fields.delete(timeField);
  // `{"time": ..., "value": 21.5}` is the topic's own value.
  const pathOf = (key: string) => (key === "value" ? [topicName] : name === undefined ? [key] : [name, key]);
  return [...fields].flatMap(([key, it]) => [...flatten(it, pathOf(key), time)]);
}

/** A message is accepted or rejected as a whole. An empty one only clears a retained message. */
export function itemsOf(subscription: Subscription, message: Message): readonly Item[] {
  try {
    const observations = message.payload.length === 0 ? [] : parse(subscription, message);
    if (observations.length <= VALUES_MAX) return observations;
    throw new PayloadError(`the payload has ${observations.length} values, but the limit is ${VALUES_MAX}`);
  } catch (error) {
    if (!(error instanceof PayloadError)) throw error;
    return [{ kind: "malformed", reason: `${message.topic}: ${error.message}`, data: message.payload }];
  }
}
