import { join } from "node:path";
import { type Envelope, envelope, MAILBOX_PAGE_MAX, type SignedQuery, signedQuery } from "@touchmark/api";
import { decode, ID_BYTES, must, Nanos, toId } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { digestOf } from "../../../node/test/execution/test-chain.ts";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { MessageStore, sizeOf, UNSIGNED_MESSAGE, UNSIGNED_QUERY } from "./support.ts";

const account = (byte: number) => toId("acct", new Uint8Array(ID_BYTES).fill(byte));
const [from, to, other] = [account(1), account(2), account(3)];
const ORDER = toId("ordr", account(4));
const sample = decode(envelope, UNSIGNED_MESSAGE) as Envelope;
const message: Envelope = {
  ...sample,
  header: { ...sample.header, topic: { kind: "order", id: ORDER }, from, author: from, to },
};

function storeWith(count: number): MessageStore {
  const store = new MessageStore(join(temporaryDirectory(), "messages.sqlite"));
  onTestFinished(() => store.close());
  store["database"].transaction(() => {
    for (let i = 0; i < count; i++) store.add(digestOf(`${i}`), message, Nanos.max, undefined);
  });
  return store;
}

test("MS-8 a page of a large mailbox reads only its own rows, with every combination of filters", () => {
  const store = storeWith(10 * MAILBOX_PAGE_MAX);
  let rows = 0;
  store["database"].defineFunction("examine", () => ++rows);
  store["database"].define("CREATE TEMP VIEW messages AS SELECT * FROM main.messages WHERE examine(seq)");
  const { query } = decode(signedQuery, UNSIGNED_QUERY) as SignedQuery;
  const filters = [from, to].flatMap((mailbox) =>
    [undefined, ORDER, other].flatMap((id) =>
      [undefined, from, to, other].map((peer) => ({ mailbox, id, peer })),
    ),
  );
  for (const filter of filters)
    for (const before of [undefined, { sentAt: Nanos.min, id: digestOf("cursor").fill(64) }]) {
      rows = 0;
      const page = store.list({ ...query, ...filter, before, kinds: ["order", "address"] });
      const isEmpty = filter.id === other || filter.peer === other || filter.peer === filter.mailbox;
      expect(page).toHaveLength(isEmpty ? 0 : MAILBOX_PAGE_MAX);
      expect(rows).toBe(2 * page.length);
    }
});

test("MS-6 the totals of authors and recipients follow added and removed messages", () => {
  const store = storeWith(3);
  store.remove(must(store.after(0, 1)[0], "a message").seq);
  const bytes = 2 * sizeOf(message);
  expect([from, to].map((it) => store.total("author", it, ["order"]))).toEqual([bytes, 0]);
  expect([from, to].map((it) => store.total("recipient", it, ["order"]))).toEqual([0, bytes]);
});
