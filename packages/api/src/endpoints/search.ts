/** Lists, searches and histories of any kind of record, from the index. */

import { binary, boolean, list, Nanos, optional, text, tuple, type ValueOf } from "@touchmark/core";
import { ENTRY_VALUE_BYTES_MAX } from "@touchmark/state";
import { get } from "../declaration/endpoint.ts";
import {
  afterEncrypted,
  INDEX_PROBLEMS,
  idText,
  limitParameter,
  nextCursor,
  PERIOD_PROBLEMS,
  pageResponse,
  SEARCH_PAGE_MAX,
  SEARCH_TEXT,
  searchLimit,
  searchLine,
} from "../declaration/pages.ts";
import {
  choiceParameter,
  type InputsOf,
  optionalId,
  requiredText,
  textParameter,
  writtenAs,
} from "../declaration/parameters.ts";
import { PERIOD_QUERY } from "../declaration/period.ts";
import { feedEvent } from "./blocks.ts";

export const RECORDS_PAGE_MAX = 200;

const RECORD_SORTS = ["newest", "oldest", "name", "name-desc", "status", "status-desc"] as const;
export type RecordSort = (typeof RECORD_SORTS)[number];

/** An empty list filters nothing. */
function anyOf(description: string) {
  return writtenAs(
    textParameter(`${description} Separate several with commas.`, /^\w{1,32}(?:,\w{1,32}){0,63}$/),
    (names: readonly string[]) => names.join(",") || undefined,
  );
}

const RECORD_SEARCH = {
  party: optionalId(
    "acct",
    "List this participant's records. By default, the list has the caller's records and the shared ones.",
  ),
  scope: choiceParameter("With all, a party's list also has the shared records.", ["party", "all"], "party"),
  roles: anyOf("The party's role in the record, such as buyer, owner or issuer."),
  statuses: anyOf("The record's status, in upper case."),
  q: writtenAs(
    textParameter("Words or their beginnings. If nothing matches, each word may have one typo.", SEARCH_TEXT),
    (it: string) => it.trim() || undefined,
  ),
  sort: choiceParameter("The order of the results.", RECORD_SORTS, "newest"),
  ...PERIOD_QUERY,
  after: afterEncrypted,
  limit: limitParameter(RECORDS_PAGE_MAX, 20),
};
export type RecordSearch = InputsOf<typeof RECORD_SEARCH>;

const foundRecord = tuple({
  id: idText(),
  /** Such as a serial number, a batch number or a reference. */
  name: optional(searchLine),
  /** The title of its design, or the number and name of its part. */
  title: optional(searchLine),
  status: optional(text(1, 32)),
  /** The time of its first stored event. Only the day, if the party may not read the whole record. */
  createdAt: optional(Nanos.schema),
  record: optional(binary(0, ENTRY_VALUE_BYTES_MAX)),
});
export type FoundRecord = ValueOf<typeof foundRecord>;

export const searchRecords = get("/v1/search/records", {
  visibility: "filtered",
  description: "Lists, searches and sorts records of one or more kinds. More pages may follow a short one.",
  query: {
    kinds: anyOf("The prefix of the ids, such as lot or ordr. Defaults to every kind."),
    include: choiceParameter(
      "With record, each item has its record in the canonical encoding, and items that the caller knows only by their label are left out.",
      ["summary", "record"],
      "summary",
    ),
    ...RECORD_SEARCH,
  },
  response: pageResponse(tuple({ items: list(foundRecord, 0, RECORDS_PAGE_MAX), next: nextCursor })),
  problems: PERIOD_PROBLEMS,
});

export const listHistory = get("/v1/history/{id}", {
  visibility: "filtered",
  description:
    "Lists the events of one record that the caller may read, newest first. More pages may follow a short one. `isComplete` is false if the node lacks the earliest blocks.",
  parameters: { id: requiredText("The id of a record of any kind.", /^[a-z]{3,5}1[02-9ac-hj-np-z]{6,80}$/) },
  query: { after: afterEncrypted, limit: searchLimit },
  response: pageResponse(
    tuple({ items: list(feedEvent, 0, SEARCH_PAGE_MAX), next: nextCursor, isComplete: boolean }),
  ),
  problems: INDEX_PROBLEMS,
});
