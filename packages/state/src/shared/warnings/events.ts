/** The events of notices and marks. */

import { boolean, optional } from "@touchmark/core";
import { acct, event, named, readersOf } from "@touchmark/engine";
import { versionId } from "../../records/designs.ts";
import { markCause, recallId, recallReason, recallSubject, recalls } from "../../records/recalls.ts";

export const recallOpened = event(
  "recall.opened",
  1300,
  { recall: recallId, issuer: acct, version: optional(versionId), reason: recallReason },
  "public",
);
/** `by` is absent if a governance proposal withdrew the recall. */
export const recallWithdrawn = event(
  "recall.withdrawn",
  1302,
  { recall: recallId, by: optional(acct) },
  readersOf(recalls, "recall"),
);

/** The subject is a lot, a job or a unit. A job's owner is its maker, and only a unit has a custodian. */
const markFields = {
  recall: recallId,
  subject: recallSubject,
  owner: acct,
  custodian: optional(acct),
} as const;
const HOLDERS = named("owner", "custodian");
/** Emitted again if `isInPart` changes, or if a lot changes owner. */
export const markAdded = event(
  "recall.marked",
  710,
  { ...markFields, isInPart: boolean, cause: markCause },
  HOLDERS,
);
export const markCleared = event("recall.cleared", 711, markFields, HOLDERS);
export const MARK_EVENTS = [markAdded, markCleared] as const;
