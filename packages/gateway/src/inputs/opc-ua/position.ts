/** The last stored value of each variable, from which the input resumes. */
import { Nanos } from "@touchmark/core";
import { storageName } from "@touchmark/tasks/internal";
import { listField, textField } from "../json-field.ts";
import type { Sample } from "./sample.ts";

/** Identifies a sample. The digest of the value distinguishes samples that have the same timestamp. */
export interface Mark {
  readonly time: Nanos;
  readonly digest: string;
}

export interface Position {
  /** By the node id in the configuration. */
  readonly marks: Map<string, Mark>;
  /** The job order whose step is open. */
  jobOrder: string | undefined;
}

export function markOf({ time, value }: Sample): Mark {
  return { time, digest: storageName([value]) };
}

export function isAt(sample: Sample, mark: Mark): boolean {
  return sample.time === mark.time && markOf(sample).digest === mark.digest;
}

export function positionToText({ marks, jobOrder }: Position): string {
  const entries = [...marks].map(([node, { time, digest }]) => ({ node, time: `${time}`, digest }));
  return JSON.stringify({ marks: entries, jobOrder });
}

export function positionFromText(text: string | undefined): Position {
  const json: unknown = JSON.parse(text ?? "{}");
  const marks = new Map<string, Mark>();
  for (const entry of listField(json, "marks")) {
    const node = textField(entry, "node");
    const time = textField(entry, "time");
    const digest = textField(entry, "digest");
    if (node !== undefined && time !== undefined && digest !== undefined) {
      marks.set(node, { time: Nanos.of(BigInt(time)), digest });
    }
  }
  return { marks, jobOrder: textField(json, "jobOrder") };
}
