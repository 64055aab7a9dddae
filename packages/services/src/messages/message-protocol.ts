/** MS-5: the `message` request between peers. */
import { envelope, mailboxPage, signedQuery, storedCopies } from "@touchmark/api";
import { Height, integer, list, tuple, type ValueOf, variant } from "@touchmark/core";
import { choice } from "@touchmark/state";
import { REFUSALS } from "./message-rules.ts";

/** The number of followers through which a client's request can pass. */
export const RELAYS_MAX = 4;
export const SYNC_PAGE_MAX = 64;

const seq = integer(0, Number.MAX_SAFE_INTEGER);

const clientRequest = variant({
  store: [1, { message: envelope }],
  query: [2, { signed: signedQuery }],
});
export type ClientRequest = ValueOf<typeof clientRequest>;

/** `height` is the sender's final height. The receiver waits for it, because the rules read the ledger. */
export const messageRequest = variant({
  relay: [1, { request: clientRequest, relays: integer(1, RELAYS_MAX), height: Height.schema }],
  /** From a validator that has just accepted the message. */
  copy: [2, { message: envelope, height: Height.schema }],
  /** From a validator, for the messages that the receiver stored after this sequence number. */
  sync: [3, { after: seq }],
});
export type MessageRequest = ValueOf<typeof messageRequest>;

export const messageResponse = variant({
  refused: [1, { code: choice(REFUSALS) }],
  stored: [2, { copies: storedCopies }],
  listed: [3, { page: mailboxPage }],
  copied: [4, {}],
  synced: [5, { items: list(tuple({ seq, envelope }), 0, SYNC_PAGE_MAX), height: Height.schema }],
});
export type MessageResponse = ValueOf<typeof messageResponse>;
