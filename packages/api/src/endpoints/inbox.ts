/** What waits for a participant. The inbox has no proof, so every command checks its own records. */

import {
  Amount,
  boolean,
  DAY,
  digestSchema,
  idSchema,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { choice, currencyCode, notifiers, ORDER_UNITS_MAX, orders } from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import { INDEX_PROBLEMS, idText } from "../declaration/pages.ts";
import { idParameter, optionalChoice, textParameter } from "../declaration/parameters.ts";
import { INBOX_ACTIONS } from "../domains.ts";

/**
 * In order of priority: warnings about goods, account recovery, the participant's own money or goods, disputes that
 * it must decide, and everything else. Each group has its own pages, so one cannot hide another.
 */
export const INBOX_GROUPS = ["warnings", "recovery", "own", "disputes", "other"] as const;
export type InboxGroup = (typeof INBOX_GROUPS)[number];

/** The items in one page of one group. */
export const INBOX_PAGE_MAX = 100;
/** The items in a response that has a page of every group. */
export const INBOX_ITEMS_MAX = INBOX_GROUPS.length * INBOX_PAGE_MAX;

const CURSOR_LENGTH_MAX = 512;

const INBOX_PAGE_QUERY = {
  group: optionalChoice(
    "Return one page of this group. Defaults to the first page of each group.",
    INBOX_GROUPS,
  ),
  cursor: textParameter(
    "The group's cursor from the `next` list of the previous page. It needs `group`.",
    new RegExp(`^[a-z0-9.]{1,${CURSOR_LENGTH_MAX}}$`),
  ),
};

const inboxCursor = tuple({ group: choice(INBOX_GROUPS), cursor: text(1, CURSOR_LENGTH_MAX) });
export type InboxCursor = ValueOf<typeof inboxCursor>;

/** A cursor for each group that has another page. A page can be short or empty, and still have a cursor. */
const nextPages = trailing(list(inboxCursor, 0, INBOX_GROUPS.length));

/** A notice is ending when this much time or less remains. Webhooks and emails then repeat it. */
export const NOTICE_ENDING_TERM = 2n * DAY;
/** An order's notice must fit with every reason of a seal check, for its units and for their parts. */
const OTHERWISE_LENGTH_MAX = 4_096;

/** I-24: the part of a notice that a participant's registrar can read. It names no order, party or design. */
const announcement = {
  /** Who pays and receives how much, in complete sentences. */
  outcome: text(1, OTHERWISE_LENGTH_MAX),
  isEnding: boolean,
} as const;

const orderNotice = tuple({ ...announcement, unitsWithWarnings: list(idSchema("unit"), 0, ORDER_UNITS_MAX) });
export type OrderNotice = ValueOf<typeof orderNotice>;

const inboxItem = tuple({
  action: choice(INBOX_ACTIONS),
  /** The id of the record to act on. */
  record: idText(),
  /** The record's name, serial number or design title. */
  name: optional(text(1, 256)),
  deadline: optional(Nanos.schema),
  /** What happens at the deadline or, without one, until the participant acts. */
  otherwise: text(1, OTHERWISE_LENGTH_MAX),
  /** The other party, and its role in the record, such as "creditor". */
  party: trailing(tuple({ role: text(1, 32), id: idSchema("acct") })),
  /** What is due, or the price. */
  price: trailing(tuple({ currency: currencyCode, amount: Amount.schema })),
  /** the order's outcome, which takes effect at the deadline unless a party disputes it. */
  notice: trailing(orderNotice),
  group: trailing(choice(INBOX_GROUPS)),
});
export type InboxItem = ValueOf<typeof inboxItem>;

export const inboxResponse = tuple({
  items: list(inboxItem, 0, INBOX_ITEMS_MAX),
  /** False if a group has another page, if a limit left out items, or while the node rebuilds its index. */
  isComplete: boolean,
  next: nextPages,
});
export type Inbox = ValueOf<typeof inboxResponse>;

export const getInbox = get("/v1/inbox", {
  visibility: visibilityOf(orders),
  description:
    "Lists what waits for a participant, in five groups. Each group has its own pages, which start with the records that the participant has signed. In members mode, a participant can read only its own inbox. Staff can read the part of their company's inbox that concerns their role.",
  query: { participant: idParameter("acct"), ...INBOX_PAGE_QUERY },
  response: jsonResponse("The participant's tasks.", inboxResponse),
  problems: INDEX_PROBLEMS,
});

const inboxNotice = tuple({
  action: choice(INBOX_ACTIONS),
  deadline: optional(Nanos.schema),
  notice: trailing(tuple(announcement)),
  group: trailing(choice(INBOX_GROUPS)),
  /** Tells the item from others with the same action. It does not reveal the item's record. */
  key: trailing(digestSchema),
});
export type InboxNotice = ValueOf<typeof inboxNotice>;

export const getInboxNotices = get("/v1/inbox/notices", {
  visibility: visibilityOf(notifiers),
  description:
    "Lists the kind and deadline of each item in a participant's inbox, and the pending outcome of each order in its notice. Only the registrar that the participant has named with `notification.set` can read this list.",
  query: { participant: idParameter("acct"), registrar: idParameter("acct"), ...INBOX_PAGE_QUERY },
  response: jsonResponse(
    "The items.",
    tuple({ items: list(inboxNotice, 0, INBOX_ITEMS_MAX), next: nextPages, isComplete: trailing(boolean) }),
  ),
  problems: INDEX_PROBLEMS,
});
