import { type KeyRequest, keyRequestToJson } from "@touchmark/tasks/internal/identity";
import type { Invocation } from "../../session/invocation.ts";
import { printable } from "../../terminal/output.ts";

/** N-233: standard output is the request file, so the notes go to standard error. */
export function printKeyRequest(
  { session: { io, isJson } }: Invocation,
  request: KeyRequest,
  ...notes: readonly string[]
): void {
  io.out(`${JSON.stringify(keyRequestToJson(request), undefined, isJson ? undefined : 2)}\n`);
  if (!isJson) for (const note of notes) io.err(`${printable(note)}\n`);
}
