import { setImmediate as nextTurn } from "node:timers/promises";
import type { PeerKey, SubmitResult } from "@touchmark/consensus";
import { toTxid } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/engine";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Forwarder, serveSubmit } from "../../src/mempool/forwarder.ts";
import { keyOf } from "../p2p/nodes.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

const txidOf = (n: number) => toTxid(new Uint8Array(32).fill(n));

/** A validator's result, determined by the transaction's first byte. */
function resultOf(bytes: Uint8Array): SubmitResult {
  const [n = 0] = bytes;
  if (n === 200) return { status: "rejected", code: "BAD_SIGNATURE" };
  return n === 201 ? { status: "busy" } : { status: "received", txid: txidOf(n) };
}

const resultsOf = (all: readonly Uint8Array[]) => Promise.resolve(all.map(resultOf));

function forwarderTo(respond: (of: PeerKey, body: Uint8Array) => Promise<Uint8Array>, count = 3, f = 0) {
  const bodies: number[] = [];
  const forwarder = new Forwarder({
    validators: () => Array.from({ length: count }, (_, i) => keyOf(i + 1)),
    f: () => f,
    request: (of, _name, body) => {
      bodies.push(body.length);
      return respond(of, body);
    },
  });
  const submit = (...firsts: readonly number[]) =>
    forwarder.submit(firsts.map((first) => new Uint8Array(60_000).fill(first)));
  return { forwarder, submit, bodies };
}

test("N-67 transactions are forwarded in batches, and each client gets the validator's result", async () => {
  const { submit, bodies } = forwarderTo((_of, body) => serveSubmit(body, resultsOf));
  expect(await submit(1, 200, 2, 201, 3)).toEqual([
    { status: "received", txid: txidOf(1) },
    { status: "rejected", code: "BAD_SIGNATURE" },
    { status: "received", txid: txidOf(2) },
    { status: "busy" },
    { status: "received", txid: txidOf(3) },
  ]);
  expect(bodies).toHaveLength(2);
  expect(Math.max(...bodies)).toBeLessThanOrEqual(256 * 1024);
});

test("N-67 submissions of one event loop iteration share a request, and each gets its own results", async () => {
  const { forwarder, bodies } = forwarderTo((_of, body) => serveSubmit(body, resultsOf));
  const submissions = [[1, 200], [], [201], [2]].map((it) =>
    forwarder.submit(it.map((n) => Uint8Array.of(n))),
  );
  const statuses = (await Promise.all(submissions)).map((it) => it.map(({ status }) => status));
  expect(statuses).toEqual([["received", "rejected"], [], ["busy"], ["received"]]);
  expect(bodies).toHaveLength(1);
});

const RECEIVED: SubmitResult = { status: "received", txid: txidOf(1) };
const REJECTED: SubmitResult = { status: "rejected", code: "BUDGET_EXCEEDED" };
const BUSY: SubmitResult = { status: "busy" };

const always = (result: SubmitResult) => (body: Uint8Array) =>
  serveSubmit(body, (all) => Promise.resolve(all.map(() => result)));
const BEHAVIOURS = {
  receives: always(RECEIVED),
  rejects: always(REJECTED),
  busy: always(BUSY),
  wrongTxid: always({ status: "received", txid: txidOf(2) }),
  malformed: () => Promise.resolve(Uint8Array.of(0x90)),
  fails: () => Promise.reject(new Error("unreachable")),
  silent: () => new Promise<Uint8Array>(() => undefined),
};
type Behaviour = keyof typeof BEHAVIOURS;

/** The validators behave as listed, in the order in which they are contacted. */
function submitTo(f: number, connected: number, behaviours: readonly Behaviour[]) {
  const contacted: string[] = [];
  const respond = (of: PeerKey, body: Uint8Array) =>
    BEHAVIOURS[behaviours[contacted.push(of.join()) - 1] ?? "fails"](body);
  return { contacted, results: forwarderTo(respond, connected, f).submit(1) };
}

