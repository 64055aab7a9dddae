/** BA-3: the ledger adds a job to a declared batch. No user created it, so no message names it. */
import type { FeedEvent } from "@touchmark/api";
import { type Id, toId } from "@touchmark/core";

export interface JobLookup {
  isImplicit(job: Id<"job">): Promise<boolean>;
}

/** Says whether to leave out the event's `job`, or the whole event. A mark on the job also marks its batch. */
export async function hiddenIn({ event }: FeedEvent, jobs: JobLookup): Promise<"job" | "event" | undefined> {
  const { job, subject } = Object(event);
  const isMark = ["recall.marked", "recall.cleared"].includes(event.kind) && subject.kind === "job";
  const id: unknown = isMark ? subject.id : job;
  if (!(id instanceof Uint8Array && (await jobs.isImplicit(toId("job", id))))) return undefined;
  return isMark ? "event" : "job";
}
