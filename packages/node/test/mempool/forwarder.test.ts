import type { PeerKey } from "@touchmark/consensus";
import { toTxid } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { answerSubmit, Forwarder } from "../../src/mempool/forwarder.ts";
import type { SubmitAnswer } from "../../src/mempool/ports.ts";
import { keyOf } from "../p2p/nodes.ts";

const txidOf = (n: number) => toTxid(new Uint8Array(32).fill(n));

/** A validator's answer by a transaction's first byte. */
function judge(bytes: Uint8Array): Promise<SubmitAnswer> {
  const [n = 0] = bytes;
  if (n === 200) return Promise.resolve({ status: "refused", code: "BAD_SIGNATURE" });
  return Promise.resolve(n === 201 ? { status: "busy" } : { status: "received", txid: txidOf(n) });
}

function forwarderTo(ask: (of: PeerKey, body: Uint8Array) => Promise<Uint8Array>, count = 3) {
  const bodies: number[] = [];
  const forwarder = new Forwarder({
    validators: () => Array.from({ length: count }, (_, i) => keyOf(i + 1)),
    ask: (of, _name, body) => {
      bodies.push(body.length);
      return ask(of, body);
    },
  });
  const submit = (...firsts: readonly number[]) =>
    Promise.all(firsts.map((first) => forwarder.submit(new Uint8Array(60_000).fill(first))));
  return { submit, bodies };
}

test("N-67 clients hear what the validator has said of each, and what comes together goes together", async () => {
  const { submit, bodies } = forwarderTo((_of, body) => answerSubmit(body, judge));
  expect(await submit(1, 200, 2, 201, 3)).toEqual([
    { status: "received", txid: txidOf(1) },
    { status: "refused", code: "BAD_SIGNATURE" },
    { status: "received", txid: txidOf(2) },
    { status: "busy" },
    { status: "received", txid: txidOf(3) },
  ]);
  expect(bodies).toHaveLength(2);
  expect(Math.max(...bodies)).toBeLessThanOrEqual(256 * 1024);
});

test("N-67 one transaction that waits for long costs the others of its request no answer", async () => {
  vi.useFakeTimers();
  try {
    const validator = (body: Uint8Array) =>
      answerSubmit(body, (bytes) => (bytes[0] === 7 ? new Promise(() => undefined) : judge(bytes)));
    const { submit, bodies } = forwarderTo((_, body) => validator(body));
    const told = submit(1, 7, 2);
    await vi.advanceTimersByTimeAsync(2_900);
    expect((await told).map((it) => it.status)).toEqual(["received", "busy", "received"]);
    expect(bodies).toHaveLength(1);
  } finally {
    vi.useRealTimers();
  }
});

test("N-67 where a validator fails or says nonsense the next one is asked, and where none answers it is busy", async () => {
  const asked: PeerKey[] = [];
  const { submit } = forwarderTo((of, body) => {
    asked.push(of);
    if (asked.length === 1) return Promise.reject(new Error("it is away"));
    return asked.length === 2 ? Promise.resolve(Uint8Array.of(0x90)) : answerSubmit(body, judge);
  });
  expect(await submit(1)).toEqual([{ status: "received", txid: txidOf(1) }]);
  expect(new Set(asked).size).toBe(3);
  const nobody = forwarderTo(() => Promise.reject(new Error("it is away")));
  expect(await nobody.submit(1)).toEqual([{ status: "busy" }]);
  expect(await forwarderTo(() => Promise.reject(new Error("never asked")), 0).submit(1)).toEqual([
    { status: "busy" },
  ]);
});
