import { Problem, queryMailbox, storeMessage } from "@touchmark/api";
import { type Route, route } from "../../api/router.ts";
import type { MessageResponse } from "../../messages/message-protocol.ts";

export const MESSAGE_ROUTES: readonly Route[] = [
  route(storeMessage, async ({ messages }, { body: message }) => {
    const response = await messages.serve({ kind: "store", message });
    if (response.kind === "stored") return response.copies;
    throw problemOf(response);
  }),
  route(queryMailbox, async ({ messages }, { body: signed }) => {
    const response = await messages.serve({ kind: "query", signed });
    if (response.kind === "listed") return response.page;
    throw problemOf(response);
  }),
];

/** A relayed response of the wrong kind comes from a faulty peer. */
function problemOf(response: MessageResponse): Problem {
  return new Problem(response.kind === "refused" ? response.code : "MAILBOX_UNAVAILABLE");
}