test.each<[number, number, Behaviour[], SubmitResult]>([
  [1, 4, ["receives", "receives"], RECEIVED],
  [1, 4, ["rejects", "rejects"], REJECTED],
  [1, 4, ["busy", "busy"], BUSY],
  [1, 4, ["rejects", "receives", "receives"], RECEIVED],
  [1, 4, ["busy", "receives", "receives"], RECEIVED],
  [1, 4, ["wrongTxid", "receives", "receives"], RECEIVED],
  [1, 4, ["malformed", "receives", "receives"], RECEIVED],
  [1, 4, ["receives", "rejects", "rejects"], REJECTED],
  [1, 4, ["receives", "busy", "fails"], BUSY],
  [2, 7, ["rejects", "rejects", "receives", "receives", "receives"], RECEIVED],
  [0, 3, ["fails", "receives"], RECEIVED],
  [1, 1, ["receives"], RECEIVED],
  [1, 0, [], BUSY],
])(
  "N-67 with f = %i and %i links, only the validators %j are asked, and the result is %j",
  async (f, connected, behaviours, expected) => {
    const { contacted, results } = submitTo(f, connected, behaviours);
    expect(await results).toEqual([expected]);
    expect(contacted).toHaveLength(behaviours.length);
    expect(new Set(contacted).size).toBe(behaviours.length);
  },
);

test("N-67 an honest validator gets the transaction at once, and silent ones cannot withhold the result", async () => {
  const { contacted, results } = submitTo(2, 7, ["silent", "silent", "receives", "receives", "receives"]);
  await nextTurn();
  expect(contacted).toHaveLength(3);
  vi.runAllTimers();
  expect(await results).toEqual([RECEIVED]);
});

test.each([
  ["f silent validators delay no later transaction", 1, 40],
  ["transactions wait while every validator has 8 open requests", 4, 16],
])("N-67 %s", async (_, silentCount, sentCount) => {
  const silent = Array.from({ length: silentCount }, (_it, i) => keyOf(i + 1).join());
  const respond = (of: PeerKey, body: Uint8Array) =>
    BEHAVIOURS[silent.includes(of.join()) ? "silent" : "receives"](body);
  const { submit, bodies } = forwarderTo(respond, 4, 1);
  for (let i = 0; i < 40; i++) {
    void submit(1);
    await nextTurn();
  }
  expect(bodies).toHaveLength(2 * sentCount);
});

test("N-67 only the transactions with disputed results are sent to a further validator", async () => {
  const respond = (_of: PeerKey, body: Uint8Array): Promise<Uint8Array> =>
    bodies.length === 1 ? BEHAVIOURS.receives(body) : serveSubmit(body, resultsOf);
  const { submit, bodies } = forwarderTo(respond, 4, 1);
  expect(await submit(1, 200, 1)).toEqual([
    RECEIVED,
    { status: "rejected", code: "BAD_SIGNATURE" },
    RECEIVED,
  ]);
  expect(bodies.map((it) => Math.floor(it / 60_000))).toEqual([3, 3, 1]);
});

test("N-67 an empty or oversized transaction is rejected, and the others are forwarded", async () => {
  const { forwarder } = forwarderTo((_of, body) => serveSubmit(body, resultsOf));
  const transactions = [new Uint8Array(0), Uint8Array.of(1), new Uint8Array(TRANSACTION_BYTES_MAX + 1)];
  expect(await forwarder.submit(transactions)).toEqual([
    { status: "rejected", code: "NO_TRANSACTION" },
    { status: "received", txid: txidOf(1) },
    { status: "rejected", code: "TRANSACTION_TOO_LONG" },
  ]);
});

test("N-67 the result is busy while 16 MiB are waiting to be forwarded", async () => {
  const { submit } = forwarderTo((_of, body) => serveSubmit(body, resultsOf));
  const waiting = submit(...Array.from({ length: 280 }, () => 1));
  expect(await submit(2)).toEqual([{ status: "busy" }]);
  await waiting;
  expect(await submit(2)).toEqual([{ status: "received", txid: txidOf(2) }]);
});
