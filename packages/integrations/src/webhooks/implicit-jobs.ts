/** BA-3: the ledger adds a job to a declared batch. No user created it, so no message names it. */
import type { FeedEvent } from "@touchmark/api";
import { type Id, toId } from "@touchmark/core";
import { isEvent } from "@touchmark/state";

export interface JobLookup {
  isImplicit(job: Id<"job">): Promise<boolean>;
}

/** Says whether to leave out the event's `job`, or the whole event. A mark on the job also marks its batch. */
export async function hiddenIn({ event }: FeedEvent, jobs: JobLookup): Promise<"job" | "event" | undefined> {
  const subject = isEvent(event, "recall.marked", "recall.cleared") ? event.subject : undefined;
  const isMark = subject?.kind === "job";
  const id = isMark ? subject.id : event["job"];
  if (!(id instanceof Uint8Array && (await jobs.isImplicit(toId("job", id))))) return undefined;
  return isMark ? "event" : "job";
}
