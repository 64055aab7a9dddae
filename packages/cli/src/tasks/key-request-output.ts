import { type KeyRequest, keyRequestToJson } from "@touchmark/client";
import { printable } from "../common/output.ts";
import type { Task } from "../common/task.ts";

/** N-233: standard output is the request file, so the notes go to standard error. */
export function printKeyRequest(
  { session: { io, isJson } }: Task,
  request: KeyRequest,
  ...notes: readonly string[]
): void {
  io.out(`${JSON.stringify(keyRequestToJson(request), undefined, isJson ? undefined : 2)}\n`);
  if (!isJson) for (const note of notes) io.err(`${printable(note)}\n`);
}
