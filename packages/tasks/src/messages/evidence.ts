/** MS-10: shows an order's signed messages to its arbiter. `readConversation` verifies them. */
import { InputError } from "@touchmark/client";
import { equalBytes } from "@touchmark/core";
import { currentArbiter, type Order, orders } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import { counted } from "../runtime/summary.ts";
import { EVIDENCE_BYTES_MAX, EVIDENCE_ITEMS_MAX, type SignedPlaintext } from "./content.ts";
import { readConversation } from "./conversations.ts";
import { postMessage, readMessages } from "./mailbox.ts";

/** An upper bound on an encoded header with its signature. */
const SIGNED_HEADER_BYTES_MAX = 320;

function isDisputed({ status }: Order): boolean {
  return status === "DISPUTED" || status === "RULED";
}

function isByStaff({ header }: SignedPlaintext): boolean {
  return !equalBytes(header.author, header.from);
}

/** Splits the items so that each part fits into one message. Staff come last, because together they have no quota. */
export function inParts(items: readonly SignedPlaintext[]): readonly (readonly SignedPlaintext[])[] {
  const parts: SignedPlaintext[][] = [];
  let bytes = 0;
  for (const { header, signature, plaintext } of items.toSorted(
    (a, b) => Number(isByStaff(a)) - Number(isByStaff(b)),
  )) {
    const size = plaintext.length + SIGNED_HEADER_BYTES_MAX;
    const last = parts.at(-1);
    const fits = last !== undefined && last.length < EVIDENCE_ITEMS_MAX && bytes + size <= EVIDENCE_BYTES_MAX;
    if (fits) last.push({ header, signature, plaintext });
    else parts.push([{ header, signature, plaintext }]);
    bytes = fits ? bytes + size : size;
  }
  return parts;
}

export const showToArbiter = task({
  name: "participant.message.disclose",
  localReason: "messages",
  operations: [],
  audience: ["participant"],
  title: "Show the messages to the arbiter",
  summary: "Show the signed messages of a disputed order to its arbiter",
  details:
    "The arbiter receives all messages between the buyer and the maker, including the delivery address, and verifies their signatures.",
  examples: ['"Wheel hub" --as cy'],
  input: {
    order: field
      .record(orders, {
        where: (it, { isMe }) => isDisputed(it) && (isMe(it.terms.buyer) || isMe(it.terms.maker)),
      })
      .positional(),
  },
  async execute(client, { order }) {
    const record = await client.require(orders, order);
    const me = await client.me();
    if (!isDisputed(record)) {
      throw new InputError("the order is not disputed", "Open a dispute first.", "WRONG_STATUS");
    }
    const { buyer, maker } = record.terms;
    const to = currentArbiter(record);
    const peer = equalBytes(me, buyer) ? maker : buyer;
    const messages = await readMessages(client, { kinds: ["order", "address"], id: order, peer });
    // The other party could otherwise send an item that is too large to pass on.
    const items = messages.filter((it) => it.body.kind !== "evidence");
    if (items.length === 0) throw new InputError("the order has no messages", "", "NOT_FOUND");
    const earlier = await readConversation(client, { kind: "order", id: order }, to);
    const shown = new Set(
      earlier.flatMap((it) => (equalBytes(it.header.to, to) ? it.shown : [])).map((it) => it.id),
    );
    for (const part of inParts(items.filter((it) => !shown.has(it.id)))) {
      await postMessage(client, {
        topic: { kind: "order", id: order },
        to,
        body: { kind: "evidence", items: part },
      });
    }
    return { to, count: items.length };
  },
  report: async ({ client, result: { to, count } }) =>
    `Showed ${counted(count, "message")} to ${await participantName(client, to)}.`,
});
