import { COMBINED_BYTES_MAX, COMBINED_MAX, STREAM_TYPE } from "@touchmark/api";
import { bytesToHex, must, toTxid, unpackList } from "@touchmark/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Api, type ApiOptions } from "../src/http/api.ts";
import { IMMEDIATE_MAX } from "../src/http/combiner.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

const txidOf = (number: number) => toTxid(new Uint8Array(32).fill(number));

function success(index: number, number = index): string {
  return `data: ${JSON.stringify({ index, response: { txid: bytesToHex(txidOf(number)), status: "ok" } })}\n\n`;
}

/** A client with IMMEDIATE_MAX submissions in progress. The test writes the responses to combined requests. */
function busyClient(options: Partial<ApiOptions> = {}) {
  const sizes: (number | undefined)[] = [];
  const streams: { signal: AbortSignal; write(text: string): void; close(): void }[] = [];
  const api = new Api({
    ...options,
    url: "http://node.example",
    fetch(url, { body, signal }) {
      const isCombined = url.includes("/combined") && body instanceof Uint8Array;
      sizes.push(isCombined ? unpackList(body)?.length : 1);
      if (!isCombined) return new Promise(() => undefined);
      const stream = new ReadableStream<Uint8Array>({
        start(it) {
          signal.addEventListener("abort", () => it.error(signal.reason));
          streams.push({ signal, write: (text) => it.enqueue(Buffer.from(text)), close: () => it.close() });
        },
      });
      return Promise.resolve(new Response(stream, { headers: { "content-type": STREAM_TYPE } }));
    },
  });
  const submit = (number: number, signal?: AbortSignal, length = 1) =>
    api.submit({ txid: txidOf(number), bytes: new Uint8Array(length) }, { wait: "final", signal }).then(
      (it) => it.status,
      (error: { code: string }) => error.code,
    );
  for (let i = 0; i < IMMEDIATE_MAX; i++) void submit(i);
  const flush = () => {
    vi.runAllTimers();
    return must(streams.at(-1), "a combined request");
  };
  return { submit, sizes, flush };
}

test("N-741 the first submissions are sent at once, and the rest share requests within the node's limits", () => {
  const { submit, sizes, flush } = busyClient();
  expect(sizes.splice(0)).toEqual([1, 1, 1, 1]);
  for (let i = 0; i < COMBINED_MAX + 3; i++) void submit(i);
  for (const share of [1, 0.25, 0.25, 0.25, 0.25]) void submit(0, undefined, share * COMBINED_BYTES_MAX);
  flush();
  expect(sizes).toEqual([COMBINED_MAX, 3, 1, 3, 1]);
});

test("N-741 with combining turned off, every submission is sent at once", () => {
  const { submit, sizes } = busyClient({ combineSubmissions: false });
  for (const number of [0, 1]) void submit(number);
  expect(sizes).toHaveLength(IMMEDIATE_MAX + 2);
});

test("N-741 an abort ends only its own submission, and the request ends when no caller is left", async () => {
  const { submit, sizes, flush } = busyClient();
  const [early, late] = [new AbortController(), new AbortController()];
  const [unsent, aborted, other] = [submit(9, early.signal), submit(0, late.signal), submit(1)];
  early.abort();
  const stream = flush();
  late.abort();
  expect([await unsent, await aborted, sizes.at(-1), stream.signal.aborted]).toEqual([
    "ABORTED",
    "ABORTED",
    2,
    false,
  ]);
  stream.write(success(1));
  expect([await other, stream.signal.aborted]).toEqual(["ok", true]);
});

test("N-741 a node that never sends the results times out", async () => {
  const { submit, flush } = busyClient({ waitTimeoutMs: 1 });
  const results = Promise.all([submit(0), submit(1)]);
  flush();
  expect(await results).toEqual(["NODE_TIMEOUT", "NODE_TIMEOUT"]);
});

test.each([
  ["an early end", ""],
  ["a repeated index", success(0) + success(1)],
  ["another transaction's result", success(1, 0)],
  ["an empty result", 'data: {"index":1}\n\n'],
  ["invalid JSON", "data: {\n\n"],
  ["too much data", ":\n".repeat(150_000) + success(1)],
])("N-741 a response with %s fails only the submissions that have no result yet", async (_, text) => {
  const { submit, flush } = busyClient();
  const results = Promise.all([submit(0), submit(1)]);
  const stream = flush();
  stream.write(success(0));
  stream.write(text);
  stream.close();
  expect(await results).toEqual(["ok", "RESPONSE_MALFORMED"]);
});
