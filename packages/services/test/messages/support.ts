/** For the tests of mailboxes, which also need the ledger's test helpers and so are in test/compliance. */
import { envelope, signedQuery } from "@touchmark/api";
import { encode, ID_BYTES, Nanos, SIGNATURE_BYTES, toId } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";

export { Mailboxes, MESSAGE_QUOTAS, POOLS } from "../../src/messages/mailboxes.ts";
export { messageRequest } from "../../src/messages/message-protocol.ts";
export { MessageService } from "../../src/messages/message-service.ts";
export { copyMessages, MessageStore, sizeOf } from "../../src/messages/message-store.ts";

const nobody = toId("acct", new Uint8Array(ID_BYTES));
const signature = new Uint8Array(SIGNATURE_BYTES);
const box = Uint8Array.of(1);
const digest = nativeHasher.sha256(box);

/** Well-formed request bodies whose signatures are invalid. */
export const UNSIGNED_MESSAGE = encode(envelope, {
  header: {
    topic: { kind: "enquiry" },
    ...{ from: nobody, to: nobody, author: nobody, keyNumber: 0 },
    ...{ sentAt: Nanos.min, contentDigest: digest, boxDigest: digest },
  },
  signature,
  box,
});
export const UNSIGNED_QUERY = encode(signedQuery, {
  query: {
    kinds: ["enquiry"],
    ...{ mailbox: nobody, reader: nobody, signedAt: Nanos.min, withBoxes: true },
    ...{ id: undefined, peer: undefined, before: undefined },
  },
  signature,
});
