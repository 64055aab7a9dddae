import type { PeerKey, SubmitResult } from "@touchmark/consensus";
import { toTxid } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";
import { expect, test } from "vitest";
import { Forwarder, serveSubmit } from "../../src/mempool/forwarder.ts";
import { keyOf } from "../p2p/nodes.ts";

const txidOf = (n: number) => toTxid(new Uint8Array(32).fill(n));

/** A validator's result, determined by the transaction's first byte. */
function resultOf(bytes: Uint8Array): SubmitResult {
  const [n = 0] = bytes;
  if (n === 200) return { status: "rejected", code: "BAD_SIGNATURE" };
  return n === 201 ? { status: "busy" } : { status: "received", txid: txidOf(n) };
}

const resultsOf = (all: readonly Uint8Array[]) => Promise.resolve(all.map(resultOf));

function forwarderTo(respond: (of: PeerKey, body: Uint8Array) => Promise<Uint8Array>, count = 3) {
  const bodies: number[] = [];
  const forwarder = new Forwarder({
    validators: () => Array.from({ length: count }, (_, i) => keyOf(i + 1)),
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

test("N-67 the next validator is tried after a failure or a malformed response, and the result is busy if none responds", async () => {
  const contacted: PeerKey[] = [];
  const { submit } = forwarderTo((of, body) => {
    contacted.push(of);
    if (contacted.length === 1) return Promise.reject(new Error("unreachable"));
    return contacted.length === 2 ? Promise.resolve(Uint8Array.of(0x90)) : serveSubmit(body, resultsOf);
  });
  expect(await submit(1)).toEqual([{ status: "received", txid: txidOf(1) }]);
  expect(new Set(contacted).size).toBe(3);
  const unreachable = forwarderTo(() => Promise.reject(new Error("unreachable")));
  expect(await unreachable.submit(1)).toEqual([{ status: "busy" }]);
  expect(await forwarderTo(() => Promise.reject(new Error("must not be called")), 0).submit(1)).toEqual([
    { status: "busy" },
  ]);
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
