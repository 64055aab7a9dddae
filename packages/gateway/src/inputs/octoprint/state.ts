/** What the input remembers across a restart. It is committed together with the events that it causes. */
import {
  boolean,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { fromStored, toStored } from "../../buffer/stored-json.ts";

export const REJECTED_FILES_MAX = 100;
const FILE_NAME_BYTES_MAX = 255;
const count = integer(0, Number.MAX_SAFE_INTEGER);

/** A job that this gateway has taken. */
const assignment = tuple({
  job: idSchema("job"),
  /** Every print that has started counts, whatever its result. */
  prints: count,
  /** The prints that are known to have failed or to have been cancelled. */
  failures: count,
});
export type Assignment = ValueOf<typeof assignment>;

/** A print that may have been started. */
const print = tuple({
  job: idSchema("job"),
  /** The name in OctoPrint. */
  file: text(1, FILE_NAME_BYTES_MAX),
  digest: digestSchema,
  requestedAt: Nanos.schema,
  /** The time of the last temperature sample that was read, in seconds by OctoPrint's clock. */
  sampledTo: count,
  /** Whether the start of its step has been committed. */
  isStepOpen: boolean,
});
export type Print = ValueOf<typeof print>;

const state = tuple({
  assignment: optional(assignment),
  print: optional(print),
  /** After a print that did not succeed, even a printer that clears its own bed needs an operator. */
  needsOperator: boolean,
  /** The files that did not match their digest. */
  rejectedFiles: list(idSchema("file"), 0, REJECTED_FILES_MAX),
});
export type State = ValueOf<typeof state>;

export function stateToText(value: State): string {
  return toStored(state, value);
}

export function stateFromText(stored: string | undefined): State {
  if (stored !== undefined) return fromStored(state, stored);
  return { assignment: undefined, print: undefined, needsOperator: false, rejectedFiles: [] };
}
